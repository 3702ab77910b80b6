/** The Pulumi project of a smoke test. It has its own state, which outlasts a crash, so that the next run can destroy the cluster. */
import { spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { stripVTControlCharacters } from "node:util";

import { CommandFailed } from "../../commands/common/process";

export const ROOT = path.resolve(__dirname, "../..");
/** The longest that a command may run, and then take to stop, in minutes. */
const [LONGEST, GRACE] = [40, 15];

/** What a run saves before it creates anything. */
export interface Run {
  /** The name of the cluster, and of its stack. */
  readonly name: string;
  readonly passphrase: string;
  /** The ID of its process. */
  readonly pid: number;
  readonly domain?: string;
  /** What the account had before. */
  readonly before: readonly string[];
}

export class Project {
  private constructor(
    public readonly folder: string,
    public readonly run: Run,
  ) {}

  /** Returns the project of a run that has not ended, if there is one. */
  public static find(folder: string): Project | undefined {
    const file = path.join(folder, "run.json");
    return fs.existsSync(file)
      ? new Project(folder, JSON.parse(fs.readFileSync(file, "utf8")) as Run)
      : undefined;
  }

  public static create(folder: string, known: Pick<Run, "before" | "domain">): Project {
    fs.rmSync(folder, { recursive: true, force: true });
    fs.mkdirSync(folder, { mode: 0o700 });
    fs.copyFileSync(path.join(ROOT, "Pulumi.yaml"), path.join(folder, "Pulumi.yaml"));
    for (const name of ["index.ts", "package.json", "tsconfig.json", "node_modules"])
      fs.symlinkSync(path.join(ROOT, name), path.join(folder, name));
    const random = (bytes: number) => randomBytes(bytes).toString("hex");
    const run: Run = { name: `smoke-${random(3)}`, passphrase: random(16), pid: process.pid, ...known };
    fs.writeFileSync(path.join(folder, "run.json"), JSON.stringify(run));
    return new Project(folder, run);
  }

  /** Whether the process that has created it still runs. */
  public get isInUse(): boolean {
    const { stdout } = spawnSync("ps", ["-o", "args=", "-p", String(this.run.pid)], { encoding: "utf8" });
    return stdout.includes("smoke");
  }

  public remove(): void {
    fs.rmSync(this.folder, { recursive: true });
  }

  public pulumi(args: readonly string[], signal?: AbortSignal, stdin?: string): Promise<string> {
    return this.start("pulumi", ["--non-interactive", ...args], signal, stdin);
  }

  /** Runs `digitalocean-swarm`. */
  public swarm(args: readonly string[], signal?: AbortSignal): Promise<string> {
    return this.start(path.join(ROOT, "bin/digitalocean-swarm"), args, signal);
  }

  /**
   * Returns a program's stdout. The program is out of reach of the terminal's Ctrl-C, and gets one SIGINT from `signal`: at a
   * second one, Pulumi would lose track of what it is creating.
   * @throws CommandFailed with all that it has printed.
   */
  private start(program: string, args: readonly string[], signal?: AbortSignal, stdin = ""): Promise<string> {
    signal?.throwIfAborted();
    const env = {
      ...process.env,
      PULUMI_BACKEND_URL: `file://${this.folder}`,
      PULUMI_CONFIG_PASSPHRASE: this.run.passphrase,
      PULUMI_STACK: undefined,
    };
    const child = spawn(program, args, { cwd: this.folder, env, detached: true });
    let [stdout, all] = ["", ""];
    child.stdout
      .setEncoding("utf8")
      .on("data", (text: string) => ([stdout, all] = [stdout + text, all + text]));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (all += text));
    // The program may end before it has read stdin.
    child.stdin.on("error", () => undefined).end(stdin);
    const send = (name: NodeJS.Signals) => {
      if (child.pid && child.exitCode === null && child.signalCode === null) process.kill(-child.pid, name);
    };
    const stop = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", stop);
      send("SIGINT");
      timer = setTimeout(send, GRACE * 60_000, "SIGKILL");
    };
    let timer = setTimeout(() => {
      all += `\nerror: it has not ended within ${LONGEST} minutes\n`;
      stop();
    }, LONGEST * 60_000);
    signal?.addEventListener("abort", stop);
    return new Promise<string>((resolve, reject) => {
      child.on("error", error => reject(new CommandFailed(`${program} cannot be started: ${error.message}`)));
      child.on("close", code =>
        code === 0 ? resolve(stdout.trim()) : reject(new CommandFailed(stripVTControlCharacters(all).trim())),
      );
    }).finally(() => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", stop);
    });
  }
}
