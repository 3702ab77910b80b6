/** Prepares the arguments and the smaller resources for the steps in ../swarm-cluster.ts. */
import * as pulumi from "@pulumi/pulumi";

import { warnOfAddress } from "../guards/console-changes";
import { dropletsReplacedFirst } from "../guards/kept-droplets";
import { requireRunning } from "../guards/lost-droplets";
import { refuseUncheckedDataLoss } from "../guards/lost-volumes";
import { stacksOn } from "../last-state/stacks";
import { lastSwarm } from "../last-state/swarm";
import { openPorts } from "../network/firewall";
import type { Network } from "../network/network";
import { httpRanges } from "../network/ports";
import { UserTags } from "../network/tags";
import type { LoginKey } from "../nodes/login-key";
import type { SwarmNode } from "../nodes/node";
import type { NodePool, NodePoolArgs } from "../nodes/node-pool";
import { hasPersistentDockerVolumes } from "../nodes/volumes";
import type { SwarmInternals } from "../swarm/resolved";
import type { Swarm } from "../swarm/swarm";
import type { ClusterGates } from "./gates";
import type { ClusterSettings } from "./resolve";

/** The cluster's name, settings and resource options, which are passed to each step. */
export interface ClusterContext {
  readonly name: string;
  readonly settings: ClusterSettings;
  readonly gates: ClusterGates;
  /** The options that make a resource a child of the cluster. */
  readonly child: { readonly parent: pulumi.Resource };
}

/** The node pools of a cluster. */
export interface Pools {
  readonly managers: NodePool;
  readonly workers: readonly NodePool[];
  /** All pools, including those without nodes. */
  readonly byName: Readonly<Record<string, NodePool>>;
  readonly firstManager: SwarmNode;
}

/** Creates the tags in the `tags` arguments of the cluster and of its pools. */
export function createUserTags({ name, settings, child }: ClusterContext): UserTags {
  const { args } = settings;
  const lists = [args, args.managers, ...Object.values(args.workers ?? {})].map(({ tags }) => tags);
  return new UserTags(name, lists, child);
}

/** Returns the tags of every droplet. The Output fails if creating or replacing droplets could lose data unchecked. */
export function clusterTags({ settings, gates }: ClusterContext, network: Network): pulumi.Output<string[]> {
  return pulumi.all([network.tag.name, settings.tags]).apply(async ([clusterTag, userTags]) => {
    refuseUncheckedDataLoss(settings, await gates.found, clusterTag);
    return [clusterTag, ...userTags];
  });
}

/** Returns the arguments that all pools have in common, apart from the firewall. */
export function sharedPoolArgs(
  { name, settings, gates }: ClusterContext,
  network: Network,
  key: LoginKey,
): Omit<NodePoolArgs, "nodes" | "defaultImage" | "software" | "tags" | "firewall"> {
  return {
    cluster: name,
    region: settings.region,
    vpcId: network.vpcId,
    sshKeys: pulumi
      .all([key.fingerprint, settings.args.ssh?.additionalKeys ?? []])
      .apply(([fingerprint, additionalKeys]) => [fingerprint, ...additionalKeys.map(String)]),
    ports: settings.swarm.ports,
    user: settings.ssh.user,
    bootSeconds: settings.swarm.timeouts.boot,
    addressSeconds: settings.swarm.timeouts.ssh,
    found: gates.found,
    last: gates.last,
    missing: gates.preflight.then(({ missing }) => missing),
    deletionPermitted: gates.deleteDataSaved,
  };
}

/** Returns the nodes of all pools, starting with the first manager. */
export function swarmNodes(
  { name, settings, gates }: ClusterContext,
  { managers, workers, firstManager }: Pools,
): SwarmNode[] {
  const facts = Promise.all([gates.found, lastSwarm(name)]);
  return [managers, ...workers]
    .flatMap(({ nodes }) => nodes)
    .map(node => requireRunning(node, node === firstManager ? settings.swarm.generation : 0, facts));
}

/** Returns what a cluster passes to its `Swarm` besides the public arguments of `Swarm`. */
export function swarmInternals(
  { settings, gates, child }: ClusterContext,
  network: Network,
  { workers }: Pools,
): SwarmInternals {
  return {
    settings: settings.swarm,
    rollout: settings.rollout,
    backup: settings.backup,
    snapshots: settings.snapshots && {
      ...settings.snapshots,
      volumes: workers.flatMap(({ volumes }) => volumes),
    },
    volumeBackups: settings.volumeBackups,
    alertUrl: settings.alertUrl,
    imageCleanup: settings.imageCleanup,
    logDays: settings.logDays,
    cluster: {
      found: gates.found,
      isNew: network.isNew,
      sshFrom: settings.network.firewall.sshFrom,
      httpPorts: openPorts(settings.network.firewall).apply(httpRanges),
      stacks: () => stacksOn(child.parent),
      isProtected: settings.args.deletionProtection ?? false,
      replacedFirst: gates.found.then(found => dropletsReplacedFirst(settings.nodes, found)),
      unmatched: gates.preflight.then(({ unmatched }) => unmatched),
      withPersistentVolumes: settings.nodes.filter(hasPersistentDockerVolumes).map(node => node.name),
      onPermitted: hasRun => gates.watchDeleteData(hasRun),
      onAssigned: assignment => void warnOfAddress(assignment, gates.last),
    },
  };
}

/** Assigns the workers' reserved IPs to their droplets, once all nodes have joined the swarm. */
export function assignWorkerAddresses({ gates }: ClusterContext, { workers }: Pools, swarm: Swarm): void {
  for (const address of workers.flatMap(({ addresses }) => addresses))
    void warnOfAddress(address.assign(swarm.settled), gates.last);
}
