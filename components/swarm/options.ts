import type * as pulumi from "@pulumi/pulumi";

/** The private or the public address of a node. */
export const NodeAddress = { Private: "private", Public: "public" } as const;
export type NodeAddress = (typeof NodeAddress)[keyof typeof NodeAddress];

/** Which of a manager's addresses it listens on. `any` means all of its addresses. */
export const ListenAddress = { Any: "any", Private: "private", Public: "public" } as const;
export type ListenAddress = (typeof ListenAddress)[keyof typeof ListenAddress];

/**
 * Options of the swarm itself. A swarm's addresses and ports cannot be changed after it is created. If you use `Swarm`
 * without `SwarmCluster`, only changes to `listenPort` and `dataPathPort` are detected and refused.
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
   * Lets overlay networks that have the option `encrypted` work through a firewall that drops ESP, as DigitalOcean's does.
   * Each node gets a tunnel that carries those networks on port 7949/udp. The setting itself encrypts no network. Turning
   * it on restarts no engine and no task. Turning it off is refused while an encrypted network exists.
   * @default false
   * @change applied
   */
  readonly encryptedOverlays?: boolean;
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
   * Prefix length of Swarm's ingress network, 8 to 29. This network needs an address for each node, each published service
   * and each task of such a service; a /20 has about 4,000. The network uses at most an eighth of the first range in
   * `addressPools`, and is never smaller than the other overlay networks. @default 20
   * @change refused
   */
  readonly ingressSize?: number;
  /**
   * Increase by one to rotate the workers' join token. Lowering the value is refused. @default 0
   * @change applied
   */
  readonly workerTokenRotation?: number;
  /**
   * Increase by one to rotate the managers' join token. Lowering the value is refused. @default 0
   * @change applied
   */
  readonly managerTokenRotation?: number;
  /**
   * How many days a node's certificate is valid, 1 to 3650. Running nodes renew their certificates automatically. If the
   * certificates expired while the whole cluster was powered off, increase `generation` to recover it. A change is applied
   * in place. If you use `Swarm` without `SwarmCluster`, the default is to keep the swarm's current value. @default 90
   * @change applied
   */
  readonly certificateDays?: number;
  /**
   * HTTPS URLs of CFSSL endpoints that sign the nodes' certificates instead of the swarm's own CA. A change replaces the
   * list. Once a URL has been set, the list cannot be emptied again.
   * @default none
   * @change applied
   */
  readonly externalCas?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Increase by one to rotate the swarm's root CA: every node gets a new certificate, and both join tokens change. Every
   * node must be up during the rotation. Lowering the value is refused. @default 0
   * @change applied
   */
  readonly caRotation?: number;
  /**
   * Encrypts the key of the Raft logs on the managers' disks. After its engine restarts, a manager waits until you unlock it
   * with the `unlockKey` output. A change is applied in place. If you use `Swarm` without `SwarmCluster`, the default is to
   * keep the swarm's current value.
   * @default false
   * @change applied
   */
  readonly autolock?: boolean;
  /**
   * Increase by one to rotate the unlock key. Requires `autolock`. Lowering the value is refused. @default 0
   * @change applied
   */
  readonly unlockKeyRotation?: number;
  /**
   * Change this string to repair broken nodes, and to revert manual changes to the swarm. A host that is not a working
   * member is restarted, or joins again with its volumes. Every node gets its configured role, availability and labels
   * back. Up to 64 letters, digits, ".", "_", ":" and "-".
   * @default none
   * @change applied
   */
  readonly reconcile?: string;
  /**
   * Increase by one to recover a swarm that has permanently lost half or more of its managers, or whose certificates expired
   * while the managers were powered off. If a manager still has the swarm's state, it becomes the only manager, and
   * the cluster ID, services and secrets are preserved. If no manager has an intact state, the services and secrets are lost
   * unless you set `backup.restore`. A stack is deployed again only when its data is there.
   * All other nodes then join again. A swarm that still works is left unchanged. @default 0
   * @change applied
   */
  readonly generation?: number;
  /**
   * Whether a node may be removed, or get `availability: drain`, even if a service would then be missing replicas, for
   * example because no other node has room for them. If false, the node keeps its tasks, and `pulumi up` fails with the name
   * of the service and the reason. A change is applied in place.
   * @default false
   * @change applied
   */
  readonly allowMissingReplicas?: boolean;
}

/** How long `pulumi up` waits for a node, in seconds, 1 to 3600. */
export interface Timeouts {
  /**
   * Time for a host to accept an SSH connection. The limit is approximate: `pulumi up` gives up earlier if the host refuses
   * connections, and later if the host does not respond at all. Also the time for a new droplet to get its addresses.
   * @default 300
   * @change applied
   */
  readonly ssh?: number;
  /**
   * Time from the first SSH login until the Docker engine responds. A higher value also extends a new node's wait for
   * apt's locks and mirrors. Also the time for a node to come back after an update.
   * @default 600
   * @change for new nodes
   */
  readonly boot?: number;
  /**
   * Time for a host to join the swarm, once its Docker engine responds. @default 300
   * @change for new nodes
   */
  readonly join?: number;
  /**
   * Time for the tasks of a drained node to stop. Their replacements get the same time again to start on other nodes.
   * @default 120
   * @change applied
   */
  readonly drain?: number;
}
