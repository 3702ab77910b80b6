import type * as pulumi from "@pulumi/pulumi";

/** The private or the public address of a node. */
export const NodeAddress = { Private: "private", Public: "public" } as const;
export type NodeAddress = (typeof NodeAddress)[keyof typeof NodeAddress];

/** The addresses of a node that managers listen on. `any`: all of them. */
export const ListenAddress = { Any: "any", Private: "private", Public: "public" } as const;
export type ListenAddress = (typeof ListenAddress)[keyof typeof ListenAddress];

/**
 * Options of the swarm itself. A swarm keeps its addresses and ports for as long as it lives. If you use `Swarm` on its own, only a
 * change of `listenPort` or `dataPathPort` is refused.
 */
export interface SwarmOptions {
  /**
   * Which of a node's addresses the other nodes use to reach it. @default "private"
   * @change refused
   */
  readonly advertise?: NodeAddress;
  /**
   * Which of a node's addresses managers listen on. @default "any"
   * @change refused
   */
  readonly listen?: ListenAddress;
  /**
   * Port of the managers' API, 1024 to 65535. @default 2377
   * @change refused
   */
  readonly listenPort?: number;
  /**
   * Which of a node's addresses carries the traffic between containers. @default the advertised one
   * @change refused
   */
  readonly dataPath?: NodeAddress;
  /**
   * UDP port for the traffic between containers, 1024 to 49151. @default 4789
   * @change refused
   */
  readonly dataPathPort?: number;
  /**
   * CIDR ranges that overlay networks get their subnets from. They must not overlap the VPC, or any other range that the first
   * manager has a route to.
   * @default ["10.192.0.0/11"]
   * @change refused
   */
  readonly addressPools?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Prefix length of each overlay network, 8 to 29. @default 24
   * @change refused
   */
  readonly addressPoolSize?: number;
  /**
   * Prefix length of the ingress network, 8 to 29. This network needs an address for each node, for each published service
   * and for each of its tasks; a /20 has about 4,000. It takes at most an eighth of the first of `addressPools`, and is
   * never smaller than the other overlay networks. @default 20
   * @change refused
   */
  readonly ingressSize?: number;
  /**
   * Raise by one to replace the workers' join token. A lower value is refused. @default 0
   * @change applied
   */
  readonly workerTokenRotation?: number;
  /**
   * Raise by one to replace the managers' join token. A lower value is refused. @default 0
   * @change applied
   */
  readonly managerTokenRotation?: number;
  /**
   * How many days a node's certificate is valid, 1 to 3650. Nodes renew their certificates while they run. If they ran out
   * while the whole cluster was off, raise `generation` to bring it back. A change is applied in place. If you use `Swarm`
   * on its own, the default is to keep the swarm's present value. @default 90
   * @change applied
   */
  readonly certificateDays?: number;
  /**
   * https URLs of CFSSL endpoints that sign the nodes' certificates instead of the swarm. A change replaces the list. Once
   * there is a URL, the list cannot be emptied again.
   * @default none
   * @change applied
   */
  readonly externalCas?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Raise by one to replace the swarm's root CA: every node gets a new certificate and both join tokens change. Every
   * node must be up. A lower value is refused. @default 0
   * @change applied
   */
  readonly caRotation?: number;
  /**
   * Encrypts the key of the Raft logs on the managers' disks. After its engine restarts, a manager waits until you unlock it
   * with the `unlockKey` output. A change is applied in place. If you use `Swarm` on its own, the default is to keep the
   * swarm's present value.
   * @default false
   * @change applied
   */
  readonly autolock?: boolean;
  /**
   * Raise by one to replace the unlock key. It needs `autolock`. A lower value is refused. @default 0
   * @change applied
   */
  readonly unlockKeyRotation?: number;
  /**
   * Any word of up to 64 letters, digits, ".", "_", ":" and "-". Change it to undo changes that were made by hand: every node
   * gets its role, availability and labels back, and a host that was taken out of the swarm joins again.
   * @default none
   * @change applied
   */
  readonly reconcile?: string;
  /**
   * Raise by one if the swarm cannot go on, because half of its managers or more are gone for good, or because their
   * certificates expired while they were off. If the first manager still has the swarm's state, it becomes the only manager,
   * and the cluster ID, services and secrets stay. If no manager has the state, they are lost, unless you set
   * `backup.restore`. All other nodes join again. A swarm that can go on stays as it is. @default 0
   * @change applied
   */
  readonly generation?: number;
  /**
   * Whether a node may leave even if a service then lacks replicas, for example because no other node has room for them. If
   * not, the node stays, and `pulumi up` fails and names the service and the reason. A change is applied in place.
   * @default false
   * @change applied
   */
  readonly allowMissingReplicas?: boolean;
}

/** How long `pulumi up` waits for a node, in seconds, 1 to 3600. */
export interface Timeouts {
  /**
   * For a host to answer SSH. This is approximate: `pulumi up` gives up earlier if the host refuses connections, and later if
   * nobody answers at all.
   * @default 300
   * @change applied
   */
  readonly ssh?: number;
  /**
   * From the first login until the Docker engine answers, and for a node to come back after an update. @default 600
   * @change for new nodes
   */
  readonly boot?: number;
  /**
   * For a host to join the swarm, once its engine answers. @default 300
   * @change for new nodes
   */
  readonly join?: number;
  /**
   * For the tasks of a drained node to stop, and as long again for them to run on other nodes. @default 120
   * @change applied
   */
  readonly drain?: number;
}
