import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { readArguments } from "../common/arguments";
import { Reader } from "../common/reader";
import type { HostFacts, NodeOutput } from "../nodes/node";
import { deadAgent } from "../ssh/agent";
import { resolveSsh } from "../ssh/resolve";
import { admission } from "./admission";
import type { SwarmArgs } from "./args";
import { backUp } from "./backup/backup";
import { resolveBackup } from "./backup/resolve";
import { bootstrap } from "./bootstrap";
import { type ResolvedSwarmArgs, SwarmContext } from "./context";
import { leadToFirstManager } from "./control-endpoint";
import { joinTokens, unlockKey } from "./credentials";
import { permitDeletion, recordData } from "./data";
import { DockerApi, type DockerApiOutput } from "./docker-api/docker-api";
import { changeImageCleanup } from "./image-cleanup";
import { join, type Member } from "./join";
import { knownMembers } from "./known-members";
import { leave } from "./leave";
import { nodeOutput, type Pool, reconcilePool } from "./reconcile-pool";
import { joinsAgainFor, retireRotations } from "./released-states";
import { resolveSwarm, resolveSwarmNodes } from "./resolve";
import { rollOut } from "./rollout";
import { SWARM } from "./table";

/**
 * Turns hosts that answer SSH into a Docker Swarm, wherever they come from.
 *
 * @example
 * new Swarm("rack", {
 *   nodes: [
 *     {
 *       ...{ name: "rack-0", role: "manager", pool: "manager", labels: {}, availability: "active" },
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
  /** The swarm's own ID. */
  public readonly clusterId: pulumi.Output<string>;
  /** Lets workers join. Secret. */
  public readonly workerToken: pulumi.Output<string>;
  /** Lets managers join. Secret. */
  public readonly managerToken: pulumi.Output<string>;
  /** Unlocks a manager after its engine was restarted. Secret. Only with `autolock`. */
  public readonly unlockKey?: pulumi.Output<string>;
  /** Address and credentials for the Docker API over TLS. Only with `dockerApi`. */
  public readonly dockerApi?: DockerApiOutput;
  /** The managers, when all of them have their role, labels and availability. */
  public readonly managers: pulumi.Output<NodeOutput[]>;
  /** The workers, when all of them have their labels and availability. */
  public readonly workers: pulumi.Output<NodeOutput[]>;
  /**
   * One Command for each pool, the managers' first. Once it is done, the pool's nodes have their role, labels and availability.
   */
  public readonly settled: readonly pulumi.Resource[];
  /** The Command after which the swarm knows where data is. It follows those of `settled`. Deploy services after it. */
  public readonly recorded: pulumi.Resource;
  /** Creates Commands that run on the swarm's hosts. */
  public readonly context: SwarmContext;
  /** The host of the first manager, known when it is in the swarm. From then on it may have the control address. */
  public readonly firstManager: pulumi.Output<HostFacts>;
  /** Address that always leads to a manager. A reserved IP is known when it leads to the first manager. */
  public readonly controlAddress: pulumi.Output<string>;

  /**
   * @param name - The names of all resources begin with it.
   * @throws InvalidArgsError that lists every fault, before any resource is made.
   */
  public constructor(
    name: string,
    args: SwarmArgs | ResolvedSwarmArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const resolved = "settings" in args ? args : resolveArgs(name, args);
    super("digitalocean-swarm:index:Swarm", name, {}, opts);
    const context = new SwarmContext(name, resolved, this);
    this.context = context;
    const { firstManager: first, managers, settings } = context;
    const { isNew = pulumi.output(false) } = resolved;
    const api = new DockerApi(
      `${name}-docker-api`,
      { context, managers, renewal: resolved.dockerApi?.renewal },
      { parent: this },
    );

    const initialised = bootstrap(context);
    const { bootstrapped } = initialised;
    this.clusterId = bootstrapped.clusterId;
    const tokens = joinTokens(context, initialised);
    retireRotations(context, this);
    this.workerToken = tokens.worker;
    this.managerToken = tokens.manager;

    const known = knownMembers(context, this.clusterId);
    const asked = joinsAgainFor(settings, bootstrapped);
    // The bootstrap makes the first manager a member. If it is replaced, the new one joins like any other node. It cannot ask
    // at the control address what the managers know about it, because that address is about to lead to itself.
    const firstMember = join(context, first, {
      admission: admission(context, bootstrapped, this.managerToken),
      known: () => pulumi.output({ KNOWN: "manager" }),
      asked,
      server: api.filesOf(first),
    });
    // On the host that initialised the swarm, the join finds that it is a member already, so nothing waits for it.
    this.firstManager = first.host.apply(facts =>
      bootstrapped.apply(({ hostname }) =>
        facts.hostname === hostname ? pulumi.output(facts) : firstMember.id.apply(() => facts),
      ),
    );
    this.controlAddress = resolved.reservedIp
      ? leadToFirstManager(
          `${name}-control`,
          resolved.reservedIp,
          { host: first.host, member: this.firstManager },
          isNew,
          { parent: this },
        )
      : pulumi.output(resolved.controlAddress);

    const asWorker = admission(context, bootstrapped, this.workerToken);
    const members = resolved.nodes.map(node =>
      node === first
        ? firstMember
        : join(context, node, { admission: asWorker, known, asked, server: api.filesOf(node) }),
    );
    const outputs = { manager: [] as pulumi.Output<NodeOutput>[], worker: [] as pulumi.Output<NodeOutput>[] };
    const allReconciled: remote.Command[] = [];
    const pools = poolsOf(members);
    for (const pool of pools) {
      const reconciled = reconcilePool(context, pool, this.clusterId, firstMember.joined);
      allReconciled.push(reconciled);
      for (const member of pool.members) outputs[pool.role].push(nodeOutput(member, reconciled));
    }
    // Nodes leave at the control address, so it must lead to the manager that is told. None leaves a new cluster.
    const leadsThere = isNew
      .apply(is => (is ? pulumi.output("") : this.controlAddress))
      .apply(() => [firstMember.joined]);
    const permitted = permitDeletion(context, this.clusterId, leadsThere);
    resolved.data?.onPermitted(permitted);
    const recorded = recordData(context, members, this.clusterId, [...allReconciled, permitted]);
    for (const member of members) leave(context, member, this.clusterId, recorded);
    this.managers = pulumi.output(outputs.manager);
    this.workers = pulumi.output(outputs.worker);
    const [managersReconciled] = allReconciled;
    if (settings.autolock && managersReconciled)
      this.unlockKey = unlockKey(context, this.clusterId, managersReconciled);
    // No engine is restarted while nodes are being joined and reconciled.
    this.settled = allReconciled;
    this.recorded = recorded;
    const { backup, snapshots, dockerApi } = resolved;
    const change = context.note("managers", [
      dockerApi?.renewal ?? "off",
      ...(backup ? [backup.schedule, backup.recipient, backup.storage] : ["off"]),
      ...(snapshots ? [snapshots.schedule, snapshots.keep, snapshots.token, snapshots.apiEndpoint] : []),
    ]);
    const served = api.reconcile(change, [...allReconciled, recorded], this.unlockKey);
    const cleanups = changeImageCleanup(context, members);
    backUp(context, this.clusterId, change, allReconciled);
    if (context.software)
      rollOut(context, {
        pools,
        change: context.software,
        parallel: resolved.rollout?.parallel,
        clusterId: this.clusterId,
        isNew,
        after: cleanups.apply(made => [...served, ...made, recorded]),
        unlockKey: this.unlockKey,
      });
    if (api.output) this.dockerApi = whenServed(api.output, served);
    this.registerOutputs({ clusterId: this.clusterId, managers: this.managers, workers: this.workers });
  }
}

