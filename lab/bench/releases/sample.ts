/** Measures one release, while a visitor requests the site. */
import * as assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";

import { pageOf } from "../../../tests/e2e/clients/https";
import { measured } from "../../../tests/e2e/clients/measured";
import { poll } from "../../../tests/e2e/clients/poller";
import type { Case } from "./cases";
import type { Project } from "./project";
import type { Sample } from "./results";

const VISIT_MS = 100;
const LIMITS = { seconds: 400, megabytes: 4000 };
const QUESTION = "(yes/no)";

export async function sampleRelease(project: Project, release: Case): Promise<Sample> {
  const { change, command, prompts, readingSeconds = 0 } = release;
  await project.edit(change);

  const started = performance.now();
  const newResponses: number[] = [];
  const visitor = poll(VISIT_MS, async () => {
    if ((await pageOf(project.site)) === project.expectedPage)
      newResponses.push((performance.now() - started) / 1000);
  });
  const inTerminal = [
    "script",
    "--quiet",
    "--return",
    "--command",
    `stty cols 120 rows 50; ${command}`,
    "/dev/null",
  ];
  const { exitCode, log, seconds, cpuSeconds, megabytes } = await measured(
    prompts ? inTerminal : ["sh", "-c", command],
    { cwd: project.cwd, env: project.commandEnv },
    LIMITS,
    prompts ? child => confirmAfter(readingSeconds, child) : undefined,
  );
  const outages = await visitor.stop();

  const [live] = newResponses;
  assert.equal(exitCode, 0, `${command} has failed:\n${log}`);
  assert.ok(!prompts || log.includes(QUESTION), `${command} has not prompted:\n${log}`);
  assert.ok(live !== undefined, `${command} has ended before the site served the new page:\n${log}`);
  return { live, end: seconds, cpuSeconds, megabytes, outages: outages.length };
}

function confirmAfter(seconds: number, { stdin, stdout }: ChildProcess): void {
  let screen = "";
  stdout?.on("data", (chunk: Buffer) => {
    if (screen.includes(QUESTION)) return;
    screen += chunk.toString();
    if (screen.includes(QUESTION)) setTimeout(() => stdin?.write("yes\r"), seconds * 1000);
  });
}
