import * as assert from "node:assert/strict";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";

import {
  chooseDriver,
  type Driver,
  RunFailed,
  type RunResult,
  type StackConfig,
  type UpOptions,
  type UpResult,
  withQuickImage,
} from "../../../lab/drivers";
import { messageOf } from "../../../lab/engine/errors";
import { waitFor } from "../../../lab/engine/wait";
import type { Lab } from "../../../lab/lab";
import { ssh, type SshResult, type SshTarget } from "../../../lab/ssh";
import { unlessOvertaken } from "../clients/refused";
import { inProject } from "../fixtures/with-stacks";
import { Selection } from "./case-selection";
import { SLOWNESS } from "./slowness";
import { recordComponents } from "./uses";

/** The time limit of a command on a node, on a machine with one lab. */
const COMMAND_SECONDS = 60;

/** A node as the stack's outputs have it. */
export interface OutputNode {
  readonly name: string;
  readonly hostname: string;
  readonly nodeId: string;
  readonly publicAddress: string;
  readonly reservedIp?: string;
  readonly publicIpv6?: string;
  readonly privateAddress: string;
  readonly sshHostKey?: string;
}

/** One stack on one lab, for a scenario to act on, with access to its nodes. */
export class World {
  /** The configuration of the last `up` that succeeded; nothing if there is no cluster. */
  public askedFor?: StackConfig;
  /** Whether Pulumi has run for this stack. Otherwise there is no cluster. */
  public hasRun = false;
  /** The driver of the last run, if that was a successful `up`. */
  private upToDateWith?: Driver;
  private log = "";
  /** The driver of another program, until the scenario ends. */
  private otherDriver?: Driver;
  /** The host through which nodes are reached, if there is one. */
  public bastion?: SshTarget;
  /** The pollers and the traffic to stop after each scenario. */
  public readonly pollers: { stop(): Promise<unknown> }[] = [];
  /** The latest picture of a cluster's topology, in SVG. */
  public picture = "";

  public constructor(
    private readonly ownDriver: Driver,
    public readonly lab: Lab,
    private readonly base: StackConfig,
    /** Shows progress, if that is wanted. */
    public readonly report: (text: string) => void,
    /** The folder of the driver's files. */
    public readonly dir: string,
    /** How many labs share this machine. */
    public readonly labs: number,
    public readonly selection = new Selection(),
  ) {}

  /** The factor by which time limits are multiplied. */
  public get patience(): number {
    return this.labs * SLOWNESS;
  }

  public get driver(): Driver {
    return this.otherDriver ?? this.ownDriver;
  }

  /** Runs this stack with another program until the scenario ends. */
  public async use(program: string): Promise<void> {
    this.otherDriver = await chooseDriver(this.dir, "lab", this.driver.kind, program);
  }

  /**
   * Makes another stack on the same lab.
   * @param program - The file to run in place of the project's own program.
   */
  public async beside(stack: string, program?: string): Promise<World> {
    const dir = path.join(this.dir, stack);
    const driver = await chooseDriver(dir, stack, this.driver.kind, program);
    return new World(driver, this.lab, this.base, this.report, dir, this.labs);
  }

  /** Runs `up` on this stack with another version of the program. */
  public async upgrade(
    program: string,
    changes: Readonly<Record<string, unknown>>,
    options: UpOptions = {},
  ): Promise<UpResult> {
    const driver = await chooseDriver(this.dir, "lab", this.driver.kind, program);
    const config = this.config(changes);
    const result = await this.keepLog(driver.up(config, { onOutput: this.report, ...options }));
    this.askedFor = config;
    this.selection.setup.outputs = result.outputs;
    return result;
  }

  /**
   * Returns the lab stack's configuration, with some of the program's keys replaced. Pools get the lab's quick image;
   * `image: undefined` leaves the choice to the program.
   */
  public config(changes: Readonly<Record<string, unknown>> = {}): StackConfig {
    return withQuickImage({ ...this.base, ...inProject(changes) });
  }

  /** Runs `up` with some of the program's keys replaced. */
  public async up(
    changes: Readonly<Record<string, unknown>> = {},
    options: UpOptions = {},
  ): Promise<UpResult> {
    const config = this.config(changes);
    const result = await this.selection.once("up", () =>
      this.keepLog(this.driver.up(config, { onOutput: this.report, ...options })),
    );
    recordComponents(result.steps);
    this.upToDateWith = this.driver;
    this.askedFor = config;
    this.selection.setup.outputs = result.outputs;
    return result;
  }

  /** Declares the cluster that a scenario needs. It runs `up`, unless the last run was a successful `up` of the same. */
  public async ensure(changes: Readonly<Record<string, unknown>> = {}): Promise<void> {
    const isThere =
      this.upToDateWith === this.driver && isDeepStrictEqual(this.askedFor, this.config(changes));
    if (!isThere) await this.up(changes);
  }

  /** Runs an `up` that must fail, and returns its log. */
  public upFails(changes: Readonly<Record<string, unknown>> = {}, options: UpOptions = {}): Promise<string> {
    return failing("up", this.up(changes, options));
  }

  public async destroy(options: { readonly refresh?: boolean } = {}): Promise<RunResult> {
    const result = await this.selection.once("destroy", () =>
      this.keepLog(this.driver.destroy({ onOutput: this.report, ...options })),
    );
    this.askedFor = undefined;
    return result;
  }

  /** Runs a `destroy` that must fail, and returns its log. */
  public destroyFails(): Promise<string> {
    return failing("destroy", this.destroy());
  }