function resolveArgs(name: string, given: SwarmArgs): ResolvedSwarmArgs {
  const reader = new Reader(`Swarm "${name}"`);
  const args = readArguments(reader, given, SWARM);
  const ssh = resolveSsh(reader, args.ssh);
  const settings = resolveSwarm(reader, args.options, args.timeouts, ssh.port);
  const nodes = resolveSwarmNodes(reader, args.nodes);
  const backup = resolveBackup(reader, name, args.backup, settings.autolock ?? false);
  reader.faults.push(...deadAgent());
  reader.raise();
  return { ...args, nodes, settings, backup, ssh: { ...ssh, privateKey: args.ssh.privateKey } };
}

/**
 * Returns address and credentials for the Docker API, known when all managers serve it. They wait for the URNs of the managers'
 * Commands, which a preview knows.
 */
function whenServed(api: DockerApiOutput, served: readonly pulumi.Resource[]): DockerApiOutput {
  const isServed = pulumi.all(served.map(({ urn }) => urn));
  const wait = (value: pulumi.Output<string>) => isServed.apply(() => value);
  return {
    host: wait(api.host),
    ca: wait(api.ca),
    certificate: wait(api.certificate),
    key: pulumi.secret(wait(api.key)),
  };
}

/** Groups the members into pools: the managers first, then each pool of workers. */
function poolsOf(members: readonly Member[]): Pool[] {
  const pools = new Map<string, Pool & { readonly members: Member[] }>();
  for (const member of members) {
    const { role, pool } = member.node;
    const key = role === "manager" ? role : `worker ${pool}`;
    const found = pools.get(key) ?? { name: pool, role, members: [] };
    found.members.push(member);
    pools.set(key, found);
  }
  return [...pools.values()].sort(
    (one, other) => Number(other.role === "manager") - Number(one.role === "manager"),
  );
}
