import * as pulumi from "@pulumi/pulumi";

import { readArguments, warnOfUnknownKeys } from "../common/arguments";
import { introduceProgram } from "../common/deploy-session";
import type { Lenient } from "../common/lenient";
import { sortUnknownKeys } from "../common/misplaced";
import { Reader } from "../common/reader";
import { orLastValue } from "../common/skipped";
import { withPlainUnknowns } from "../common/unknown-secrets";
import { followAliases } from "../last-state/components";
import { afterExclusionCheck } from "../last-state/exclusions";
import { afterSettingsCheck, ignoredSettingsOutput } from "../last-state/ignored-settings";
import { lastOutput } from "../last-state/outputs";
import type { HostFacts, NodeOutput, Role } from "../nodes/node";
import { resolveSsh } from "../ssh/resolve";
import { surroundings } from "../surroundings/surroundings";
import { accessTo, type SwarmAccessOutput } from "./access";
import type { SwarmArgs } from "./args";
import { backUp } from "./backup/backup";
import { refuseRenamedPrefix } from "./backup/prefix";
import { resolveBackup } from "./backup/resolve";
import { saveSettings, SwarmContext } from "./commands/context";
import { DockerApi, type DockerApiOutput } from "./docker-api/docker-api";
import { retireRotations } from "./legacy";
import { type Initialised, initSwarm } from "./membership/bootstrap";
import { type ControlEndpoint, pointToFirstManager } from "./membership/control-endpoint";
import { readUnlockKey, rotateAndReadTokens, storedTokens } from "./membership/credentials";
import { permitDeletion, saveDataLabels } from "./membership/data";
import { type Joined, joinNodes } from "./membership/join";
import { leave } from "./membership/leave";
import { assignRoles, nodeOutput, type SettledPool } from "./membership/reconcile-pool";
import { removeUnlistedHosts } from "./membership/removed-hosts";
import { existingNodes, onceApiIsServed } from "./outputs";
import { resolveSwarm } from "./resolve";
import { resolveSwarmNodes } from "./resolve-nodes";
import type { ClusterSwarmArgs, ResolvedSwarmArgs } from "./resolved";
import { SWARM } from "./table";
import { applySettings } from "./updates/node-settings";
import { planUpdates, type UpdatePlan } from "./updates/plan";
import { rollOut } from "./updates/rollout";
import { applyTunnel } from "./updates/tunnel";

/**
 * Turns any hosts that are reachable over SSH into a Docker Swarm.
 *
 * @example
 * new Swarm("rack", {
 *   nodes: [
 *     {
 *       name: "rack-0",
 *       role: "manager",
 *       host: { hostname: "rack-0", publicAddress: "203.0.113.10", privateAddress: "10.0.0.10" },
 *     },
 *   ],
 *   ssh: { user: "admin", privateKey },
 *   controlAddress: "203.0.113.10",
 * });
 */
export class Swarm extends pulumi.ComponentResource {
  /** The cluster ID that Docker assigned to the swarm. */
  public readonly clusterId: pulumi.Output<string>;
  /** The control endpoint and the SSH login, for the `cluster` of a `SwarmStack`. Resolves once all nodes are ready. Secret. */
  public readonly access: pulumi.Output<SwarmAccessOutput>;
  /** The join token for workers. Secret. */
  public readonly workerToken: pulumi.Output<string>;
  /** The join token for managers. Secret. */
  public readonly managerToken: pulumi.Output<string>;
  /** The key that unlocks a manager after its engine has restarted. Secret. Set only with `autolock`. */
  public readonly unlockKey?: pulumi.Output<string>;
  /** Address and credentials for the Docker API over TLS. Set only with `dockerApi`. */
  public readonly dockerApi?: DockerApiOutput;
  /** The managers. Resolves once all of them have their role, labels and availability. */
  public readonly managers: pulumi.Output<NodeOutput[]>;
  /** The workers. Resolves once all of them have their labels and availability. */
  public readonly workers: pulumi.Output<NodeOutput[]>;
  /**
   * One Command for each pool, starting with the managers. When a pool's Command has finished, its nodes have their role,
   * labels and availability.
   */
  public readonly settled: readonly pulumi.Resource[];
  /**
   * The Command that records in the swarm which nodes hold data. It runs after the Commands in `settled`. Make your service
   * deployments depend on it.
   */
  public readonly recorded: pulumi.Resource;
  /** Not for users: the Commands that change the nodes' timers, such as those of a cluster's `volumeBackups`. */
  public readonly scheduled: pulumi.Output<pulumi.Resource[]>;
  /** Not for users: the object with which this package creates the Commands that run on the swarm's hosts. */
  public readonly context: SwarmContext;
  /**
   * The first manager's host. Resolves once that host is a manager of the swarm, after which you can point the control endpoint
   * to it.
   */
  public readonly firstManager: pulumi.Output<HostFacts>;
  /**
   * An address that always points to a manager. With a reserved IP, this resolves once the IP is assigned to the first
   * manager.
   */
  public readonly controlAddress: pulumi.Output<string>;

