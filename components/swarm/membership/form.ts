/** Forms the swarm: initialises it, joins the hosts, and gives the nodes their roles. */
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { HostFacts, Role } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import type { DockerApi } from "../docker-api/docker-api";
import { joinsAgainFor } from "../released-states";
import type { SoftwareChange } from "../updates/software";
import { bootstrap } from "./bootstrap";
import { leadToFirstManager } from "./control-endpoint";
import { joinTokens } from "./credentials";
import { permitDeletion, recordData } from "./data";
import { admission, join, type Member } from "./join";
import { knownMembers } from "./known-members";
import { leave } from "./leave";
import { type Pool, reconcilePool } from "./reconcile-pool";

/** A swarm whose hosts have joined. */
export interface Joined {
  readonly clusterId: pulumi.Output<string>;
  /** Secret. */
  readonly tokens: Readonly<Record<Role, pulumi.Output<string>>>;
  readonly first: Member;
  /** The host of the first manager, known when it is in the swarm. */
  readonly firstHost: pulumi.Output<HostFacts>;
  /** Known when it leads to the first manager. */
  readonly controlAddress: pulumi.Output<string>;
  readonly members: readonly Member[];
}

/** A swarm whose nodes are as they were asked for. */
export interface Settled {
  /** The pools, the managers' first, each with the Command that reconciles it. */
  readonly pools: readonly (Pool & { readonly reconciled: remote.Command })[];
  /** The Command after which the swarm knows where data is. */
  readonly recorded: remote.Command;
}

/** Initialises the swarm on the first manager, and joins all hosts. */
export function joinAll(context: SwarmContext, api: DockerApi, software?: SoftwareChange): Joined {
  const { firstManager: node, settings, args } = context;
  const initialised = bootstrap(context, software);
  const { bootstrapped } = initialised;
  const { clusterId } = bootstrapped;
  const tokens = joinTokens(context, initialised);
  const known = knownMembers(context, clusterId);
  const asked = joinsAgainFor(settings, bootstrapped);
  // The bootstrap makes the first manager a member. If it is replaced, the new one joins like any other node. It cannot ask
  // at the control endpoint what the managers know about it, because that address is about to lead to itself.
  const first = join(context, node, {
    admission: admission(context, bootstrapped, tokens.manager),
    known: () => pulumi.output({ KNOWN: "manager" }),
    asked,
    server: api.filesOf(node),
  });
  // On the host that initialised the swarm, the join finds that it is a member already, so nothing waits for it.
  const firstHost = node.host.apply(facts =>
    bootstrapped.apply(({ hostname }) =>
      facts.hostname === hostname ? pulumi.output(facts) : first.id.apply(() => facts),
    ),
  );
  const controlAddress = leadToFirstManager(context, firstHost);
  const asWorker = admission(context, bootstrapped, tokens.worker);
  const members = args.nodes.map(one =>
    one === node
      ? first
      : join(context, one, { admission: asWorker, known, asked, server: api.filesOf(one) }),
  );
  return { clusterId, tokens, first, firstHost, controlAddress, members };
}

/** Reconciles each pool, records where data is, and creates the Commands by which nodes leave. */
export function settle(
  context: SwarmContext,
  { clusterId, first, controlAddress, members }: Joined,
): Settled {
  const pools = poolsOf(members).map(pool => ({
    ...pool,
    reconciled: reconcilePool(context, pool, clusterId, first.joined),
  }));
  // Nodes leave at the control endpoint, so it must lead to the manager that is told. None leaves a new cluster.
  const leadsThere = context.isNew
    .apply(isNew => (isNew ? pulumi.output("") : controlAddress))
    .apply(() => [first.joined]);
  const permitted = permitDeletion(context, clusterId, leadsThere);
  context.args.cluster?.onPermitted(permitted);
  const recorded = recordData(context, members, clusterId, [
    ...pools.map(pool => pool.reconciled),
    permitted,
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
    const found = pools.get(key) ?? { name: pool, role, members: [] };
    found.members.push(member);
    pools.set(key, found);
  }
  return [...pools.values()].sort(
    (one, other) => Number(other.role === "manager") - Number(one.role === "manager"),
  );
}
