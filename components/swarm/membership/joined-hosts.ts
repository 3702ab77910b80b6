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