  /**
   * @param name - The prefix of all resource names.
   * @throws InvalidArgsError that lists every validation error, before any resource is created.
   */
  public constructor(
    name: string,
    args: Lenient<SwarmArgs> | ClusterSwarmArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const unknownKeys: string[] = [];
    const resolved =
      "internal" in args ? { ...args, ...args.internal } : resolveArgs(name, args as SwarmArgs, unknownKeys);
    const { misplaced, unknown } = sortUnknownKeys(unknownKeys, args, SWARM);
    const identity = { type: "Swarm", name, errorPrefix: `Swarm "${name}"` } as const;
    const aliasedOpts = followAliases("swarm", withPlainUnknowns(opts));
    super(
      "digitalocean-swarm:index:Swarm",
      name,
      {},
      afterSettingsCheck(
        identity,
        misplaced,
        "internal" in args ? aliasedOpts : afterExclusionCheck(aliasedOpts),
      ),
    );
    introduceProgram();
    warnOfUnknownKeys(unknown, this);

    // Decide which running hosts need updates, and prepare the SSH connections and certificates.
    const updates = planUpdates(name, resolved, this);
    const context = new SwarmContext(name, resolved, this, updates.copyOf);
    const api = new DockerApi(
      `${name}-docker-api`,
      { context, managers: context.managers, renewal: resolved.dockerApi?.renewal },
      { parent: this },
    );

    const swarm = formSwarm(context, api, updates);
    const tunnels = applyTunnel(context, swarm, updates.tunnel);
    const recorded = protectData(context, swarm, tunnels);
    const { tokens, rotation } = rotateAndReadTokens(context, swarm.initialised, swarm.members, recorded);
    retireRotations(context);
    const { unlockKey, apiCommands, scheduled } = maintainHosts(context, api, updates, swarm, [
      recorded,
      rotation,
    ]);

    const lastCommands = [recorded, rotation, ...apiCommands];
    if (!resolved.cluster) removeUnlistedHosts(context, lastCommands, swarm.controlAddress);

    const { clusterId, pools } = swarm;
    const nodesOf = (role: Role) =>
      pools
        .filter(pool => pool.role === role)
        .flatMap(pool => pool.members.map(member => nodeOutput(member, pool.reconciled)));
    this.context = context;
    this.clusterId = orLastValue(clusterId, lastOutput("Swarm", name, "clusterId"));
    this.access = accessTo(context, this.clusterId, [
      swarm.controlAddress,
      ...lastCommands.map(({ urn }) => urn),
    ]);
    this.workerToken = tokens.worker;
    this.managerToken = tokens.manager;
    this.firstManager = swarm.firstHost;
    this.controlAddress = swarm.controlAddress;
    this.managers = existingNodes(nodesOf("manager"), lastOutput("Swarm", name, "managers"));
    this.workers = existingNodes(nodesOf("worker"), lastOutput("Swarm", name, "workers"));
    this.settled = pools.map(({ reconciled }) => reconciled);
    this.recorded = recorded;
    this.scheduled = scheduled;
    if (unlockKey) this.unlockKey = unlockKey;
    if (api.output) this.dockerApi = onceApiIsServed(api.output, apiCommands);
    this.registerOutputs({
      clusterId: this.clusterId,
      managers: this.managers,
      workers: this.workers,
      ...ignoredSettingsOutput("Swarm", name),
    });
  }
}

/** A swarm whose nodes have joined, and have their roles, labels and availability. */
interface FormedSwarm extends Joined, ControlEndpoint {
  readonly clusterId: pulumi.Output<string>;
  readonly initialised: Initialised;
  readonly pools: readonly SettledPool[];
}

/**
 * Forms the swarm in five steps. Steps 2 to 5 register Commands, which are Pulumi resources that run a script over SSH.
 * The functions only prepare a script's input, so the comments name the script that does the work in nodes-program/src.
 */
function formSwarm(context: SwarmContext, api: DockerApi, { software }: UpdatePlan): FormedSwarm {
  // Step 1 is the caller's: `createDroplets` in ../swarm-cluster.ts creates the hosts behind a firewall.

  // Step 2: bootstrap.sh runs `docker swarm init` on the first manager.
  const initialised = initSwarm(context, software);
  const { clusterId } = initialised.bootstrapped;

  // Step 3: `join_token` in shared/tokens.py reads the tokens from the engine, like `docker swarm join-token`. In a new
  // cluster, report-swarm.py prints them at the end of bootstrap.sh, and `parseReport` in membership/bootstrap.ts makes
  // them secret. `storedTokens` only takes them from Pulumi's state. In an existing cluster, a join first asks the
  // managers for the current tokens: see membership/survey.ts.
  const tokens = storedTokens(context, initialised);

  // Step 4: join.sh joins each further host as a worker, like `docker swarm join`.
  const joined = joinNodes(context, initialised.bootstrapped, tokens, api);

  // Step 5: `promote` in reconcile-pool.py promotes the further managers, like `docker node promote`. shared/pool.py
  // gives a node's spec the role "manager", and `update_node` in shared/swarm.py sends that spec to the engine.
  const pools = assignRoles(context, clusterId, joined);

  // `assignRoles` lists the managers first, and a swarm has a manager.
  const [managers] = pools as [SettledPool];
  const endpoint = pointToFirstManager(context, joined, initialised.bootstrapped, managers.reconciled);
  return { ...joined, ...endpoint, clusterId, initialised, pools };
}

