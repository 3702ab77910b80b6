import type * as digitalocean from "@pulumi/digitalocean";

import type { Network } from "../network/network";
import type { Pools } from "./parts";

/** The DigitalOcean resources of a cluster that a program can use in `dependsOn`, or read properties from. */
export interface ClusterChildren {
  /** The cluster's firewall. */
  readonly firewall: digitalocean.Firewall;
  /** The tag on all droplets of the cluster. */
  readonly tag: digitalocean.Tag;
  /**
   * All droplets, starting with the managers. Take their addresses from the outputs `managers` and `workers`, which wait
   * if DigitalOcean reports an address late.
   */
  readonly droplets: digitalocean.Droplet[];
  /** The droplets by the name of their pool. The managers' pool is `manager`. */
  readonly dropletsByPool: Readonly<Record<string, digitalocean.Droplet[]>>;
}

/**
 * The children of each cluster. They are no field of the cluster, because Pulumi makes an output of every field, even a
 * private one: in the plugin's schema, and in the state of a program that exports the whole cluster.
 */
const childrenByCluster = new WeakMap<object, ClusterChildren>();

/** Remembers a cluster's children for {@link childrenOf}. */
export function registerChildren(cluster: object, { firewall, tag }: Network, pools: Pools): void {
  const droplets = [pools.managers, ...pools.workers].flatMap(pool => pool.droplets);
  const dropletsByPool = Object.fromEntries(
    Object.entries(pools.byName).map(([name, pool]) => [name, [...pool.droplets]]),
  );
  childrenByCluster.set(cluster, { firewall, tag, droplets, dropletsByPool });
}

/** @throws Error if the cluster's constructor has not returned yet, as in a transformation of a child. */
export function childrenOf(cluster: object): ClusterChildren {
  const children = childrenByCluster.get(cluster);
  if (!children)
    throw new Error("a SwarmCluster has its `resources` only after its constructor has returned");
  return children;
}