  /** Removes everything, whatever state a failed scenario left it in. */
  public async clear(): Promise<void> {
    await this.driver.cancel();
    // A droplet that is still being deleted would survive the refresh in the state, and then be missing for `destroy`.
    await this.deleteDroplets();
    await this.destroy({ refresh: true });
    // The scenario itself may have put things into the account.
    await this.deleteResources();
  }

  /** Deletes all that the stacks have in the account, without telling Pulumi. */
  public async deleteResources(): Promise<void> {
    await this.deleteDroplets();
    await this.eventually(60, "the account to be empty", () => this.lab.removeLeftovers());
  }

  /** Asserts that one more `up` has nothing to do. */
  public async unchanged(
    changes: Readonly<Record<string, unknown>> = {},
    options: UpOptions = {},
  ): Promise<void> {
    const { changes: counts, log } = await this.up(changes, options);
    assert.deepEqual(
      { ...counts, same: 0 },
      { create: 0, update: 0, replace: 0, delete: 0, same: 0 },
      `a further up changed something:\n${log}`,
    );
  }

  /** Gives access to the nodes of a cluster that another Pulumi project has created. */
  public adopt(outputsJson: string): void {
    this.selection.setup.outputs = JSON.parse(outputsJson);
  }

  /** Returns a stack output that is a string. */
  public output(name: string): string {
    return this.outputs[name] as string;
  }

  /** All stack outputs, secret ones in clear text. */
  public get outputs(): Readonly<Record<string, unknown>> {
    const { outputs } = this.selection.setup;
    assert.ok(outputs, "no up has succeeded yet");
    return outputs as UpResult["outputs"];
  }

  public get nodes(): readonly OutputNode[] {
    return [...(this.outputs.managers as OutputNode[]), ...(this.outputs.workers as OutputNode[])];
  }

  public node(name: string): OutputNode {
    const found = this.nodes.find(node => node.name === name);
    assert.ok(found, `there is no node ${name} among ${this.nodes.map(node => node.name).join(", ")}`);
    return found;
  }

  /** Returns the SSH login for an address, with the stack's own key and the managers' host key. */
  public target(host = this.output("controlEndpoint")): SshTarget {
    return {
      host,
      port: this.outputs.sshPort as number,
      user: this.output("sshUser"),
      privateKey: this.output("sshPrivateKey"),
      hostKey: this.output("sshHostKey"),
      ...(this.bastion ? { proxy: this.bastion } : {}),
    };
  }

  /** Runs a command on the control endpoint. The command must succeed. */
  public async onControl(command: string, stdin = ""): Promise<string> {
    return this.on(this.output("controlEndpoint"), command, stdin);
  }

  /** Runs a command on a manager over SSH. The command must succeed. */
  public async on(address: string, command: string, stdin = ""): Promise<string> {
    const result = await unlessOvertaken(() =>
      ssh(this.target(address), command, stdin, COMMAND_SECONDS * this.patience),
    );
    assert.equal(result.code, 0, `"${command}" on ${address}: ${result.stderr}`);
    return result.stdout.trim();
  }

  /** Runs a command inside a droplet, bypassing SSH and the firewall. */
  public async inside(node: Pick<OutputNode, "hostname">, command: string): Promise<SshResult> {
    return unlessOvertaken(() =>
      this.lab.exec(node.hostname, ["bash", "-c", command], COMMAND_SECONDS * this.patience),
    );
  }

  /**
   * Tries until `attempt` resolves.
   * @param seconds - The time limit on a machine with one lab.
   * @throws WaitTimeout With the reason why the last attempt failed.
   */
  public async eventually(seconds: number, what: string, attempt: () => Promise<unknown>): Promise<void> {
    let reason = "";
    const timeoutMs = seconds * 1000 * this.patience;
    await waitFor({ what, timeoutMs, intervalMs: 500, advice: () => reason }, async () => {
      try {
        await attempt();
        return true;
      } catch (error) {
        reason = messageOf(error);
        return undefined;
      }
    });
  }

  /** Returns an error as text, followed by the errors and the last lines of the driver's log. */
  public explain(error: unknown): string {
    const cause = error instanceof Error && error.cause !== undefined ? `\n${messageOf(error.cause)}` : "";
    const text = error instanceof Error ? (error.stack ?? error.message) + cause : String(error);
    const log = (error instanceof RunFailed ? error.log : this.log).split("\n");
    const errors = log.slice(0, -60).filter(line => /error/i.test(line));
    return [text, "--- errors of the last run ---", ...errors, "--- its end ---", ...log.slice(-60)].join(
      "\n",
    );
  }

  public async tidy(): Promise<void> {
    this.bastion = this.otherDriver = undefined;
    await Promise.all(this.pollers.splice(0).map(poller => poller.stop()));
    await this.lab.behaveAsUsual();
  }

  private async deleteDroplets(): Promise<void> {
    await this.lab.clearFaults();
    for (const { hostname } of await this.lab.droplets()) await this.lab.deleteDroplet(hostname);
    await this.eventually(120, "the droplets to be gone", async () =>
      assert.deepEqual(await this.lab.droplets(), []),
    );
  }

  private async keepLog<Result extends RunResult>(run: Promise<Result>): Promise<Result> {
    this.hasRun = true;
    this.upToDateWith = undefined;
    const result = await run;
    this.log = result.log;
    return result;
  }
}

/** Returns the log of a run that must fail. */
export async function failing(what: string, run: Promise<unknown>): Promise<string> {
  try {
    await run;
  } catch (error) {
    if (error instanceof RunFailed) return error.log;
    throw error;
  }
  throw new assert.AssertionError({ message: `${what} succeeded where it should have failed` });
}
