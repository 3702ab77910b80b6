/** Runs a preview or an update, and passes on its events. Pulumi's Automation API would add seconds to each run. */
import { spawn } from "node:child_process";
import { constants } from "node:os";
import { createInterface } from "node:readline";

import type { EngineEvent } from "@pulumi/pulumi/automation";

import { MESSAGES_VARIABLE, WITH_SEPARATORS } from "../../../components/common/messages";
import { spawnError, TERMINATION_SIGNALS } from "../../common/process";
import { Unmasker } from "./unmasker";

/** `npx` repeats the terminal's Ctrl-C, and a second one would make Pulumi exit without saving its state. */
const REPEATED_MS = 200;

export interface Listener {
  onEvent(event: EngineEvent): void;
  /** Gets what Pulumi prints besides its events. */
  onText(line: string): void;
  onInterrupt(): void;
}

/**
 * Runs the Pulumi CLI, passes its events to `listener`, and forwards termination signals to Pulumi.
 * @returns Pulumi's exit status, and its stderr from the first error on.
 */
export async function runEngine(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  listener: Listener,
): Promise<{ status: number; errors: string }> {
  // In its own process group, Pulumi gets each signal exactly once, whether that came from the terminal or from `kill`.
  const child = spawn("pulumi", [...args, "--json", "--non-interactive", "--color", "never"], {
    env: {
      // Spaces returns no checksums, and the AWS SDK would say so for each file of a state in a bucket.
      AWS_RESPONSE_CHECKSUM_VALIDATION: "when_required",
      ...process.env,
      ...env,
      [MESSAGES_VARIABLE]: WITH_SEPARATORS,
      PULUMI_ENABLE_STREAMING_JSON_PREVIEW: "true",
    },
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });

  const unmasker = new Unmasker();
  let errors = "";
  // An event is one line of JSON. A truncated event is dropped.
  createInterface({ input: child.stdout }).on("line", line => {
    if (/^\{"sequence".*\}$/.test(line)) listener.onEvent(unmasker.restore(JSON.parse(line) as EngineEvent));
    else if (!line.startsWith('{"sequence"')) listener.onText(line);
  });
  createInterface({ input: child.stderr }).on("line", line => {
    if (errors || line.startsWith("error: ")) errors += `${line}\n`;
    else listener.onText(line);
  });

  // A second signal makes Pulumi exit without saving its state, so forward only a deliberate second Ctrl-C.
  let interruptedAt = 0;
  const interrupt = (signal: NodeJS.Signals) => {
    const isDeliberateCtrlC = signal === "SIGINT" && Date.now() - interruptedAt >= REPEATED_MS;
    if (interruptedAt > 0 && !isDeliberateCtrlC) return;
    interruptedAt = Date.now();
    child.kill("SIGINT");
    listener.onInterrupt();
  };
  for (const signal of TERMINATION_SIGNALS) process.on(signal, interrupt);
  try {
    return await new Promise((resolve, reject) => {
      child.on("error", error => reject(spawnError("pulumi", error)));
      child.on("close", (code, signal) =>
        resolve({ status: code ?? 128 + constants.signals[signal ?? "SIGKILL"], errors }),
      );
    });
  } finally {
    for (const signal of TERMINATION_SIGNALS) process.off(signal, interrupt);
  }
}
