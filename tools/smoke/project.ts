/**
 * The folder of a smoke test: the application, the Pulumi project that `init` writes for it, and Pulumi's state. The
 * folder outlasts a crash, so that the next run can destroy the cluster.
 */
import { spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";

import { CommandFailed } from "../../commands/common/process";
import { quote } from "../../components/common/quote";
import { ROOT } from "./root";
import type { Transcript } from "./transcript";

/** The longest that a command may run, in minutes. */
const LONGEST_MINUTES = 40;
/** The longest that a command may take to stop, in minutes. */
const GRACE_MINUTES = 15;
/** The user's own variables, which Pulumi and `init` must not apply to the test's cluster. */
const UNSET_VARIABLES = ["PULUMI_STACK", "PULUMI_CONFIG_PASSPHRASE_FILE", "ALERTS_URL"];

/** What a run saves before it creates anything. */
export interface Run {
  /** The name of the cluster, and of its Pulumi stack. */
  readonly name: string;
  readonly passphrase: string;
  /** The ID of its process. */
  readonly pid: number;
  readonly domain?: string;
  /** What the account had before. */
  readonly before: readonly string[];
}

interface CommandOptions {
  /** Interrupts the command. */
  readonly signal?: AbortSignal;
  /** Keeps the command's stdout out of the transcript, because the caller parses it. */
  readonly isQuiet?: boolean;
}

export class Project {
  private constructor(
    public readonly folder: string,
    public readonly run: Run,
    public readonly transcript: Transcript,
  ) {
    transcript.mask(run.passphrase);
  }

  /** Returns the project of a run that has not destroyed its cluster, if there is one. */
  public static find(folder: string, transcript: Transcript): Project | undefined {
    const file = path.join(folder, "run.json");
    return fs.existsSync(file)
      ? new Project(folder, JSON.parse(fs.readFileSync(file, "utf8")) as Run, transcript)
      : undefined;
  }

  /** Creates the folder with the application's files. The Pulumi project does not exist until {@link init}. */
  public static create(
    folder: string,
    known: Pick<Run, "before" | "domain">,
    transcript: Transcript,
  ): Project {
    fs.rmSync(folder, { recursive: true, force: true });
    fs.mkdirSync(folder, { mode: 0o700 });
    fs.cpSync(path.join(__dirname, "app"), folder, { recursive: true });

    const random = (bytes: number) => randomBytes(bytes).toString("hex");
    const run: Run = { name: `smoke-${random(3)}`, passphrase: random(16), pid: process.pid, ...known };
    const project = new Project(folder, run, transcript);
    project.write("run.json", JSON.stringify(run));
    return project;
  }

  /** Whether the process that has created it still runs. */
  public get isInUse(): boolean {
    const { stdout } = spawnSync("ps", ["-o", "args=", "-p", String(this.run.pid)], { encoding: "utf8" });
    return stdout.includes("smoke");
  }

  public write(file: string, text: string): void {
    fs.writeFileSync(path.join(this.folder, file), text);
  }

  public remove(): void {
    fs.rmSync(this.folder, { recursive: true });
  }

  /** Writes a script with which a user's shell can run `pulumi` and `digitalocean-swarm` on the cluster. Returns its path. */
  public writeShellSetup(): string {
    const exports = Object.entries(this.variables).map(([name, value]) => `export ${name}=${quote(value)}`);
    const lines = [...exports, `cd ${quote(this.workingFolder)}`, 'PATH="$PWD/node_modules/.bin:$PATH"'];
    this.write("enter.sh", `${lines.join("\n")}\n`);
    return path.join(this.folder, "enter.sh");
  }

  /** Runs `digitalocean-swarm init` of this clone, which packs the clone and installs it into the new Pulumi project. */
  public init(args: readonly string[], options?: CommandOptions): Promise<string> {
    return this.start(path.join(ROOT, "bin/digitalocean-swarm"), ["init", ...args], options);
  }

  public pulumi(args: readonly string[], options?: CommandOptions): Promise<string> {
    return this.start("pulumi", [...args, "--non-interactive"], options);
  }

  /** Runs the `digitalocean-swarm` that `init` has installed. */
  public swarm(args: readonly string[], options?: CommandOptions): Promise<string> {
    return this.start(path.join(this.workingFolder, "node_modules/.bin/digitalocean-swarm"), args, options);
  }

  /** Whether the state has a Pulumi stack. Without one, nothing was created. */
  public async hasStack(): Promise<boolean> {
    const stacks = await this.pulumi(["stack", "ls", "--all", "--json"], { isQuiet: true });
    return (JSON.parse(stacks) as unknown[]).length > 0;
  }

  /** The Pulumi project once `init` has written it, and otherwise the application's folder. */
  private get workingFolder(): string {
    const project = path.join(this.folder, "deploy");
    return fs.existsSync(project) ? project : this.folder;
  }

  private get variables(): Record<string, string> {
    return { PULUMI_BACKEND_URL: `file://${this.folder}`, PULUMI_CONFIG_PASSPHRASE: this.run.passphrase };
  }

  /**
   * Runs a program, adds its output to the transcript, and returns its stdout. The program is out of reach of the
   * terminal's Ctrl-C, and gets one SIGINT from `signal`: at a second one, Pulumi would lose track of what it is creating.
   * @throws CommandFailed if the program fails.
   */
  private start(
    program: string,
    args: readonly string[],
    { signal, isQuiet }: CommandOptions = {},
  ): Promise<string> {
    signal?.throwIfAborted();
    // The flags are left out, because their values may be secret.
    const command = [path.basename(program), ...args].join(" ").replace(/ --[^]*/, "");
    this.transcript.add(`$ ${command}`);

    const inherited = Object.entries(process.env).filter(([name]) => !UNSET_VARIABLES.includes(name));
    const child = spawn(program, args, {
      cwd: this.workingFolder,
      env: { ...Object.fromEntries(inherited), ...this.variables },
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    const stdout: string[] = [];
    createInterface(child.stdout).on("line", line => {
      stdout.push(line);
      if (!isQuiet) this.transcript.add(line);
    });
    createInterface(child.stderr).on("line", line => this.transcript.add(line));

    const send = (name: NodeJS.Signals) => {
      if (child.pid && child.exitCode === null && child.signalCode === null) process.kill(-child.pid, name);
    };
    const stop = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", stop);
      send("SIGINT");
      timer = setTimeout(send, GRACE_MINUTES * 60_000, "SIGKILL");
    };
    let timer = setTimeout(() => {
      this.transcript.add(`error: \`${command}\` has not ended within ${LONGEST_MINUTES} minutes`);
      stop();
    }, LONGEST_MINUTES * 60_000);
    signal?.addEventListener("abort", stop);

    return new Promise<string>((resolve, reject) => {
      child.on("error", error => reject(new CommandFailed(`${program} cannot be started: ${error.message}`)));
      child.on("close", (code, killedBy) =>
        code === 0
          ? resolve(stdout.join("\n").trim())
          : reject(new CommandFailed(`\`${command}\` has ended with status ${code ?? killedBy}`)),
      );
    }).finally(() => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", stop);
    });
  }
}
