import { realpathSync } from "node:fs";
import { mkdir, readFile, rm } from "node:fs/promises";
import * as path from "node:path";

import {
  CommandError,
  type Deployment,
  LocalWorkspace,
  type ProjectRuntimeInfo,
  PulumiCommand,
  Stack,
  type UpOptions as AutomationOptions,
} from "@pulumi/pulumi/automation";
import { parse } from "yaml";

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
import { changesOf, type Seen, stepsOf } from "./events";
import { childrenOf, end, processesIn } from "./processes";
import { storedOutputs } from "./stored-outputs";

/** A Pulumi project: its name, and the file of its program. */
export interface Project {
  readonly name: string;
  readonly main: string;
  /** How the program is run. @default the runtime in `Pulumi.yaml`, which users get too */
  readonly runtime?: ProjectRuntimeInfo;
}

const ROOT = path.resolve(__dirname, "../..");
/** This project. */
export const CLUSTER: Project = { name: "digitalocean-swarm", main: path.join(ROOT, "index.ts") };

/** The CLI on PATH. It is asked for its version only once. */
let cli: Promise<PulumiCommand> | undefined;
function pulumiCli(): Promise<PulumiCommand> {
  cli ??= PulumiCommand.get().catch((error: unknown) => {
    // Somebody may still install the CLI, so the next call looks again.
    cli = undefined;
    throw error;
  });
  return cli;
}

/** Returns whether there is a Pulumi CLI on PATH that the Automation API can use. */
export async function hasPulumiCli(): Promise<boolean> {
  return pulumiCli().then(
    () => true,
    () => false,
  );
}

/**
 * Runs the program with the Pulumi CLI, through its Automation API. The driver keeps the state in its own files, so it needs no
 * account, and does not touch the user's Pulumi account and stacks.
 */
export class CliDriver implements Driver {
  public readonly kind = "cli";
  /** The processes of plugins that killed runs have left behind. */
  private readonly left: number[] = [];
  private isSelected = false;

  /**
   * @param dir - The directory of the project file, the configuration and the state. It is created if it is missing.
   * @param stack - The stack's name.
   * @param project - The program to run.
   * @param backend - The directory of the state. Stacks of one backend can refer to each other.
   */
  public constructor(
    private readonly dir: string,
    private readonly stack: string,
    private readonly project: Project = CLUSTER,
    private readonly backend: string = path.join(dir, "state"),
  ) {}

  public async up(config: StackConfig, options: UpOptions = {}): Promise<UpResult> {
    const { refresh, parallel, replace = [], env } = options;
    const stack = await this.open(config, env);
    const { outcome, ...result } = await this.run("up", options, common =>
      stack.up({ ...common, refresh, parallel, replace: replace.map(name => `**::${name}`) }),
    );
    const outputs = Object.entries(outcome.outputs);
    return {
      ...result,
      outputs: Object.fromEntries(outputs.map(([name, { value }]) => [name, value as unknown])),
      secretOutputs: outputs.filter(([, { secret }]) => secret).map(([name]) => name),
    };
  }

  public async preview(config: StackConfig, { env }: Pick<UpOptions, "env"> = {}): Promise<RunResult> {
    const stack = await this.open(config, env);
    return this.run("preview", {}, common => stack.preview({ ...common, diff: true }));
  }

  public async destroy(options: RunOptions = {}): Promise<RunResult> {
    const stack = await this.open();
    const { refresh, parallel } = options;
    return this.run("destroy", options, common => stack.destroy({ ...common, refresh, parallel }));
  }

  public async refresh(): Promise<RunResult> {
    const stack = await this.open();
    return this.run("refresh", {}, common => stack.refresh(common));
  }

  /** Returns the state with its secrets in clear text. */
  public async exportState(): Promise<Deployment> {
    return (await this.open()).exportStack();
  }

  /** Imports the state that a stack of the same name has exported. */
  public async importState(state: Deployment): Promise<void> {
    await (await this.open()).importStack(state);
  }

  /** Reads the file of the state, because the Automation API exports the state with its secrets in clear text. */
  public storedState(): Promise<string> {
    return readFile(this.stateFile, "utf8");
  }

  public async cancel(): Promise<void> {
    for (const pid of this.left.splice(0)) end(pid);
    await this.mendState();
    await (await this.open()).cancel();
  }

  /** The file in which the backend keeps the state. */
  public get stateFile(): string {
    return path.join(this.backend, ".pulumi", "stacks", this.project.name, `${this.stack}.json`);
  }

  /**
   * The directory and the environment variables with which other programs, such as `digitalocean-swarm orphans`, find
   * the stack.
   */
  public get place(): { readonly cwd: string; readonly env: Readonly<Record<string, string>> } {
    return { cwd: this.dir, env: this.environment };
  }

