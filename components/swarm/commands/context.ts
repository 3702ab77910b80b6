import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { map } from "../../common/reader";
import { type LastSwarm, lastSwarm } from "../../last-state/swarm";
import type { SwarmNode } from "../../nodes/node";
import { type Redial, redial } from "../../ssh/redial";
import { SilenceWatch, type SshAddress } from "../../ssh/silence";
import { DEFAULT_TIMEOUTS, type SwarmSettings } from "../resolve";
import type { ResolvedSwarmArgs } from "../resolved";
import { type Connection, Connections } from "./connections";
import { command, commandAtDeletion, type ScriptName } from "./script";
import { copyScripts } from "./script-copy";

/** Copies of the scripts. Empty if none is needed. */
export type Copies = pulumi.Output<pulumi.Resource[]>;

/** Calls `copy` if a node's host needs the scripts. A change of the triggers copies them again. */
export type CopyOf = (node: SwarmNode, copy: (triggers: pulumi.Input<string>[]) => pulumi.Resource) => Copies;

/** A script to run on a host. */
export interface Run {
  /** The Command's name, without the swarm's name that it begins with. */
  readonly name: string;
  readonly script: ScriptName;
  /**
   * When the script runs. `create`: when the Command is created, and again when its input changes. `update`: only when its
   * input changes, so that it costs a new cluster nothing. `delete`: only when the Command is deleted. A script for `delete`
   * runs on the control endpoint, because any other host may be gone by then.
   * @default "create"
   */
  readonly at?: "create" | "update" | "delete";
  /** Whether the script runs when the Command is created, if that depends on an Output. @default as `at` says */
  readonly alsoOnCreate?: pulumi.Output<boolean>;
  /** The node, pool or place that the script's messages begin with. */
  readonly about: string;
  /** The host that the script runs on: a node's host, or the one that the control endpoint leads to. */
  readonly on: SwarmNode | "control";
  /** The script's values, from `input`. */
  readonly stdin: pulumi.Input<string>;
  /** Time limit of the script. It is ended after so many seconds. */
  readonly seconds: number;
  /** Whether stdout is secret. If so, nothing is logged, not even the progress on stderr. */
  readonly secret?: boolean;
  /**
   * A change of these replaces the Command. The new one is created before the old one is deleted, except by `apply`.
   * @default none
   */
  readonly triggers?: pulumi.Input<pulumi.Input<string>[]>;
}

/** Creates the Commands of a swarm, and has what they share: settings, connections and copies of the scripts. */
export class SwarmContext {
  /** All managers. The first one initialises the swarm. */
  public readonly managers: readonly SwarmNode[];
  public readonly firstManager: SwarmNode;
  public readonly settings: SwarmSettings;
  /** Address that always leads to a manager. */
  public readonly controlAddress: pulumi.Input<string>;
  /** Whether the swarm is known to have no host yet. */
  public readonly isNew: pulumi.Output<boolean>;
  /** What the last `up` has run. */
  public readonly last: Promise<LastSwarm>;
  /** Where SSH connections arrive: at the bastion, or else at the SSH port of each host. */
  private readonly sshAddress: pulumi.Output<Omit<SshAddress, "host"> & { readonly host?: string }>;
  /** The connection to the control endpoint. It is made once, because every node has Commands that use it. */
  public readonly toControl: pulumi.Output<Connection>;
  private readonly silence: SilenceWatch;
  private readonly connections: Connections;
  /** Only behind a bastion. */
  private readonly redial?: Redial;
  /** The copies of the scripts for each node. The Commands on its host wait for them. */
  private readonly copies: ReadonlyMap<SwarmNode, Copies>;
  private readonly copiesOfManagers: Copies;

  public constructor(
    public readonly stem: string,
    public readonly args: ResolvedSwarmArgs,
    public readonly parent: pulumi.Resource,
    private readonly copyOf: CopyOf,
  ) {
    this.settings = args.settings;
    this.isNew = args.cluster?.isNew ?? pulumi.output(false);
    this.last = lastSwarm(stem);
    this.silence = new SilenceWatch(parent);
    const { port, proxy } = args.ssh;
    this.sshAddress = pulumi.output(
      proxy ? { host: proxy.host, port: proxy.port } : { port, sshFrom: args.cluster?.sshFrom },
    );
    this.managers = args.nodes.filter(({ role }) => role === "manager");
    const [first] = this.managers;
    if (!first) throw new pulumi.ResourceError("a swarm needs a manager", parent);
    this.firstManager = first;
    this.controlAddress = args.controlAddress;
    this.connections = new Connections(args.ssh, this.settings.timeouts.ssh);
    this.redial = proxy && redial(stem, this.settings.timeouts.ssh);
    this.toControl = this.connections.to(this.controlAddress, first.hostKey);
    const ofManagers = new Map(this.managers.map(node => [node, this.copyTo(node)]));
    this.copiesOfManagers = pulumi.all([...ofManagers.values()]).apply(all => all.flat());
    // Pulumi takes a few steps at a time, in the order in which they come. So the workers' copies wait for the first manager's:
    // then they run beside the bootstrap, and not before it.
    const isFirstCopied = pulumi.output(ofManagers.get(first)).apply(([copy] = []) => copy?.urn);
    this.copies = new Map(
      args.nodes.map(node => [node, ofManagers.get(node) ?? isFirstCopied.apply(() => this.copyTo(node))]),
    );
  }

