import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import type { Report } from "../rehearsal/cli";
import {
  type Driver,
  LONGEST_RUN,
  RunFailed,
  type RunOptions,
  type RunResult,
  type StackConfig,
  type UpOptions,
  type UpResult,
} from "./driver";

const CLI = path.resolve(__dirname, "..", "rehearsal", "cli.ts");
const PROGRAM = path.resolve(__dirname, "../..", "index.ts");
const NODE_ARGS = [
  "--require",
  path.join(__dirname, "quick-start.js"),
  "--conditions=digitalocean-swarm-source",
];

/** Runs the program without the Pulumi CLI: see `rehearsal/README.md`. Each run has its own process. */
export class RehearsalDriver implements Driver {
  public readonly kind = "rehearsal";

  /**
   * @param dir - The directory of the journal, which is the rehearsal's state file. It is created if it is missing.
   * @param stack - The stack's name.
   * @param program - The file whose exports are the stack's outputs.
   */
  public constructor(
    private readonly dir: string,
    private readonly stack: string,
    private readonly program = PROGRAM,
  ) {}

  public up(config: StackConfig, options: UpOptions = {}): Promise<UpResult> {
    const replace = (options.replace ?? []).flatMap(name => ["--replace", name]);
    return this.run("up", [...refreshFlag(options), ...replace], options, config);
  }

  public preview(config: StackConfig): Promise<RunResult> {
    return this.run("preview", [], {}, config);
  }

  public destroy(options: RunOptions = {}): Promise<RunResult> {
    return this.run("down", refreshFlag(options), options);
  }

  public refresh(): Promise<RunResult> {
    return this.run("refresh", [], {});
  }

  public storedState(): Promise<string> {
    return readFile(path.join(this.dir, "journal.jsonl"), "utf8");
  }

  public cancel(): Promise<void> {
    return rm(path.join(this.dir, "lock"), { force: true });
  }

  private async run(
    verb: string,
    flags: readonly string[],
    options: Pick<UpOptions, "onOutput" | "kill" | "env">,
    config?: StackConfig,
  ): Promise<UpResult> {
    await mkdir(this.dir, { recursive: true, mode: 0o700 });
    // The configuration and the report contain unencrypted secrets, so they go into a directory that only this user can read.
    const temp = await mkdtemp(path.join(tmpdir(), "rehearsal-"));
    try {
      const [configFile, reportFile] = [path.join(temp, "config.json"), path.join(temp, "report.json")];
      if (config) await writeFile(configFile, JSON.stringify(config), { mode: 0o600 });
      const common = ["--stack", this.stack, "--state", this.dir, "--program", this.program];
      const files = ["--json", reportFile, ...(config ? ["--config", configFile] : [])];
      const started = Date.now();
      const log = await this.spawn([verb, ...common, ...files, ...flags], options);
      const text = await readFile(reportFile, "utf8").catch(() => undefined);
      if (text === undefined)
        throw new RunFailed(`rehearsal ${verb} was killed or crashed before it finished`, log);
      const { errors, outputs, secretOutputs, changes } = JSON.parse(text) as Report;
      if (errors.length > 0) throw new RunFailed(`rehearsal ${verb} failed:\n${errors.join("\n")}`, log);
      const seconds = (Date.now() - started) / 1000;
      return { outputs, secretOutputs, changes, started, seconds, steps: [], log };
    } finally {
      await rm(temp, { recursive: true, force: true });
    }
  }

  private async spawn(
    args: readonly string[],
    options: Pick<UpOptions, "onOutput" | "kill" | "env">,
  ): Promise<string> {
    const child = execa("node", [...NODE_ARGS, CLI, ...args], {
      cwd: path.resolve(__dirname, "../.."),
      all: true,
      reject: false,
      timeout: LONGEST_RUN * 1000,
      maxBuffer: 1 << 28,
      stdin: "ignore",
      env: options.env,
    });
    child.all.on("data", (chunk: Buffer) => options.onOutput?.(chunk.toString()));
    const kill = () => void child.kill("SIGKILL");
    if (options.kill?.aborted) kill();
    options.kill?.addEventListener("abort", kill);
    const { all } = await child;
    options.kill?.removeEventListener("abort", kill);
    return all;
  }
}

function refreshFlag(options: RunOptions): string[] {
  return options.refresh ? ["--refresh"] : [];
}
