import type * as pulumi from "@pulumi/pulumi";

/** Size of a droplet if none is given. */
export const DEFAULT_SIZE = "s-1vcpu-2gb";
/** Image of a new pool's droplets if none is given. default-image.ts has the rule for existing pools. */
export const DEFAULT_IMAGE = "debian-13-x64";

/**
 * Whether a node accepts tasks: `active` accepts tasks, `pause` accepts no new tasks, and `drain` moves the node's
 * tasks to other nodes.
 */
export const Availability = { Active: "active", Pause: "pause", Drain: "drain" } as const;
export type Availability = (typeof Availability)[keyof typeof Availability];

/** Whether a host installs security updates automatically. `image` keeps the setting of the droplet's image. */
export const SecurityUpdates = { Image: "image", On: "on", Off: "off" } as const;
export type SecurityUpdates = (typeof SecurityUpdates)[keyof typeof SecurityUpdates];

/** A string or a number. The type is `any` because Pulumi's schema for other languages has no union of the two. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any
type WordOrNumber = any;

/**
 * Settings of a node.
 *
 * If you edit `size`, `image`, `monitoring` or `ipv6`, a running droplet keeps its old value, and `pulumi up` prints a
 * warning, until you replace the node. `digitalocean-swarm replace` does that and moves the node's data; for a node without
 * data, a new `revision` is enough. A running droplet also keeps its SSH keys and its user data, without a warning.
 */
export interface NodeOptions {
  /**
   * Droplet size slug. To apply a change to an existing node, run `digitalocean-swarm replace`.
   * @default "s-1vcpu-2gb"
   * @change for new nodes
   */
  readonly size?: pulumi.Input<string>;
  /**
   * Slug of a Debian or Ubuntu image, or the ID of an image or snapshot: `195932981`. To apply a change to an existing
   * node, run `digitalocean-swarm replace`. Without this setting, a pool that already runs Ubuntu 24.04 keeps that
   * image, also for new nodes. @default "debian-13-x64"
   * @change for new nodes
   */
  readonly image?: pulumi.Input<string>;
  /**
   * Whether to install DigitalOcean's metrics agent, which provides memory and disk graphs, and alerts. To apply a
   * change to an existing node, run `digitalocean-swarm replace`. @default false
   * @change for new nodes
   */
  readonly monitoring?: pulumi.Input<boolean>;
  /**
   * Whether DigitalOcean backs up the droplet's disk every day and keeps each backup for a week. Backups cost an
   * additional percentage of the droplet's price. A change is applied to running droplets. Without this setting, backups
   * that you turn on in the control panel stay on. @default false
   * @change applied
   */
  readonly backups?: pulumi.Input<boolean>;
  /**
   * Whether the droplet has a public IPv6 address in addition to its IPv4 address. The outputs show the address as
   * `publicIpv6`; the swarm itself uses only IPv4. A running droplet cannot turn IPv6 off, and needs manual
   * configuration to turn it on, so a change only applies when you replace the node.
   * @default false
   * @change for new nodes
   */
  readonly ipv6?: pulumi.Input<boolean>;
  /**
   * Swarm node labels. A change is applied to running nodes. Labels that you set by hand are preserved. @default {}
   * @change applied
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Whether the swarm schedules tasks on the node. With `pause`, the node keeps its tasks but gets no new ones. With
   * `drain`, its tasks move to other nodes, and the drain is undone if a task fails to start there. A change is applied to
   * running nodes. @default "active"
   * @change applied
   */
  readonly availability?: pulumi.Input<Availability>;
  /**
   * Any string of up to 12 lower case letters, digits and hyphens. Change it to replace the node with a new droplet
   * that has the current `size`, `image` and other settings. The new node joins before the old node leaves, except that
   * a node with volumes leaves first. Changing a pool's `revision` replaces all of the pool's nodes in one update.
   * A new `revision` moves no data: for a node with data on its own disk, run `digitalocean-swarm replace` instead.
   * @default none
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
   * Node numbers to leave unused, which lets you remove a specific node: with `count: 2, skip: [1]` the nodes are 0 and
   * 2. To remove one node, add its number here and lower `count` by one in the same edit. @default []
   * @change applied
   */
  readonly skip?: number[];
  /** Overrides of the pool's settings for individual nodes, by node number. @default {} */
  readonly nodes?: Record<string, NodeOptions>;
  /**
   * DigitalOcean tags for this pool's droplets, in addition to the cluster's `tags`. A load balancer, a firewall or a
   * database can select the pool by such a tag: see the output `tags`. A tag has at most 255 letters, digits, `_`, `:`
   * and `-`. Tags belong to the whole account, so give the pools of different clusters different tags. The cluster
   * creates the tags, and never deletes them. A change is applied to running droplets.
   * @default []
   * @change applied
   */
  readonly tags?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Docker version for this pool. It accepts the same values as the cluster's `dockerVersion`, and a change is rolled
   * out in the same way. @default the cluster's `dockerVersion`
   * @change applied
   */
  readonly dockerVersion?: pulumi.Input<string>;
  /**
   * Docker engine settings for this pool, which override the cluster's `daemon`. `labels` and `raw` are merged by key.
   * If the pool sets `logDriver` or `logOptions`, it inherits neither of them from the cluster. A change drains and
   * restarts only this pool's nodes. @default none
   */
  readonly daemon?: DaemonOptions;
  /**
   * Custom setup for the first boot of this pool's nodes. It runs after the cluster's `cloudInit`. The pool's lists are
   * appended to the cluster's lists, and its other keys replace the cluster's keys. To apply a change to existing
   * nodes, run `digitalocean-swarm replace`. @default none
   * @change for new nodes
   */
  readonly cloudInit?: pulumi.Input<string>;
}

