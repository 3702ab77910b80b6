/** Finds the hosts that were in the swarm before this update, and their logins. */
import { known } from "../../common/run";
import type { SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import type { ManagerLogin } from "./ask-managers";

/** Returns whether a node's present host has joined in an earlier update. */
export async function hasJoined({ last }: SwarmContext, { name, identity }: SwarmNode): Promise<boolean> {
  const { join } = (await last).node(name);
  return join !== undefined && join.identity === (await known(identity));
}

/** Returns the logins of some managers, without those whose droplets Pulumi has skipped. */
export async function loginsOf(context: SwarmContext, nodes: readonly SwarmNode[]): Promise<ManagerLogin[]> {
  const logins = await Promise.all(nodes.map(node => known(context.connectionTo(node))));
  return nodes.flatMap(({ name }, index) => (logins[index] ? { name, login: logins[index] } : []));
}

/**
 * Returns the logins of the managers' hosts that may be in the swarm already.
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

  // While the first manager is being replaced, the control endpoint still leads to its predecessor.
  const control = areMembers[0] ? undefined : (await context.last).controlLogin;
  return control ? [...logins, { name: "the control endpoint", login: control }] : logins;
}
