/** Applies cluster.ts to the last state. The CLI uses that file too, and must not load Pulumi's SDK with read.ts. */
import { clusterIn, formatOf, type LastCluster } from "./cluster";
import { lastStateOf } from "./components";
import { lastState } from "./read";

export const lastFormat = async (): Promise<number> => formatOf(await lastState());

export const lastCluster = async (name: string): Promise<LastCluster> =>
  clusterIn(await lastStateOf("swarm", name), name);
