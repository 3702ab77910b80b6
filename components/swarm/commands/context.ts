import * as assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";

import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { map } from "../../common/reader";
import { known } from "../../common/run";
import { legacyNameOf } from "../../last-state/command-names";
import { type LastSwarm, lastSwarm } from "../../last-state/swarm";
import type { SwarmNode } from "../../nodes/node";
import { type Redial, redial } from "../../ssh/redial";
import { SilenceWatch, type SshAddress } from "../../ssh/silence";
import { DEFAULT_TIMEOUTS, type SwarmSettings } from "../resolve";
import type { ResolvedSwarmArgs } from "../resolved";
import { type Connection, Connections } from "./connections";
import { idOf } from "./result";
import { command, commandAtDeletion, type ScriptName } from "./script";
import { copyScripts } from "./script-copy";

/** The resources that upload the scripts to a host. Empty if no upload is needed. */
export type Copies = pulumi.Output<pulumi.Resource[]>;

/** Calls `copy` to upload the scripts to a node's host, if needed. The upload is repeated whenever `triggers` changes. */
export type CopyOf = (node: SwarmNode, copy: (triggers: pulumi.Input<string>[]) => pulumi.Resource) => Copies;

/** A manager that is chosen during the update. The Command's dependencies are the same for each choice, as `--plan` requires. */
export interface ChosenManager {
  /** The manager's position in `SwarmContext.managers`. */
  readonly position: pulumi.Output<number>;
}

/** A script to run on a host. */
export interface Run {
  /** The Command's name. The swarm's name is added as a prefix. */
  readonly name: string;
  readonly script: ScriptName;
  /**
   * When the script runs. `create`: when the Command is created, and again when its input changes. `update`: only when its
   * input changes, so that it does not slow down a new cluster. `delete`: only when the Command is deleted. A script for
   * `delete` runs on the control endpoint, because any other host may no longer exist by then.
   * @default "create"
   */
  readonly at?: "create" | "update" | "delete";
  /**
   * Whether the script runs when the Command is created. This overrides `at`, for callers that can only make the decision
   * from an Output. @default determined by `at`
   */
  readonly alsoOnCreate?: pulumi.Output<boolean>;
  /** The prefix of the script's log messages, such as the name of a node or a pool. */
  readonly about: pulumi.Input<string>;
  /** The host that the script runs on. `control` is the manager that the control endpoint points to. */
  readonly on: SwarmNode | ChosenManager | "control";
  /** The script's parameters, as serialized by `input`. */
  readonly stdin: pulumi.Input<string>;
  /** The script's time limit in seconds, after which it is terminated. */
  readonly seconds: number;
  /** Whether stdout is secret. If so, nothing is logged, not even the progress on stderr. */
  readonly secret?: boolean;
  /**
   * Changing these values replaces the Command. Pulumi creates the new Command before deleting the old one, unless the
   * Command was made with `SwarmContext.apply`.
   * @default none
   */
  readonly triggers?: pulumi.Input<pulumi.Input<string>[]>;
}

/**
 * Creates the remote Commands of a swarm, and keeps the settings, SSH connections and uploaded scripts that those
 * Commands share. This class and its members are not for users, and may change in any version.
 */
export class SwarmContext {
  /** All managers. The first one initialises the swarm. */
  public readonly managers: readonly SwarmNode[];
  public readonly firstManager: SwarmNode;
  public readonly settings: SwarmSettings;
  /** An address that always points to a manager. */
  public readonly controlAddress: pulumi.Input<string>;
  /** True if none of the swarm's hosts existed before this `pulumi up`. False if some did, or if that is unknown. */
  public readonly isNew: pulumi.Output<boolean>;
  /** The swarm's Commands as saved in the state by the last `pulumi up`. */
  public readonly last: Promise<LastSwarm>;
  /** The address that SSH connects to first: the bastion if there is one, and otherwise each host's own SSH port. */
  private readonly sshAddress: pulumi.Output<Omit<SshAddress, "host"> & { readonly host?: string }>;
  /** The connection to the control endpoint. It is created once and shared, because every node has Commands that use it. */
  public readonly toControl: pulumi.Output<Connection>;
  private readonly silence: SilenceWatch;
  private readonly connections: Connections;
  /** Retries SSH connections that go through a bastion. Undefined if there is no bastion. */
  private readonly redial?: Redial;
  /**
   * Maps each node to the resources that upload the scripts to its host. Commands that run on the host depend on those
   * resources.
   */
  private readonly copies: ReadonlyMap<SwarmNode, Copies>;
  private readonly copiesOfManagers: Copies;
  /** The triggers of each node's upload, in the program and in the state. */
  private readonly uploadTriggers = new Map<
    SwarmNode,
    Record<"wanted" | "applied", pulumi.Input<pulumi.Input<string>[] | undefined>>
  >();