/**
 * Records in the swarm which nodes have data and which data may be deleted, and creates the Commands that check those
 * records before they remove a node. Returns the Command that records the nodes' data.
 *
 * @param tunnels - The Commands of `encryptedOverlays`. The returned Command waits for them, because stacks wait for it.
 */
function protectData(
  context: SwarmContext,
  { clusterId, members, first, controlAddress, pools }: FormedSwarm,
  tunnels: pulumi.Output<pulumi.Resource[]>,
): pulumi.Resource {
  // Wait until the control endpoint points to the first manager, because `deleteData` is written and nodes are removed
  // through that endpoint. A new cluster skips this wait, because it removes no nodes.
  const afterAssignment = context.isNew
    .apply(isNew => (isNew ? pulumi.output("") : controlAddress))
    .apply(() => first.joined);
  const deleteDataCommand = permitDeletion(context, clusterId, [first.joined, afterAssignment]);

  const before = [...pools.map(pool => pool.reconciled), deleteDataCommand];
  const recorded = saveDataLabels(
    context,
    members,
    clusterId,
    tunnels.apply(commands => [...before, ...commands]),
  );

  for (const member of members) leave(context, member, clusterId, recorded);
  return recorded;
}

/** The results of {@link maintainHosts}. */
interface Maintenance {
  /** Secret. Set only with `autolock`. */
  readonly unlockKey?: pulumi.Output<string>;
  /** The Commands that turn the managers' Docker API on or off. */
  readonly apiCommands: readonly pulumi.Resource[];
  /** The Commands that change the nodes' timers. */
  readonly scheduled: pulumi.Output<pulumi.Resource[]>;
}

/**
 * Applies the settings of the running hosts: the Docker API, the timers, the backups, and then the updates of the hosts'
 * software.
 *
 * @param beforeRestarts - The Commands that must finish before any engine is restarted.
 */
function maintainHosts(
  context: SwarmContext,
  api: DockerApi,
  { software, timers }: UpdatePlan,
  { clusterId, members, pools }: FormedSwarm,
  beforeRestarts: readonly pulumi.Resource[],
): Maintenance {
  const { namePrefix, args, settings, parent } = context;
  const settled = pools.map(({ reconciled }) => reconciled);
  const unlockKey =
    settings.autolock && settled[0] ? readUnlockKey(context, clusterId, settled[0]) : undefined;

  // Changing the Docker API's settings restarts the engines, so such changes are applied only after all nodes have
  // joined and have their roles and labels.
  const change = saveSettings(`${namePrefix}-managers`, settingsOfManagers(args), parent);
  const apiCommands = api.reconcile(change, [...settled, ...beforeRestarts], unlockKey);

  const scheduled = applySettings(context, members, timers);
  backUp(context, clusterId, change, settled);
  if (software)
    rollOut(context, {
      pools,
      change: software,
      parallel: args.rollout?.parallel,
      clusterId,
      after: scheduled.apply(timerCommands => [...apiCommands, ...timerCommands, ...beforeRestarts]),
      unlockKey,
    });

  return { unlockKey, apiCommands, scheduled };
}

/**
 * Returns the Docker API and backup settings. A change in any of them reruns the Commands that apply them on the
 * managers.
 */
function settingsOfManagers({ backup, snapshots, dockerApi }: ResolvedSwarmArgs): unknown[] {
  return [
    dockerApi?.renewal ?? "off",
    ...(backup ? [backup.schedule, backup.recipient, backup.storage] : ["off"]),
    ...(snapshots ? [snapshots.schedule, snapshots.keep, snapshots.token, snapshots.apiEndpoint] : []),
  ];
}

/** Validates the arguments of a standalone `Swarm`. @param unknownKeys - Receives the paths of unknown keys. */
function resolveArgs(name: string, given: SwarmArgs, unknownKeys: string[]): ResolvedSwarmArgs {
  const reader = new Reader(`Swarm "${name}"`);
  const args = readArguments(reader, given, SWARM, path => void unknownKeys.push(path));
  const ssh = resolveSsh(reader, args.ssh);
  const settings = resolveSwarm(reader, args.options, args.timeouts, ssh.port);
  const nodes = resolveSwarmNodes(reader, args.nodes, settings);
  const backup = resolveBackup(reader, name, args.backup, settings.autolock ?? false);
  reader.errors.push(...surroundings().machineErrors());
  reader.raise();

  const checkedBackup = backup && {
    ...backup,
    // The callback runs after the constructor, when the swarm's aliases are known.
    storage: backup.storage.apply(async storage => {
      await refuseRenamedPrefix(reader.errorPrefix, name, { backup: args.backup });
      return storage;
    }),
  };
  return {
    ...args,
    nodes,
    settings,
    backup: checkedBackup,
    ssh: { ...ssh, privateKey: args.ssh.privateKey },
  };
}
