/** Extracts what `deletionProtection` needs from the Pulumi state saved by the last update. */
import type * as pulumi from "@pulumi/pulumi";

import { lastStateOf, lastStateOfResource } from "./components";
import { undeclaredStacks } from "./stacks";
import type { LastState } from "./state";

/** Returns the names of the `DeletionProtection` resources that are still turned on, as a component sees them. */
export async function protectedMarkers(component: pulumi.Resource): Promise<string[]> {
  return markersIn(await lastStateOfResource(component));
}

export function markersIn(state: LastState): string[] {
  const markers = state.all<{ isOn: boolean }>("DeletionProtection");
  return markers.filter(({ outputs }) => outputs.isOn !== false).map(({ name }) => name);
}

/**
 * Returns the names of a cluster's stacks whose removal would delete volumes without checking `deletionProtection`.
 * Only stacks that the program has not declared so far are considered.
 */
export async function unguardedRemovals(cluster: string): Promise<string[]> {
  const state = await lastStateOf("swarm", cluster);
  const markers = markersIn(state);
  const clusterHostKey = state.byName<{ sshHostKey: string }>("SwarmCluster").get(cluster)?.sshHostKey;
  // The SSH host key identifies the cluster. If either key is unknown, assume that the stack is on this cluster.
  const isOnCluster = (key: unknown) =>
    typeof key !== "string" || typeof clusterHostKey !== "string" || key.trim() === clusterHostKey.trim();

  return (
    undeclaredStacks(state)
      .filter(stack => stack.removesVolumes && !stack.obeysProtection && isOnCluster(stack.hostKey))
      // Skip the stacks whose `DeletionProtection` resource is still turned on.
      .filter(({ namePrefix }) => !markers.includes(`${namePrefix}-stack-deletionProtection`))
      .map(({ name }) => name)
  );
}