  /**
   * Prepares the SSH connections to the swarm's hosts, and registers the uploads of the scripts.
   *
   * @param copyOf - Decides whether a node needs an upload.
   */
  public constructor(
    public readonly namePrefix: string,
    public readonly args: ResolvedSwarmArgs,
    public readonly parent: pulumi.Resource,
    private readonly copyOf: CopyOf,
  ) {
    this.settings = args.settings;
    this.isNew = args.cluster?.isNew ?? pulumi.output(false);
    this.last = lastSwarm(namePrefix);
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
    this.redial = proxy && redial(namePrefix, this.settings.timeouts.ssh);
    this.toControl = this.connections.to(this.controlAddress, first.hostKey);

    const managerUploads = new Map(this.managers.map(node => [node, this.copyTo(node)]));
    this.copiesOfManagers = pulumi.all([...managerUploads.values()]).apply(uploads => uploads.flat());
    // Register the script uploads to workers only after the upload to the first manager has finished. Pulumi runs only a few
    // steps at a time, in registration order, so earlier uploads to workers would delay the swarm's initialisation.
    // Registered later, the uploads run while the swarm is being initialised.
    const firstUploadUrn = pulumi.output(managerUploads.get(first)).apply(([copy] = []) => copy?.urn);
    this.copies = new Map(
      args.nodes.map(node => [
        node,
        managerUploads.get(node) ?? firstUploadUrn.apply(() => this.copyTo(node)),
      ]),
    );
  }

  /**
   * Creates a Command that runs a script. `run.at` selects when the script runs (on create, update or delete), and the
   * Command opens no SSH connection at any other time.
   */
  public run(run: Run, opts: pulumi.CustomResourceOptions = {}): remote.Command {
    const { at = "create", on } = run;
    const copied =
      on === "control" ? this.copiesOfManagers : this.copies.get("position" in on ? this.firstManager : on);
    const buildCommandLine = at === "delete" ? commandAtDeletion : command;
    const commandLine = map({ user: this.args.ssh.user, about: run.about }, ({ user, about }) =>
      buildCommandLine(run.script, about, run.seconds, user),
    );

    const legacyName = legacyNameOf(run.name);
    const resource = new remote.Command(
      `${this.namePrefix}-${run.name}`,
      {
        connection: this.to(on, at),
        [at]: commandLine,
        ...(run.alsoOnCreate
          ? {
              create: pulumi
                .all([run.alsoOnCreate, commandLine])
                .apply(([runsOnCreate, text]) => (runsOnCreate ? text : undefined)) as pulumi.Output<string>,
            }
          : {}),
        stdin: run.stdin,
        ...(run.triggers ? { triggers: run.triggers } : {}),
        // Scripts print their progress on stderr.
        logging: run.secret ? remote.Logging.None : remote.Logging.Stderr,
        // Do not pass the previous output in environment variables, because sshd rejects variables that its `AcceptEnv`
        // does not list.
        addPreviousOutputInEnv: false,
      },
      {
        parent: this.parent,
        // Only the Command that takes a node out of the swarm inherits the cluster's `protect`.
        ...(run.script === "leave" ? {} : { protect: false }),
        ...(at === "delete" ? {} : { dependsOn: copied, ...this.redial?.options }),
        ...(run.secret ? { additionalSecretOutputs: ["stdout"] } : {}),
        ...(legacyName ? { aliases: [{ name: `${this.namePrefix}-${legacyName}` }] } : {}),
        ...opts,
      },
    );

    // The `reconcile-pool` script runs on the first manager, which may have gone down since it joined. Warn if that host
    // does not respond.
    if (run.script === "reconcile-pool") this.watch(this.firstManager, resource);
    return resource;
  }

