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
import { changesOf, stepsOf, type TimedEvent } from "./events";
import { childrenOf, killProcess, processesIn } from "./processes";
import { storedOutputs } from "./stored-outputs";

/** A Pulumi project: its name, and the file of its program. */
export interface Project {
  readonly name: string;
  readonly main: string;
  /** The Pulumi runtime that runs the program. @default the runtime in this repository's `Pulumi.yaml` */
  readonly runtime?: ProjectRuntimeInfo;
}

const ROOT = path.resolve(__dirname, "../..");
/** The Pulumi project at the root of this repository, which creates a cluster. */
export const CLUSTER: Project = { name: "digitalocean-swarm", main: path.join(ROOT, "index.ts") };

/** The Pulumi CLI on PATH. The lookup is cached, because it starts the CLI to read its version. */
let cli: Promise<PulumiCommand> | undefined;
function pulumiCli(): Promise<PulumiCommand> {
  cli ??= PulumiCommand.get().catch((error: unknown) => {
    // A failed lookup is not cached, because the CLI may be installed before the next call.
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
 * Runs a Pulumi program with the Pulumi CLI, through the Automation API. The driver stores the state in local files, so it
 * needs no Pulumi account, and does not touch the user's own stacks.
 */
export class CliDriver implements Driver {
  public readonly kind = "cli";
  /** The PIDs of plugin processes that were orphaned when a run was killed. */
  private readonly orphans: number[] = [];
  private isSelected = false;

  /**
   * @param dir - The directory of the project file, the configuration and the state. It is created if it is missing.
   * @param stack - The stack's name.
   * @param project - The program to run.
   * @param backend - The directory of the state. Stacks that share this directory can use stack references to each other.
   */
  public constructor(
    private readonly dir: string,
    private readonly stack: string,
    private readonly project = CLUSTER,
    private readonly backend = path.join(dir, "state"),
  ) {}

  public async up(config: StackConfig, options: UpOptions = {}): Promise<UpResult> {
    const { refresh, parallel, replace = [], env, flags } = options;
    const stack = await this.open(config, env);
    const { outcome, ...result } = await this.run("up", options, common =>
      stack.up({ ...common, ...flags, refresh, parallel, replace: replace.map(name => `**::${name}`) }),
    );
    const outputs = Object.entries(outcome.outputs);
    return {
      ...result,
      outputs: Object.fromEntries(outputs.map(([name, { value }]) => [name, value as unknown])),
      secretOutputs: outputs.filter(([, { secret }]) => secret).map(([name]) => name),
    };
  }

  public async preview(
    config: StackConfig,
    { env, flags }: Pick<UpOptions, "env" | "flags"> = {},
  ): Promise<RunResult> {
    const stack = await this.open(config, env);
    return this.run("preview", {}, common => stack.preview({ ...common, ...flags, diff: true }));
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

  /** Imports a state that was exported from a Pulumi stack with the same name. */
  public async importState(state: Deployment): Promise<void> {
    await (await this.open()).importStack(state);
  }

  /** Returns the state file as it is stored, with its secrets encrypted. The Automation API's export would decrypt them. */
  public storedState(): Promise<string> {
    return readFile(this.stateFile, "utf8");
  }

  public async cancel(): Promise<void> {
    for (const pid of this.orphans.splice(0)) killProcess(pid);
    await this.repairState();
    await (await this.open()).cancel();
  }

  /** The path of the Pulumi stack's state file in the local backend. */
  public get stateFile(): string {
    return path.join(this.backend, ".pulumi", "stacks", this.project.name, `${this.stack}.json`);
  }

  /**
   * The working directory and the environment variables that other programs, such as `digitalocean-swarm orphans`, need
   * to find this Pulumi stack.
   */
  public get place(): { readonly cwd: string; readonly env: Readonly<Record<string, string>> } {
    return { cwd: this.dir, env: this.environment };
  }

  /** Writes the project file and the configuration to the driver's directory, and creates or selects the Pulumi stack. */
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
    // Skip `pulumi stack select` if the stack is already selected: each start of the CLI takes a third of a second.
    if (this.isSelected) workspace.selectStack = () => Promise.resolve();
    const stack = await Stack.createOrSelect(this.stack, workspace);
    this.isSelected = true;
    // After each run, the Automation API starts the CLI again to read the update history. Skip that, as nothing uses it.
    stack.info = () => Promise.resolve(undefined);
    stack.outputs = async () =>
      storedOutputs(await this.storedState(), envVars.PULUMI_CONFIG_PASSPHRASE ?? "");
    // Keep the other stack settings when saving the configuration, because they include the passphrase's salt.
    if (config)
      await workspace.saveStackSettings(this.stack, {
        ...(await workspace.stackSettings(this.stack)),
        config,
      });
    return stack;
  }

  private async run<Outcome>(
    verb: string,
    { onOutput, kill, interrupt }: Pick<UpOptions, "onOutput" | "kill" | "interrupt">,
    act: (common: Pick<AutomationOptions, "onOutput" | "onError" | "onEvent" | "color">) => Promise<Outcome>,
  ): Promise<RunResult & { readonly outcome: Outcome }> {
    const seen: TimedEvent[] = [];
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
    let secondPress: NodeJS.Timeout | undefined;
    const interrupted = () => {
      this.kill("SIGINT");
      secondPress = setTimeout(() => this.kill("SIGINT"), 1000);
    };
    interrupt?.addEventListener("abort", interrupted);
    const started = Date.now();
    try {
      const outcome = await act({
        onOutput: say,
        onError: say,
        onEvent: event => seen.push({ event, at: Date.now() }),
        color: "never",
      });
      // Measure up to the last engine event, to exclude the time that the Automation API then spends reading outputs.
      const seconds = ((seen.at(-1)?.at ?? started) - started) / 1000;
      return { outcome, steps: stepsOf(seen), changes: changesOf(seen), started, seconds, log };
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      throw new RunFailed(failure, log, { cause: error });
    } finally {
      clearTimeout(timer);
      clearTimeout(secondPress);
      kill?.removeEventListener("abort", killed);
      interrupt?.removeEventListener("abort", interrupted);
    }
  }

  /**
   * Sends a signal to the running `pulumi` process. The Automation API can interrupt a run only once, and Pulumi then finishes
   * the steps in progress. The process that the Automation API started may be a wrapper, as in the npm package `pulumi`,
   * so this method also searches that process's descendants for `pulumi` processes.
   */
  private kill(signal: NodeJS.Signals = "SIGKILL"): void {
    for (const pid of processesIn(realpathSync(this.dir), "pulumi")) {
      this.orphans.push(...childrenOf(pid));
      killProcess(pid, signal);
    }
  }

  /**
   * Removes the state's `.attrs` file, as docs/troubleshooting.md advises. Killing Pulumi can truncate that file, and
   * Pulumi works without it.
   */
  private async repairState(): Promise<void> {
    await rm(`${this.stateFile}.attrs`, { force: true });
  }

  private get environment(): Readonly<Record<string, string>> {
    return {
      PULUMI_BACKEND_URL: `file://${this.backend}`,
      PULUMI_CONFIG_PASSPHRASE: process.env.PULUMI_CONFIG_PASSPHRASE ?? "lab",
      PULUMI_SKIP_UPDATE_CHECK: "true",
      // Disable the SSH agent, because a socket left by an agent that has exited would cause an error. The program
      // generates its own SSH key, so it needs no agent.
      SSH_AUTH_SOCK: "",
    };
  }
}

/**
 * Returns the runtime settings from Pulumi.yaml. If SWARM_QUICK_START is set, the faster quick-start.js replaces ts-node for
 * programs in this repository. The first Pulumi run of each `CliDriver` still uses ts-node, because users run the program
 * with ts-node and that needs testing too.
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