  /** Creates a Command. It does nothing, and opens no connection, before the moment that `at` names. */
  public run(run: Run, opts: pulumi.CustomResourceOptions = {}): remote.Command {
    const { at = "create", on } = run;
    const copied = on === "control" ? this.copiesOfManagers : this.copies.get(on);
    const lineOf = at === "delete" ? commandAtDeletion : command;
    const line = map(this.args.ssh.user, user => lineOf(run.script, run.about, run.seconds, user));
    const made = new remote.Command(
      `${this.stem}-${run.name}`,
      {
        connection: this.to(on, at),
        [at]: line,
        ...(run.alsoOnCreate
          ? { create: run.alsoOnCreate.apply(wanted => (wanted ? line : undefined)) as pulumi.Output<string> }
          : {}),
        stdin: run.stdin,
        ...(run.triggers ? { triggers: run.triggers } : {}),
        // Progress is on stderr.
        logging: run.secret ? remote.Logging.None : remote.Logging.Stderr,
        // sshd refuses variables that it was not told to accept.
        addPreviousOutputInEnv: false,
      },
      {
        parent: this.parent,
        // Only the Command that takes a node out of the swarm inherits the cluster's `protect`.
        ...(run.script === "leave" ? {} : { protect: false }),
        ...(at === "delete" ? {} : { dependsOn: copied, ...this.redial?.options }),
        ...(run.secret ? { additionalSecretOutputs: ["stdout"] } : {}),
        ...opts,
      },
    );
    // The first manager may be off by now: warn if it does not answer.
    if (run.script === "reconcile-pool") this.watch(this.firstManager, made);
    return made;
  }

  /**
   * Creates a Command that changes running hosts. It is replaced if its triggers change, or if its stdin changes and it has no
   * triggers. Pulumi then deletes the old Command first, which runs nothing, and creates the new one, which runs the script.
   *
   * Pulumi's state has only Commands that succeeded. If one fails, the next `up` creates it again and so runs it, even if you
   * took the change back: a host may have a part of the change. See "Changes that failed" in docs/architecture.md.
   */
  public apply(run: Omit<Run, "at">, opts: pulumi.CustomResourceOptions = {}): remote.Command {
    const kept = ["connection", "create", "update"];
    return this.run(run, {
      deleteBeforeReplace: true,
      ...(run.triggers
        ? { ignoreChanges: [...kept, "stdin"] }
        : { ignoreChanges: kept, replaceOnChanges: ["stdin"] }),
      ...opts,
    });
  }

  private copyTo(node: SwarmNode): Copies {
    return this.copyOf(node, triggers => {
      const connection = this.to(node, "create");
      const opts = { parent: this.parent, ...this.redial?.options };
      const made = copyScripts(`${this.stem}-${node.name}-scripts`, { connection, triggers }, opts);
      this.watch(node, made);
      return made;
    });
  }

  /** Warns if a host does not answer SSH while a resource waits for it. */
  private watch({ host }: SwarmNode, { urn }: pulumi.Resource): void {
    if (pulumi.runtime.isDryRun()) return;
    host.apply(facts =>
      this.sshAddress.apply(sshAddress => {
        const end = this.silence.begin({ host: facts.publicAddress, ...sshAddress });
        urn.apply(end);
      }),
    );
  }

  /** Returns the name of a resource that each generation of the swarm creates anew. */
  public inGeneration(name: string): string {
    const { generation } = this.settings;
    return generation === 0 ? name : `${name}-g${generation}`;
  }

  /**
   * Returns the connection for a Command. Commands that run only on a change ignore `timeouts.ssh` and use its default.
   * Otherwise a new value of it would change their input, and they would run.
   */
  private to(on: Run["on"], at: Run["at"]): pulumi.Output<Connection> {
    const all = at === "update" ? DEFAULT_TIMEOUTS.ssh : this.settings.timeouts.ssh;
    const seconds = this.redial && at !== "delete" ? this.redial.round(all) : all;
    if (on !== "control") return this.connections.toNode(on, seconds);
    if (seconds === this.settings.timeouts.ssh) return this.toControl;
    return this.connections.to(this.controlAddress, this.firstManager.hostKey, seconds);
  }
}

/**
 * Records settings in a Command that runs nothing, before other Commands apply them, and returns its id. Each change of the
 * settings gives a new id, even a change that takes back an earlier one. Commands that have the id in their triggers or stdin
 * then run again. See "Changes that failed" in docs/architecture.md.
 */
export function note(
  name: string,
  settings: readonly unknown[],
  parent: pulumi.Resource,
): pulumi.Output<string> {
  return new local.Command(`${name}-settings`, { triggers: [...settings] }, { parent, protect: false }).id;
}