  /**
   * Creates a Command that changes running hosts. The Command is replaced when its triggers change or, if it has no
   * triggers, when its stdin changes. In both cases Pulumi first deletes the old Command, which runs nothing, and then
   * creates the new one, which runs the script.
   *
   * Pulumi's state contains only Commands that succeeded. If a Command fails, the next `pulumi up` creates and runs it
   * again, even if the change was reverted, because a host may have been partly changed. See "Changes that failed" in
   * docs/architecture.md.
   */
  public apply(run: Omit<Run, "at">, opts: pulumi.CustomResourceOptions = {}): remote.Command {
    const ignoredInputs = ["connection", "create", "update"];
    return this.run(run, {
      deleteBeforeReplace: true,
      ...(run.triggers
        ? { ignoreChanges: [...ignoredInputs, "stdin"] }
        : { ignoreChanges: ignoredInputs, replaceOnChanges: ["stdin"] }),
      ...opts,
    });
  }

  /** Uploads the scripts to a node's host if the host needs them, and returns the upload's resources. */
  private copyTo(node: SwarmNode): Copies {
    return this.copyOf(node, triggers => {
      const connection = this.to(node, "create");
      const opts = { parent: this.parent, ...this.redial?.options };
      const upload = copyScripts(`${this.namePrefix}-${node.name}-scripts`, { connection, triggers }, opts);
      this.uploadTriggers.set(node, { wanted: triggers, applied: upload.triggers });
      this.watch(node, upload);
      return upload;
    });
  }

  /** Warns if a host does not respond to SSH while a resource is waiting for it. */
  private watch({ host }: SwarmNode, { urn }: pulumi.Resource): void {
    if (pulumi.runtime.isDryRun()) return;
    host.apply(facts =>
      this.sshAddress.apply(sshAddress => {
        const stopWatching = this.silence.begin({ host: facts.publicAddress, ...sshAddress });
        urn.apply(stopWatching);
      }),
    );
  }

  /** Adds the swarm's `generation` to a resource name, so that increasing `generation` creates the resource again. */
  public inGeneration(name: string): string {
    const { generation } = this.settings;
    return generation === 0 ? name : `${name}-g${generation}`;
  }

  /** Returns the connection to a node, for a login of the program itself. */
  public connectionTo(node: SwarmNode): pulumi.Output<Connection> {
    return this.connections.toNode(node);
  }

  /** Returns the connection to a host that is no longer a node, for a login of the program itself. */
  public connectionAt(address: string, hostKey?: string): pulumi.Output<Connection> {
    return this.connections.to(address, hostKey);
  }

  /** Waits for the upload to a manager. Returns false if Pulumi has skipped that upload, as `--target` can make it. */
  public async uploadTo(node: SwarmNode): Promise<boolean> {
    const { applied, wanted } = this.uploadTriggers.get(node) ?? assert.fail();
    return isDeepStrictEqual(await known(applied), await known(wanted));
  }

  /** Returns the connection to the chosen manager, once that manager has the scripts. */
  private toChosen(
    { position }: ChosenManager,
    seconds: number | pulumi.Output<number>,
  ): pulumi.Output<Connection> {
    const connections = pulumi.all(this.managers.map(node => this.connections.toNode(node, seconds)));
    return pulumi.all([position, connections]).apply(async ([index, all]) => {
      await this.uploadTo(this.managers[index] ?? this.firstManager);
      return all[index] ?? assert.fail();
    });
  }

  /**
   * Returns the connection for a Command. Commands that run only on updates ignore `timeouts.ssh` and use its default.
   * Otherwise changing that timeout would change their input and make them run.
   */
  private to(on: Run["on"], at: Run["at"]): pulumi.Output<Connection> {
    const totalSeconds = at === "update" ? DEFAULT_TIMEOUTS.ssh : this.settings.timeouts.ssh;

    // Through a bastion, `redial` retries the Command, so a connection gets only the time for one round of attempts.
    const seconds = this.redial && at !== "delete" ? this.redial.round(totalSeconds) : totalSeconds;

    // "control" means the control endpoint, an address that points to the first manager.
    if (on !== "control")
      return "position" in on ? this.toChosen(on, seconds) : this.connections.toNode(on, seconds);
    if (seconds === this.settings.timeouts.ssh) return this.toControl;
    return this.connections.to(this.controlAddress, this.firstManager.hostKey, seconds);
  }
}

/**
 * Saves settings in Pulumi's state as a Command that runs nothing, and returns that Command's ID. The Commands that apply
 * the settings have this ID in their triggers or stdin. Every change of the settings gives a new ID, so those Commands run
 * again even if the user merely reverts a change that failed halfway. See "Changes that failed" in docs/architecture.md.
 */
export function saveSettings(
  name: string,
  settings: readonly unknown[],
  parent: pulumi.Resource,
): pulumi.Output<string> {
  return idOf(new local.Command(`${name}-settings`, { triggers: [...settings] }, { parent, protect: false }));
}
