/** Recognizes that a stack's cluster is being recovered or restored, which takes several updates. */
import { known } from "../../common/run";
import { type SavedRecovery, stacksBeingRestored, stacksOn } from "../../last-state/stacks";
import type { StackContext } from "./context";
import { baselineOf } from "./preview/snapshot";
import { proxyStacks } from "./program-ingress";

/** Returns whether the stack has run in an earlier swarm, and has not yet run in the present swarm. */
export async function isRecovered({ history, cluster, clusterId }: StackContext): Promise<boolean> {
  const last = await history;
  if (Object.keys(baselineOf(last)?.before.services ?? {}).length === 0) return false;

  const { recovery, clusterId: lastId } = last.savedMounts ?? {};
  if (recovery?.isUnderWay && !last.hasSucceeded) return true;
  if (cluster) return cluster.generation > (recovery?.generation ?? 0);
  // A preview does not know the ID of a swarm that is about to be formed.
  return lastId !== undefined && (await known(clusterId)) !== lastId;
}

/** Returns whether no stack but the proxy has ever been deployed on the cluster. */
export async function hasNoApplication(cluster: object): Promise<boolean> {
  return (await stacksOn(cluster)).deployed.every(name => proxyStacks().has(name));
}

/**
 * Returns the names of the stacks that a restore of the cluster covers. `takeOver` may stay in the configuration for
 * years, so it does not cover a stack that is added after the first application is back.
 */
export async function restoredStacks({ cluster }: StackContext): Promise<string[]> {
  if (!cluster?.backups.areRestored) return [];
  return (await hasNoApplication(cluster.resource))
    ? (await stacksOn(cluster.resource)).declared
    : stacksBeingRestored();
}

/** Returns what a deployment saves, so that later updates still recognize the recovery or the restore. */
export async function recoveryRecord(context: StackContext): Promise<SavedRecovery> {
  return {
    generation: context.cluster?.generation,
    isUnderWay: await isRecovered(context),
    restoredStacks: await restoredStacks(context),
  };
}
