/** The steps that create the parts of a `SwarmCluster`, in the order in which its constructor calls them. */
import * as pulumi from "@pulumi/pulumi";

import { ifCreated } from "../common/skipped";
import { warnOfAddress, warnOfDeletedFirewall } from "../guards/console-changes";
import { requireRunning } from "../guards/lost-managers";
import { refuseUncheckedDataLoss, releaseVolumes } from "../guards/lost-volumes";
import { stacksOn } from "../last-state/stacks";
import { lastSwarm } from "../last-state/swarm";
import { openPorts } from "../network/firewall";
import { Network } from "../network/network";
import { httpRanges } from "../network/ports";
import { UserTags } from "../network/tags";
import type { SwarmNode } from "../nodes/node";
import { NodePool } from "../nodes/node-pool";
import { assignToProject } from "../nodes/project";
import { hasPersistentDockerVolumes } from "../nodes/volumes";
import type { LoginKey } from "../ssh/login-key";
import { Swarm } from "../swarm/swarm";
import type { ClusterGates } from "./gates";
import type { ClusterSettings } from "./resolve";

/** The cluster's name, settings and resource options, which are passed to each function in this file. */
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
  readonly firstManager: SwarmNode;
}

/** Creates the tags in the `tags` arguments of the cluster and of its pools. */
export function createUserTags({ name, settings, child }: ClusterContext): UserTags {
  const { args } = settings;
  const lists = [args, args.managers, ...Object.values(args.workers ?? {})].map(({ tags }) => tags);
  return new UserTags(name, lists, child);
}

/** Creates the cluster's tag and firewall, and its VPC and reserved IP if the arguments ask for them. */
export function createNetwork({ name, settings, gates, child }: ClusterContext, userTags: UserTags): Network {
  const { errorPrefix, region, swarm } = settings;
  const { ports, addressPools } = swarm;
  const network = new Network(
    name,
    { ...settings.network, errorPrefix, region, ports, addressPools, found: gates.found, userTags },
    child,
  );

  void warnOfDeletedFirewall(network.firewall, gates.last);
  return network;
}

/** Creates the droplets and volumes of all pools. */
export function createPools(context: ClusterContext, network: Network, key: LoginKey): Pools {
  const { name, settings, gates, child } = context;
  const clusterTags = pulumi.all([network.tag.name, settings.tags]).apply(async ([clusterTag, userTags]) => {
    refuseUncheckedDataLoss(settings, await gates.found, clusterTag);
    return [clusterTag, ...userTags];
  });

  const shared = {
    cluster: name,
    region: settings.region,
    vpcId: network.vpcId,
    sshKeys: pulumi
      .all([key.fingerprint, settings.args.ssh?.additionalKeys ?? []])
      .apply(([fingerprint, additionalKeys]) => [fingerprint, ...additionalKeys.map(String)]),
    ports: settings.swarm.ports,
    user: settings.ssh.user,
    bootSeconds: settings.swarm.timeouts.boot,
    firewall: network.firewall,
    addressSeconds: settings.swarm.timeouts.ssh,
    found: gates.found,
    last: gates.last,
    missing: gates.preflight.then(({ missing }) => missing),
    deletionPermitted: gates.deleteDataSaved,
  };

  // The first entry is always the manager pool: `resolve` lists that pool first, and rejects a cluster without
  // managers.
  const [managers, ...workers] = Object.entries(settings.software).map(([pool, software]) => {
    const nodes = settings.nodes.filter(node => node.pool === pool);
    const tags = pulumi.all([clusterTags, settings.poolTags[pool] ?? []]).apply(lists => lists.flat());
    return new NodePool(`${name}-${pool}`, { ...shared, nodes, software, tags }, child);
  }) as [NodePool, ...NodePool[]];

  const [firstManager] = managers.nodes as [SwarmNode];
  releaseVolumes(gates.preflight, managers);
  if (settings.project !== undefined) assignToProject(name, settings.project, [managers, ...workers], child);
  return { managers, workers, firstManager };
}

/** Forms a swarm from the droplets of all pools. */
export function createSwarm(context: ClusterContext, network: Network, key: LoginKey, pools: Pools): Swarm {
  const { name, settings, gates, child } = context;
  const { managers, workers, firstManager } = pools;

  // The user raises `generation` to recover a broken swarm, which needs a running first manager.
  const { generation } = settings.swarm;

  const first =
    generation > 0
      ? requireRunning(firstManager, generation, Promise.all([gates.found, lastSwarm(name)]))
      : firstManager;

  return new Swarm(
    name,
    {
      nodes: [first, ...[managers, ...workers].flatMap(({ nodes }) => nodes).slice(1)],
      ssh: { ...settings.ssh, privateKey: key.privateKey },
      controlAddress: network.reservedIp
        ? ifCreated(network.reservedIp, network.reservedIp.ipAddress)
        : firstManager.host.apply(({ publicAddress }) => publicAddress),
      reservedIp: network.reservedIp,
      deletedWith: network.tag,
      dockerApi: settings.dockerApi,
      backup: settings.backup,
      snapshots: settings.snapshots && {
        ...settings.snapshots,
        volumes: workers.flatMap(({ volumes }) => volumes),
      },
      volumeBackups: settings.volumeBackups,
      alertUrl: settings.alertUrl,
      deleteData: settings.args.deleteData,
      cluster: {
        found: gates.found,
        isNew: network.isNew,
        sshFrom: settings.network.firewall.sshFrom,
        httpPorts: openPorts(settings.network.firewall).apply(httpRanges),
        stacks: () => stacksOn(child.parent),
        isProtected: settings.args.deletionProtection ?? false,
        unmatched: gates.preflight.then(({ unmatched }) => unmatched),
        withPersistentVolumes: settings.nodes.filter(hasPersistentDockerVolumes).map(node => node.name),
        onPermitted: command => gates.watchDeleteData(command),
        onAssigned: assignment => void warnOfAddress(assignment, gates.last),
      },
      imageCleanup: settings.imageCleanup,
      logDays: settings.logDays,
      settings: settings.swarm,
      rollout: settings.rollout,
    },
    child,
  );
}

/** Assigns the workers' reserved IPs to their droplets, once all nodes have joined the swarm. */
export function assignWorkerAddresses({ gates }: ClusterContext, { workers }: Pools, swarm: Swarm): void {
  for (const address of workers.flatMap(({ addresses }) => addresses))
    void warnOfAddress(address.assign(swarm.settled), gates.last);
}