/** A block storage volume. Each node of the pool gets its own volume with these settings. */
export interface VolumeOptions {
  /**
   * Minimum size in GiB, 1 to 16384. Required unless `snapshot` or `existing` is set. A smaller volume grows in place,
   * and a larger volume keeps its size. The file system grows when the node is replaced, or when you run `resize2fs` on
   * the node.
   * @default the size of `snapshot`
   * @change applied
   */
  readonly size?: pulumi.Input<number>;
  /**
   * ID of a volume snapshot in this region. Each node's volume starts as a copy of the snapshot. `snapshot` never changes
   * a volume that exists, so setting it on such a volume is refused. If one node's volume was deleted, `snapshot`
   * restores that volume, and the other nodes keep theirs. You can remove `snapshot` later if you set `size`.
   * @default none
   * @change refused
   */
  readonly snapshot?: pulumi.Input<string>;
  /**
   * ID of an existing volume in this region, for a pool with one node. The volume must have a file system, and must not
   * be attached to another droplet. The volume is never formatted or deleted. To apply a change to an existing node,
   * replace the node by changing `revision`. @default none
   * @change for new nodes
   */
  readonly existing?: pulumi.Input<string>;
  /**
   * Whether the node stores Docker's volumes on this block volume, in the folder `docker-volumes`. The named volumes of
   * a compose file then survive the node's replacement, and are included in volume snapshots. Only one volume per pool
   * can set `docker`. To apply a change to existing nodes, replace them by changing `revision`. @default false
   * @change for new nodes
   */
  readonly docker?: boolean;
  /**
   * The volume's previous name. Set it when you rename a volume, so that the volume keeps its data. The mount point in
   * `/mnt` gets the new name when you next replace the node by changing `revision`. @default none
   * @change applied
   */
  readonly formerName?: string;
}

