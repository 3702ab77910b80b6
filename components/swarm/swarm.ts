import * as pulumi from "@pulumi/pulumi";

import { readArguments, warnOfUnknownKeys } from "../common/arguments";
import { introduceProgram } from "../common/deploy-session";
import { Reader } from "../common/reader";
import { isUnitTest, known } from "../common/run";
import { orLastValue } from "../common/skipped";
import { lastOutput } from "../last-state/outputs";
import type { HostFacts, NodeOutput, Role } from "../nodes/node";
import { machineErrors } from "../ssh/machine";
import { resolveSsh } from "../ssh/resolve";
import { completePlainMocks } from "../testing/mocks";
import type { SwarmArgs } from "./args";
import { backUp } from "./backup/backup";
import { resolveBackup } from "./backup/resolve";
import { saveSettings, SwarmContext } from "./commands/context";
import { DockerApi, type DockerApiOutput } from "./docker-api/docker-api";
import { unlockKey } from "./membership/credentials";
import { joinAll, reconcileNodes } from "./membership/form";
import { nodeOutput } from "./membership/reconcile-pool";
import { retireRotations } from "./released-states";
import { resolveSwarm, resolveSwarmNodes } from "./resolve";
import type { ResolvedSwarmArgs } from "./resolved";
import { SWARM } from "./table";
import { applySettings } from "./updates/node-settings";
import { planUpdates } from "./updates/plan";
import { rollOut } from "./updates/rollout";

/**
 * Turns any hosts that are reachable over SSH into a Docker Swarm.
 *
 * @example
 * new Swarm("rack", {
 *   nodes: [
 *     {
 *       name: "rack-0",
 *       role: "manager",
 *       pool: "manager",
 *       labels: {},
 *       availability: "active",
 *       identity: machine.id,
 *       host: pulumi.output({ hostname: "rack-0", publicAddress: "203.0.113.10", privateAddress: "10.0.0.10" }),
 *     },
 *   ],
 *   ssh: { user: "admin", privateKey },
 *   controlAddress: "203.0.113.10",
 *   deletedWith: machine,
 * });
 */
export class Swarm extends pulumi.ComponentResource {
  /** The cluster ID that Docker assigned to the swarm. */
  public readonly clusterId: pulumi.Output<string>;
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
  /** The Commands that change the nodes' timers, such as those of `volumeBackups`. */
  public readonly scheduled: pulumi.Output<pulumi.Resource[]>;
  /** Creates Commands that run on the swarm's hosts. */
  public readonly context: SwarmContext;
  /**
   * The first manager's host. Resolves once that host has joined the swarm, after which you can point the control endpoint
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
    args: SwarmArgs | ResolvedSwarmArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const unknownKeys: string[] = [];
    const resolved = "settings" in args ? args : resolveArgs(name, args, unknownKeys);
    completePlainMocks();
    super("digitalocean-swarm:index:Swarm", name, {}, opts);
    introduceProgram();
    warnOfUnknownKeys(unknownKeys, this);

    // Decide which running hosts need updates, and prepare the SSH connections and certificates.
    const { software, timers, copyOf } = planUpdates(name, resolved, this);
    const context = new SwarmContext(name, resolved, this, copyOf);
    const api = new DockerApi(
      `${name}-docker-api`,
      { context, managers: context.managers, renewal: resolved.dockerApi?.renewal },
      { parent: this },
    );

    // Form the swarm, and apply the nodes' roles and labels.
    const joined = joinAll(context, api, software);
    const { clusterId, members } = joined;
    const { pools, recorded } = reconcileNodes(context, joined);
    retireRotations(context);
    this.settled = pools.map(({ reconciled }) => reconciled);
    if (resolved.settings.autolock && pools[0])
      this.unlockKey = unlockKey(context, clusterId, pools[0].reconciled);

    // Changing the Docker API's settings restarts the engines, so such changes are applied only after all nodes have
    // joined and have their roles and labels.
    const change = saveSettings(`${name}-managers`, settingsOfManagers(resolved), this);
    const apiCommands = api.reconcile(change, [...this.settled, recorded], this.unlockKey);

    // Install the timers and backups, and then update the hosts' software.
    this.scheduled = applySettings(context, members, timers);
    backUp(context, clusterId, change, this.settled);
    if (software)
      rollOut(context, {
        pools,
        change: software,
        parallel: resolved.rollout?.parallel,
        clusterId,
        after: this.scheduled.apply(timerCommands => [...apiCommands, ...timerCommands, recorded]),
        unlockKey: this.unlockKey,
      });

    const nodesOf = (role: Role) =>
      pools
        .filter(pool => pool.role === role)
        .flatMap(pool => pool.members.map(member => nodeOutput(member, pool.reconciled)));
    this.context = context;
    this.clusterId = orLastValue(clusterId, lastOutput("Swarm", name, "clusterId"));
    this.workerToken = joined.tokens.worker;
    this.managerToken = joined.tokens.manager;
    this.firstManager = joined.firstHost;
    this.controlAddress = joined.controlAddress;
    this.managers = existingNodes(nodesOf("manager"), lastOutput("Swarm", name, "managers"));
    this.workers = existingNodes(nodesOf("worker"), lastOutput("Swarm", name, "workers"));
    this.recorded = recorded;
    if (api.output) this.dockerApi = onceApiIsServed(api.output, apiCommands);
    this.registerOutputs({ clusterId: this.clusterId, managers: this.managers, workers: this.workers });
  }
}

/** Lists the nodes. If Pulumi has skipped a node, lists the nodes of the last update, and the nodes that have joined since. */
function existingNodes(
  nodes: pulumi.Output<NodeOutput>[],
  last: Promise<unknown>,
): pulumi.Output<NodeOutput[]> {
  return orLastValue(pulumi.output(nodes), async () => {
    const former = (await last) as NodeOutput[] | undefined;
    const joined = (await Promise.all(nodes.map(known))).flatMap(node => node ?? []);
    // Merge the lists by name. A node's current entry replaces its former entry.
    return former && [...new Map([...former, ...joined].map(node => [node.name, node])).values()];
  });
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
  const nodes = resolveSwarmNodes(reader, args.nodes);
  const backup = resolveBackup(reader, name, args.backup, settings.autolock ?? false);
  if (!isUnitTest()) reader.errors.push(...machineErrors());
  reader.raise();
  return { ...args, nodes, settings, backup, ssh: { ...ssh, privateKey: args.ssh.privateKey } };
}

/**
 * Returns the Docker API's address and credentials as Outputs that resolve once all managers serve the API. The Outputs
 * wait for the URNs of the managers' Commands rather than their results, so that the values stay known in a preview.
 */
function onceApiIsServed(api: DockerApiOutput, apiCommands: readonly pulumi.Resource[]): DockerApiOutput {
  const commandsFinished = pulumi.all(apiCommands.map(({ urn }) => urn));
  const wait = (value: pulumi.Output<string>) => commandsFinished.apply(() => value);
  return {
    host: wait(api.host),
    ca: wait(api.ca),
    certificate: wait(api.certificate),
    key: pulumi.secret(wait(api.key)),
  };
}