  /** Writes the configuration and the project file, so that the program runs from a directory of the driver's own. */
  private async open(config?: StackConfig, env: UpOptions["env"] = {}): Promise<Stack> {
    for (const dir of [this.dir, this.backend]) await mkdir(dir, { recursive: true, mode: 0o700 });
    const envVars = { ...this.environment, ...env };
    const workspace = await LocalWorkspace.create({
      workDir: this.dir,
      pulumiCommand: await pulumiCli(),
      envVars,
      secretsProvider: "passphrase",
      projectSettings: {
        ...this.project,
        runtime: this.project.runtime ?? (await runtime(this.project, this.isSelected)),
      },
    });
    // Each start of the CLI costs a third of a second.
    if (this.isSelected) workspace.selectStack = () => Promise.resolve();
    const stack = await Stack.createOrSelect(this.stack, workspace);
    this.isSelected = true;
    // After each run the Automation API reads the run's entry in the history. Nobody here needs it.
    stack.info = () => Promise.resolve(undefined);
    stack.outputs = async () =>
      storedOutputs(await this.storedState(), envVars.PULUMI_CONFIG_PASSPHRASE ?? "");
    // The settings that exist are kept, because the salt of the passphrase is in the same file.
    if (config)
      await workspace.saveStackSettings(this.stack, {
        ...(await workspace.stackSettings(this.stack)),
        config,
      });
    return stack;
  }

  private async run<Outcome>(
    verb: string,
    { onOutput, kill }: Pick<UpOptions, "onOutput" | "kill">,
    act: (common: Pick<AutomationOptions, "onOutput" | "onError" | "onEvent" | "color">) => Promise<Outcome>,
  ): Promise<RunResult & { readonly outcome: Outcome }> {
    const seen: Seen[] = [];
    let log = "";
    const say = (text: string) => {
      log += text;
      onOutput?.(text);
    };
    let failure = `pulumi ${verb} failed`;
    const timer = setTimeout(() => {
      failure = `pulumi ${verb} took longer than ${LONGEST_RUN} s`;
      this.kill();
    }, LONGEST_RUN * 1000);
    const killed = () => this.kill();
    kill?.addEventListener("abort", killed);
    const started = Date.now();
    try {
      const outcome = await act({
        onOutput: say,
        onError: say,
        onEvent: event => seen.push({ event, at: Date.now() }),
        color: "never",
      });
      // After the run the Automation API reads outputs and history. That time does not count.
      const seconds = ((seen.at(-1)?.at ?? started) - started) / 1000;
      return { outcome, steps: stepsOf(seen), changes: changesOf(seen), started, seconds, log };
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      throw new RunFailed(failure, log, { cause: error });
    } finally {
      clearTimeout(timer);
      kill?.removeEventListener("abort", killed);
    }
  }

  /**
   * Ends the current run with SIGKILL. The Automation API can only interrupt a run, and the engine then finishes all steps that
   * it has begun. The process that the Automation API started may be a wrapper, like the one in the npm package `pulumi`, so
   * this also looks for `pulumi` processes among its descendants.
   */
  private kill(): void {
    for (const pid of processesIn(realpathSync(this.dir), "pulumi")) {
      this.left.push(...childrenOf(pid));
      end(pid);
    }
  }

  /**
   * Removes the state's `.attrs` file, as docs/troubleshooting.md advises. A kill may have truncated it, and it is not needed.
   */
  private async mendState(): Promise<void> {
    await rm(`${this.stateFile}.attrs`, { force: true });
  }

  private get environment(): Readonly<Record<string, string>> {
    return {
      PULUMI_BACKEND_URL: `file://${this.backend}`,
      PULUMI_CONFIG_PASSPHRASE: process.env.PULUMI_CONFIG_PASSPHRASE ?? "lab",
      PULUMI_SKIP_UPDATE_CHECK: "true",
      // The socket of an SSH agent that has ended would be an error. No agent is needed, because the program brings its
      // own key.
      SSH_AUTH_SOCK: "",
    };
  }
}

/**
 * Returns the runtime of Pulumi.yaml. With SWARM_QUICK_START, quick-start.js loads the programs of this repository. A driver's first
 * run never uses it, so that the way of users is tested too.
 */
async function runtime(project: Project, hasRun: boolean): Promise<ProjectRuntimeInfo> {
  const { runtime: described } = parse(await readFile(path.join(ROOT, "Pulumi.yaml"), "utf8")) as {
    runtime: ProjectRuntimeInfo;
  };
  if (!hasRun || !project.main.startsWith(ROOT) || !process.env.SWARM_QUICK_START) return described;
  const nodeargs = String(described.options?.nodeargs).replace(
    /ts-node\S+/,
    `${JSON.stringify(path.join(__dirname, "quick-start.js"))} --max-semi-space-size=64`,
  );
  return { ...described, options: { ...described.options, nodeargs } };
}
