import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { map } from "../../common/reader";
import type { NodeOutput, Role } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { relayWarnings, stdoutOf } from "../commands/result";
import { BOUNDS, input, type Inputs, type RosterEntry, type SwarmWide } from "../commands/script";
import { reusableLegacyStdin } from "../legacy";
import { DEFAULT_TIMEOUTS, type SwarmSettings } from "../resolve";
import { engineAddresses } from "./addresses";
import type { Joined, Member } from "./join";
import { warnOfWrongRoles } from "./roles";

/** A group of nodes whose labels and availability are applied together. */
export interface Pool {
  readonly name: string;
  readonly role: Role;
  readonly members: readonly Member[];
}

/** A pool, and the Command that applies the role, labels and availability of its nodes. */
export interface SettledPool extends Pool {
  readonly reconciled: remote.Command;
}

/**
 * Promotes the further managers, and gives all nodes their labels and availability. Returns the pools, starting with the
 * managers.
 */
export function assignRoles(
  context: SwarmContext,
  clusterId: pulumi.Output<string>,
  { members, first }: Joined,
): SettledPool[] {
  const pools = poolsOf(members).map(pool => ({
    ...pool,
    reconciled: reconcilePool(context, pool, clusterId, first.joined),
  }));

  warnOfWrongRoles(context, pools);
  return pools;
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

/**
 * Applies the role, labels and availability of a pool's nodes, in one SSH session on the first manager. For the manager
 * pool, also applies the swarm-wide settings.
 */
function reconcilePool(
  context: SwarmContext,
  { name, role, members }: Pool,
  clusterId: pulumi.Output<string>,
  firstManagerJoined: pulumi.Resource,
): remote.Command {
  const { settings } = context;
  const swarmSettings =
    role === "manager" ? map(settings.externalCas, urls => swarmWideParameters(settings, urls)) : {};
  const roster = members.map(member => {
    const { name, labels, availability, formerName } = member.node;
    const address = role === "manager" ? advertisedAddress(context, member) : undefined;
    return pulumi.output({ name, labels, availability, id: member.id, former_name: formerName, address });
  });

  const parameters = pulumi.all([clusterId, pulumi.all(roster), swarmSettings]).apply(
    ([CLUSTER, entries, swarmSettings]) =>
      ({
        CLUSTER,
        ROLE: role,
        READY_SECONDS: BOUNDS.WAIT_SECONDS,
        LISTEN_PORT: settings.ports.listen,
        DATA_PATH_PORT: usesAdvertisedDataPath(settings) ? settings.ports.dataPath : 0,
        RECONCILE: settings.reconcile,
        ...swarmSettings,
        ...drainTimeout(settings, entries),
        ROSTER: rosterOf(entries),
      }) satisfies Inputs["reconcile-pool"],
  );

  const stdin = parameters.apply(async values => {
    const last = await context.last;
    return (
      reusableLegacyStdin(last.sentTo(name), last.savedSettings(`${name}-pool`), values) ?? input(values)
    );
  });

  const command = context.apply(
    {
      name: `${name}-reconcile`,
      script: "reconcile-pool",
      about: name,
      on: context.firstManager,
      stdin,
      seconds: BOUNDS.LOCK_SECONDS + 420 + 2 * settings.timeouts.drain + 60 * members.length,
    },
    { dependsOn: [firstManagerJoined] },
  );

  relayWarnings(
    command,
    context.last.then(last => last.sentTo(name)),
    command.stdin,
  );
  return command;
}

/** Leaves the timeout out where the script's default serves, because each new input runs the script again. */
function drainTimeout({ timeouts: { drain } }: SwarmSettings, entries: readonly RosterEntry[]) {
  const hasDrain = entries.some(({ availability }) => availability === "drain");
  return hasDrain && drain !== DEFAULT_TIMEOUTS.drain ? { DRAIN_SECONDS: drain } : {};
}

/**
 * Returns the IP address that a node's engine advertises, which a later edit of the program does not change.
 * LEGACY: up to version 0.12.0, join.sh has not reported that address. A droplet's address needs no check then, because
 * DigitalOcean has given it.
 */
function advertisedAddress(
  { args, settings }: SwarmContext,
  { node, joined }: Member,
): pulumi.Output<string | undefined> {
  return pulumi.all([stdoutOf(joined), node.host]).apply(([stdout, host]) => {
    const configured = engineAddresses(host, settings).advertise.replace(/:\d+$/, "");
    return /^advertises: ([^\s-]+)$/m.exec(stdout)?.[1] ?? (args.cluster ? undefined : configured);
  });
}

/**
 * Returns a node's entry for the `managers` or `workers` output. The entry resolves once the `reconciled` Command has
 * applied the node's role, labels and availability. The entry waits for that Command's URN rather than its result: the URN
 * is known in a preview, so the preview can still show the node's unchanged properties.
 */
export function nodeOutput({ node, id }: Member, reconciled: remote.Command): pulumi.Output<NodeOutput> {
  return reconciled.urn.apply(() =>
    pulumi.all([id, node.host, node.hostKey]).apply(([nodeId, facts, hostKey]) => ({
      ...facts,
      name: node.name,
      role: node.role,
      pool: node.pool,
      nodeId,
      ...(hostKey === undefined ? {} : { sshHostKey: hostKey.trim() }),
    })),
  );
}

/** Returns whether nodes use their advertised address for the traffic between containers, too. */
function usesAdvertisedDataPath({ advertise, dataPath = advertise }: SwarmSettings): boolean {
  return dataPath === advertise;
}

/**
 * Returns the swarm-wide settings that can be changed on a running swarm, in the format that `reconcile-pool.py` expects.
 */
function swarmWideParameters(settings: SwarmSettings, externalCas: readonly string[]): SwarmWide {
  return {
    ...(settings.generation > 0 ? { GENERATION: settings.generation } : {}),
    CERT_HOURS: 24 * (settings.certificateDays ?? 0),
    AUTOLOCK: settings.autolock === undefined ? "" : settings.autolock ? "true" : "false",
    EXTERNAL_CAS: externalCas.join(" "),
    ...(settings.allowMissingReplicas ? { ALLOW_MISSING_REPLICAS: "true" } : {}),
  };
}

/**
 * Returns a pool's nodes with their keys and labels in a fixed order, so that reordering labels in the program does not
 * rerun the Command.
 */
export function rosterOf(entries: readonly RosterEntry[]): readonly RosterEntry[] {
  return entries.map(({ id, name, availability, labels, former_name, address }) => {
    const sorted = Object.entries(labels).sort(([key], [other]) => (key < other ? -1 : 1));
    return {
      id,
      name,
      availability,
      labels: Object.fromEntries(sorted),
      ...(former_name ? { former_name } : {}),
      ...(address ? { address } : {}),
    };
  });
}
