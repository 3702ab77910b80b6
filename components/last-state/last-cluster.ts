/** Applies cluster.ts to the last state. The CLI uses that file too, and must not load Pulumi's SDK with read.ts. */
import { clusterIn, formatOf, type LastCluster, runningClustersIn } from "./cluster";
import { lastStateOf } from "./components";
import { lastState } from "./read";

export const lastFormat = async (): Promise<number> => formatOf(await lastState());

export const lastRunningClusters = async (): Promise<string[]> => runningClustersIn(await lastState());

export async function firstStoredUrn(urns: readonly string[]): Promise<string | undefined> {
  const state = await lastState();
  return urns.find(urn => state.has(urn));
}

export const lastCluster = async (name: string): Promise<LastCluster> =>
  clusterIn(await lastStateOf("swarm", name), name);
