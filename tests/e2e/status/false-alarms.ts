/** Situations in which nothing is wrong. */
import { write } from "../data";
import type { Cases } from "./cases";
import { type Cluster, THREE_NODES } from "./cluster";

/** Grows the cluster from one droplet to three nodes. `status` is clean before, and as soon as the nodes have joined. */
export async function grow(cluster: Cluster): Promise<void> {
  await cluster.becomesClean();
  await cluster.deploy(THREE_NODES);
  await cluster.isClean();
  await write(cluster.world, "shop_db");
}

export const FALSE_ALARMS: Cases = {
  async healthy(cluster) {
    await cluster.isClean();
  },
};
