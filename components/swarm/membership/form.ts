/** Forms the swarm: initialises it, joins the hosts, and gives the nodes their roles. */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { known } from "../../common/run";
import type { HostFacts, Role } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import type { DockerApi } from "../docker-api/docker-api";
import { rejoinTriggers } from "../released-states";
import type { SoftwareChange } from "../updates/software";
import { type Bootstrap, bootstrap } from "./bootstrap";
import { assignToFirstManager } from "./control-endpoint";
import { joinTokens } from "./credentials";
import { permitDeletion, saveDataLabels } from "./data";
import { admission, join, type Member } from "./join";
import { knownMembers } from "./known-members";
import { leave } from "./leave";
import { type Pool, reconcilePool } from "./reconcile-pool";
import { warnOfWrongRoles } from "./roles";

/** A swarm whose hosts have all joined. */
export interface Joined {
  readonly clusterId: pulumi.Output<string>;
  /** The join token for each role. Secret. */
  readonly tokens: Readonly<Record<Role, pulumi.Output<string>>>;
  readonly first: Member;
  /** The first manager's host. Resolves once that host has joined the swarm. */
  readonly firstHost: pulumi.Output<HostFacts>;
  /** The control endpoint. Resolves once it points to the first manager. */
  readonly controlAddress: pulumi.Output<string>;
  readonly members: readonly Member[];
}

/** A swarm whose nodes have their requested roles, labels and availability. */
export interface Settled {
  /** The pools, starting with the managers. Each has the Command that applies its nodes' roles, labels and availability. */
  readonly pools: readonly (Pool & { readonly reconciled: remote.Command })[];
  /** The Command that records in the swarm which nodes have data. */
  readonly recorded: remote.Command;
}

/** Initialises the swarm on the first manager, and joins all hosts. */
export function joinAll(context: SwarmContext, api: DockerApi, software?: SoftwareChange): Joined {
  const { firstManager, settings, args } = context;
  const initialised = bootstrap(context, software);
  const { bootstrapped } = initialised;
  const { clusterId } = bootstrapped;
  const tokens = joinTokens(context, initialised);
  const triggers = rejoinTriggers(settings, bootstrapped);

  // Before other hosts join, the managers may be queried for an existing swarm node of that host. Skip the query for the
  // first manager. Either it initialised the swarm and is a member already, or it is a replacement host.
  const first = join(context, firstManager, {
    admission: admission(context, bootstrapped, tokens.manager),
    membershipOf: () => ({ KNOWN: "manager" }),
    triggers,
    server: api.filesOf(firstManager),
  });

  const firstHost = hostOnceJoined(first, bootstrapped);
  const controlAddress = assignToFirstManager(context, firstHost);
  const membershipOf = knownMembers(context, clusterId, first.joined);

  // All other hosts join with the workers' token. Managers are promoted afterwards.
  const workerAdmission = admission(context, bootstrapped, tokens.worker);

  const members = args.nodes.map(node =>
    node === firstManager
      ? first
      : join(context, node, {
          admission: workerAdmission,
          membershipOf,
          triggers,
          server: api.filesOf(node),
        }),
  );

  return { clusterId, tokens, first, firstHost, controlAddress, members };
}

/**
 * Returns the first manager's name and addresses once its host is in the swarm. The host that initialised the swarm
 * is a member at once. A replacement host waits for its node ID, which resolves when the host has joined.
 *
 * @param bootstrapped - The report of the swarm's initialisation, which names the host that ran it.
 */
function hostOnceJoined(
  { node, id }: Member,
  bootstrapped: pulumi.Output<Bootstrap>,
): pulumi.Output<HostFacts> {
  // A preview does not know the report if this host is about to initialise the swarm.
  const mustJoin = Promise.all([known(bootstrapped), known(node.host)]).then(
    ([report, host]) => report !== undefined && report.hostname !== host?.hostname,
  );
  const joined = pulumi.output(mustJoin).apply(waits => pulumi.output(waits ? id : ""));
  return pulumi.all([node.host, bootstrapped, joined]).apply(([host]) => host);
}

/**
 * Applies each pool's roles and labels, labels the nodes that have data, and creates the Commands that
 * remove nodes from the swarm.
 */
export function reconcileNodes(
  context: SwarmContext,
  { clusterId, first, controlAddress, members }: Joined,
): Settled {
  const pools = poolsOf(members).map(pool => ({
    ...pool,
    reconciled: reconcilePool(context, pool, clusterId, first.joined),
  }));

  warnOfWrongRoles(context, pools);
  // Wait until the control endpoint points to the first manager, because `deleteData` is written and nodes are removed
  // through that endpoint. A new cluster skips this wait, because it removes no nodes.
  const afterAssignment = context.isNew
    .apply(isNew => (isNew ? pulumi.output("") : controlAddress))
    .apply(() => first.joined);
  const deleteDataCommand = permitDeletion(context, clusterId, [first.joined, afterAssignment]);
  context.args.cluster?.onPermitted(deleteDataCommand);

  const recorded = saveDataLabels(context, members, clusterId, [
    ...pools.map(pool => pool.reconciled),
    deleteDataCommand,
  ]);

  for (const member of members) leave(context, member, clusterId, recorded);
  return { pools, recorded };
}

/** Groups the members into pools: the managers first, then each pool of workers. */
function poolsOf(members: readonly Member[]): Pool[] {
  const pools = new Map<string, Pool & { readonly members: Member[] }>();
  for (const member of members) {
    const { role, pool } = member.node;
    const key = role === "manager" ? role : `worker ${pool}`;
    const group = pools.get(key) ?? { name: pool, role, members: [] };
    group.members.push(member);
    pools.set(key, group);
  }

  return [...pools.values()].sort(
    (pool, other) => Number(other.role === "manager") - Number(pool.role === "manager"),
  );
}
