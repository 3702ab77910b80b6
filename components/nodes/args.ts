import type * as pulumi from "@pulumi/pulumi";

/** Size of a droplet if none is given. */
export const DEFAULT_SIZE = "s-1vcpu-2gb";
/** Image of a droplet if none is given. */
export const DEFAULT_IMAGE = "ubuntu-24-04-x64";

/** Whether a node takes tasks: `active` takes them, `pause` takes no new ones, `drain` moves its tasks to other nodes. */
export const Availability = { Active: "active", Pause: "pause", Drain: "drain" } as const;
export type Availability = (typeof Availability)[keyof typeof Availability];

/** Whether a host installs security updates by itself. `image` keeps the image's own setting. */
export const SecurityUpdates = { Image: "image", On: "on", Off: "off" } as const;
export type SecurityUpdates = (typeof SecurityUpdates)[keyof typeof SecurityUpdates];

/** A word or a number. It is `any`, as Pulumi's schema for other languages has no type for both. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any
type WordOrNumber = any;

/**
 * Settings of a node.
 *
 * If you edit `size`, `image`, `monitoring` or `ipv6`, a running droplet keeps its old value until you change `revision`,
 * and `pulumi up` warns of that. It also keeps its SSH keys and its user data, without a warning.
 */
export interface NodeOptions {
  /**
   * Droplet size slug. @default "s-1vcpu-2gb"
   * A change takes effect with the next `revision`.
   * @change for new nodes
   */
  readonly size?: pulumi.Input<string>;
  /**
   * Slug of a Debian or Ubuntu image, or the id of an image or snapshot: `195932981`. @default "ubuntu-24-04-x64"
   * A change takes effect with the next `revision`.
   * @change for new nodes
   */
  readonly image?: pulumi.Input<string>;
  /**
   * Whether DigitalOcean's agent for metrics is installed, for graphs of memory and disk, and for alerts.
   * A change takes effect with the next `revision`. @default false
   * @change for new nodes
   */
  readonly monitoring?: pulumi.Input<boolean>;
  /**
   * Whether DigitalOcean makes a backup of the droplet's disk every day and keeps it for a week. Backups cost a part of the
   * droplet's price. A change is applied in place. @default false
   * @change applied
   */
  readonly backups?: pulumi.Input<boolean>;
  /**
   * Whether the droplet has a public IPv6 address beside its IPv4 one. The outputs show it as `publicIpv6`. The swarm
   * itself uses IPv4 only. On a running droplet IPv6 cannot be turned off again, and turning it on needs work inside the
   * droplet. So a change takes effect with the next `revision`. @default false
   * @change for new nodes
   */
  readonly ipv6?: pulumi.Input<boolean>;
  /**
   * Swarm node labels. A change is applied in place. Labels set by hand stay. @default {}
   * @change applied
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Whether the swarm gives the node tasks. With `pause` it keeps the tasks that it has and gets no new ones. With
   * `drain` its tasks move to other nodes. A change is applied in place. @default "active"
   * @change applied
   */
  readonly availability?: pulumi.Input<Availability>;
  /**
   * A word of up to 12 lower case letters, digits and hyphens. Change it to replace the node by one with the present `size`, `image`
   * and other settings. The new node joins before the old one leaves, or after that if the node has volumes. The
   * `revision` of a pool replaces all of its nodes in one update. @default none
   * @change applied
   */
  readonly revision?: WordOrNumber;
}

/**
 * A group of nodes with the same settings, numbered from 0.
 *
 * @example
 * const web: PoolOptions = {
 *   count: 3,
 *   size: "s-2vcpu-4gb",
 *   labels: { tier: "web" },
 *   revision: "r2",
 *   nodes: { "0": { availability: "drain" } },
 * };
 */
export interface PoolOptions extends NodeOptions {
  /**
   * Number of nodes, from 0 up.
   * @change applied
   */
  readonly count: number;
  /**
   * Node numbers that are not used, so that you can remove a node from the middle: with `count: 2, skip: [1]` the nodes
   * are 0 and 2. To remove a single node, add its number here and lower `count` by one in the same edit. @default []
   * @change applied
   */
  readonly skip?: number[];
  /** Settings of single nodes that differ from the pool's, by node number. @default {} */
  readonly nodes?: Record<string, NodeOptions>;
  /**
   * Version of this pool's engines. It takes the same values as the cluster's, and a change rolls likewise. @default the cluster's
   * @change applied
   */
  readonly dockerVersion?: pulumi.Input<string>;
  /**
   * Settings of this pool's engines, on top of the cluster's. `labels` and `raw` are merged by key. `logDriver` or `logOptions`
   * replaces both of the cluster's. A change drains and restarts only this pool's nodes. @default none
   */
  readonly daemon?: DaemonOptions;
  /**
   * Steps for the first boot of this pool's nodes, after the cluster's `cloudInit`. Lists are appended, and other keys replace the
   * cluster's. A change takes effect with the next `revision`. @default none
   * @change for new nodes
   */
  readonly cloudInit?: pulumi.Input<string>;
}

