/** Finds the hosts that were in the swarm before this update, and their logins. */
import { known } from "../../common/run";
import { loginAddress, type SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import type { ManagerLogin } from "./ask-managers";

/** Returns whether a node's present host has joined in an earlier update. */
export async function hasJoined({ last }: SwarmContext, { name, identity }: SwarmNode): Promise<boolean> {
  const { join } = (await last).node(name);
  return join !== undefined && join.identity === (await known(identity));
}

/** Returns the managers whose present hosts have joined in an earlier update. */
export async function joinedManagers(context: SwarmContext): Promise<SwarmNode[]> {
  const haveJoined = await Promise.all(context.managers.map(node => hasJoined(context, node)));
  return context.managers.filter((_, position) => haveJoined[position]);
}

/**
 * Returns whether a node's host may be taken out of whatever swarm it is in, because this Pulumi stack has joined or has
 * created that host. An own host's `identity` may be only its name, so a changed address counts as another host.
 */
export async function isFormerMember(context: SwarmContext, node: SwarmNode): Promise<boolean> {
  if (context.args.cluster) return true;

  const host = await known(node.host);
  const { join } = (await context.last).node(node.name);
  return (await hasJoined(context, node)) && host !== undefined && join?.host === loginAddress(host);
}

/** Returns the logins of some managers, without those whose droplets Pulumi has skipped. */
export async function loginsOf(context: SwarmContext, nodes: readonly SwarmNode[]): Promise<ManagerLogin[]> {
  const logins = await Promise.all(nodes.map(node => known(context.connectionTo(node))));
  return nodes.flatMap(({ name }, index) => (logins[index] ? { name, login: logins[index] } : []));
}

/**
 * Returns the logins of all hosts that may be managers already, including those that the program no longer has.
 * @param hostname - The host that has initialised the swarm.
 */
export async function hostsToAsk(context: SwarmContext, hostname: string): Promise<ManagerLogin[]> {
  const isMember = async (node: SwarmNode) =>
    (await hasJoined(context, node)) || (await known(node.host))?.hostname === hostname;
  const areMembers = await Promise.all(context.managers.map(isMember));
  const logins = await loginsOf(
    context,
    context.managers.filter((_, index) => areMembers[index]),
  );

  const departing = await departingManagers(context);
  // The state lacks the address of a first manager that `--replace` has replaced, but the control endpoint leads there.
  const control = areMembers[0] || departing.length > 0 ? undefined : (await context.last).controlLogin;
  return [...logins, ...departing, ...(control ? [{ name: "the control endpoint", login: control }] : [])];
}

/** Returns the managers in the state whose hosts the program no longer has. After a revert, such a host may be the leader. */
async function departingManagers(context: SwarmContext): Promise<ManagerLogin[]> {
  const [last, existingCluster] = await Promise.all([context.last, context.args.cluster?.found]);
  const staying = await Promise.all(context.managers.map(({ identity }) => known(identity)));

  const logins = last.leaves.map(async ({ name, identity }) => {
    const { join } = last.node(name);
    const isDeparting = !staying.includes(identity) && !existingCluster?.isGone(identity);
    if (!isDeparting || !join?.isManager || join.identity !== identity || !join.host) return [];

    const login = await known(context.connectionAt(join.host, join.hostKey));
    return login ? { name, login } : [];
  });
  return (await Promise.all(logins)).flat();
}