/** A pool of workers. */
export interface WorkerPoolOptions extends PoolOptions {
  /**
   * Block storage volumes by name. Each node gets its own volumes, mounted at `/mnt/NAME` (ext4) before its Docker
   * engine starts. When a node is replaced, the new droplet gets the old droplet's volumes. A volume can be attached to
   * only one droplet, so the old node leaves and shuts down before the new droplet is created. If some nodes of the
   * pool must keep running, replace the nodes one at a time, by changing each node's `revision` in `nodes`.
   *
   * Volumes belong to a node number. An edit that would delete a volume, such as lowering `count`, is refused unless
   * `deleteData` lists the volume. A running node gets a newly added volume only when you change its `revision`.
   * However, adding the first `volumes` to a pool that already has a `revision` replaces all of its nodes immediately.
   * To remove a volume, change `revision` in the same edit; `volumes: {}` removes all volumes. @default none
   * @change for new nodes
   */
  readonly volumes?: Record<string, VolumeOptions>;
  /**
   * Whether the nodes have a public address. Nodes without a public address need a bastion in their VPC (`ssh.proxy`),
   * and a NAT gateway or a proxy to download packages and images. To apply a change to existing nodes, replace them by
   * changing `revision`. @default true
   * @change for new nodes
   */
  readonly publicAddress?: boolean;
  /**
   * Whether each node has a reserved IP, shown in the node's output `reservedIp`. The IP belongs to the node's number,
   * so a replacement droplet takes over the IP after it has joined the swarm. A change is applied to running nodes. If
   * you turn this option off or remove the node, the IP is released. @default false
   * @change applied
   */
  readonly reservedIps?: boolean;
  /**
   * The pool's previous name. Set it when you rename a pool, so that the pool keeps its droplets, volumes and
   * addresses, and its nodes are renamed in place. You can remove it after the next `pulumi up`. @default none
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
   * Allows 2, 4 or 6 managers. An even number of managers tolerates no more failures than the next lower odd number,
   * and loses quorum more easily.
   * @default false
   */
  readonly allowEvenCount?: boolean;
}

/**
 * Settings of the Docker engines, written to `/etc/docker/daemon.json`, where root on the node can read them. If the
 * droplet's image already has that file, only the keys that you set here are replaced. Changes are rolled out to
 * running nodes, but a key that you remove here stays in the file on those nodes.
 * @change applied
 */
export interface DaemonOptions {
  /**
   * The default log driver for containers: `json-file`, `local`, `journald`, `syslog` ...
   * (https://docs.docker.com/engine/logging/configure/). If you set `logDriver` or `logOptions`, both settings in the
   * droplet image's daemon.json are replaced. @default the value in the image's daemon.json, or else "json-file"
   */
  readonly logDriver?: pulumi.Input<string>;
  /**
   * Options of the log driver. With `json-file` and `local`, logs are rotated unless you override the rotation options:
   * each container keeps three files of 10 MB. With Docker's own default for `json-file`, logs would grow until the
   * disk is full.
   * @default the value in the image's daemon.json, or else { "max-size": "10m", "max-file": "3" }
   */
  readonly logOptions?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * URLs of Docker Hub mirrors, such as `https://mirror.example`. The engine tries the mirrors before Docker Hub.
   * @default []
   */
  readonly registryMirrors?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Registries that the engine may use without TLS or without verifying their certificate: `registry.example:5000`, or
   * CIDR ranges. Anyone on the network path to such a registry can control what runs on the nodes. The
   * loopback range `127.0.0.0/8` is always included. @default []
   */
  readonly insecureRegistries?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Address at which the engine serves Prometheus metrics, without authentication: `127.0.0.1:9323`, or `0.0.0.0:9323`
   * for everyone that the firewall allows. Docker before 23 also needs `raw: { experimental: true }`. @default none
   */
  readonly metricsAddress?: pulumi.Input<string>;
  /**
   * Docker engine labels, which a service's placement constraints refer to as `engine.labels`. For swarm node labels,
   * use `labels` of a pool or node. @default {}
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Additional keys for daemon.json, spelled as in that file: `{ "default-address-pools": [...] }`. Keys that conflict
   * with swarm mode or with this package are refused: `live-restore`, `hosts`, TLS, `containerd` ...
   * https://docs.docker.com/reference/cli/dockerd/#daemon-configuration-file @default {}
   */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- the schema has no `unknown`
  readonly raw?: pulumi.Input<Record<string, any>>;
}

/** Docker's own package repository. */
export const DOCKER_MIRROR = "https://download.docker.com";