/** A block storage volume of each node of a pool. */
export interface VolumeOptions {
  /**
   * Size in GiB, 1 to 16384. A volume can be made larger in place, but never smaller. Its file system gets the new size when
   * the node is replaced, or if you run `resize2fs` on the node. It is required without `snapshot` or `existing`.
   * @default that of `snapshot`
   * @change applied
   */
  readonly size?: pulumi.Input<number>;
  /**
   * Id of a volume snapshot in this region. Each node's volume begins as a copy of it. It is refused for a volume that
   * exists, whose data would be lost. You may remove it later, if you give `size`. @default none
   * @change refused
   */
  readonly snapshot?: pulumi.Input<string>;
  /**
   * Id of a volume that your account has in this region, for a pool of one node. It must have a file system, and be attached
   * to no other droplet. It is never formatted or deleted. A change takes effect with the next `revision`. @default none
   * @change for new nodes
   */
  readonly existing?: pulumi.Input<string>;
  /**
   * Whether the node keeps Docker's volumes on this one, in its folder `docker-volumes`. The named volumes of a compose file
   * then outlive the node, and are in the snapshots. One volume of a pool can have it. A change takes effect with the next
   * `revision`. @default false
   * @change for new nodes
   */
  readonly docker?: boolean;
  /**
   * The name that the volume has had so far. With it, a renamed volume keeps its data. Its folder in `/mnt` gets the new name
   * with the next `revision`. @default none
   * @change applied
   */
  readonly formerName?: string;
}

/** A pool of workers. */
export interface WorkerPoolOptions extends PoolOptions {
  /**
   * Block storage volumes by name. Each node has its own, mounted at `/mnt/NAME` (ext4) before its engine starts. A new
   * droplet for a node gets the volumes of the old one. As a volume can be on only one droplet at a time, the old node
   * leaves and its droplet is shut down before the new droplet is created. If some nodes of the pool must keep running,
   * replace the nodes one after the other, by the `revision` of each in `nodes`.
   *
   * Volumes belong to a node number. An edit that would delete one, such as a lower `count`, is refused unless
   * `deleteData` names the volume. On running nodes a new volume takes effect with the next `revision`. But if a pool has a `revision` and
   * no `volumes`, adding them replaces all its nodes at once. To remove a volume, change `revision` in the same edit; `{}`
   * removes all volumes. @default none
   * @change for new nodes
   */
  readonly volumes?: Record<string, VolumeOptions>;
  /**
   * Whether the nodes have a public address. Without one, they need `ssh.proxy` in their VPC, and a NAT gateway or a proxy to get
   * packages and images. A change takes effect with the next `revision`. @default true
   * @change for new nodes
   */
  readonly publicAddress?: boolean;
  /**
   * Whether each node has a reserved IP, the output `reservedIp`. It belongs to the node's number: a new droplet gets it when it
   * has joined. A change is applied in place. If you turn it off or scale the node away, the address is lost. @default false
   * @change applied
   */
  readonly reservedIps?: boolean;
  /**
   * The name that the pool has had so far. With it, a renamed pool keeps its droplets, volumes and addresses, and its nodes get
   * their new names in place. You may remove it after the `pulumi up`. @default none
   * @change applied
   */
  readonly formerName?: string;
}

/**
 * The pool of managers.
 * @change applied
 */
export interface ManagerPoolOptions extends PoolOptions {
  /** Number of managers: 1, 3, 5 or 7. */
  readonly count: number;
  /**
   * Allows 2, 4 or 6 managers. They tolerate no more failures than one manager less, and lose quorum more easily.
   * @default false
   */
  readonly allowEvenCount?: boolean;
}

/**
 * Settings of the Docker engines, for `/etc/docker/daemon.json`. If the image has that file, only the keys that you set
 * here are replaced. Root on a node can read it. A change rolls through running nodes, but a key that you remove here
 * stays on them.
 * @change applied
 */
export interface DaemonOptions {
  /**
   * The log driver of containers that ask for no other: `json-file`, `local`, `journald`, `syslog` ...
   * https://docs.docker.com/engine/logging/configure/ If you set this or `logOptions`, the image's values of both are
   * replaced. @default what the image's daemon.json has, else "json-file"
   */
  readonly logDriver?: pulumi.Input<string>;
  /**
   * Options of that driver. With `json-file` and `local`, options that you leave out have the default: three files of 10
   * MB for each container. With Docker's own default for `json-file`, logs grow until the disk is full.
   * @default what the image's daemon.json has, else { "max-size": "10m", "max-file": "3" }
   */
  readonly logOptions?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** Addresses of mirrors of Docker Hub, such as `https://mirror.example`. The engine asks them first. @default [] */
  readonly registryMirrors?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Registries that the engine uses without TLS, or without a check of their certificate: `registry.example:5000`, or
   * CIDR ranges. Anyone on the network path can then choose what runs on the nodes. @default []
   */
  readonly insecureRegistries?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Address at which the engine shows its metrics to Prometheus, without a login: `127.0.0.1:9323`, or `0.0.0.0:9323` for
   * everyone whom the firewall lets in. Docker before 23 also needs `raw: { experimental: true }`. @default none
   */
  readonly metricsAddress?: pulumi.Input<string>;
  /**
   * Labels of the engine, `engine.labels` in a service's constraints. For labels of the swarm's nodes, use `labels` of a
   * pool or node. @default {}
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Further keys, by their names in the file: `{ "default-address-pools": [...] }`. Keys that conflict with a swarm or
   * with this program are refused: `live-restore`, `hosts`, TLS, `containerd` ...
   * https://docs.docker.com/reference/cli/dockerd/#daemon-configuration-file @default {}
   */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- the schema has no `unknown`
  readonly raw?: pulumi.Input<Record<string, any>>;
}
