import type * as pulumi from "@pulumi/pulumi";

import type { ControlEndpoint, FirewallOptions, VpcOptions } from "./network/args";
import type { DaemonOptions, ManagerPoolOptions, SecurityUpdates, WorkerPoolOptions } from "./nodes/args";
import type { SshOptions } from "./ssh/args";
import type { BackupOptions, VolumeSnapshotOptions } from "./swarm/backup/args";
import type { SwarmOptions, Timeouts } from "./swarm/options";

/**
 * Settings of the managers' Docker API over TLS. `firewall.dockerApiFrom` turns it on.
 * @change applied
 */
export interface DockerApiOptions {
  /**
   * Change this number to replace the certificate authority and all certificates. Clients with an old certificate are
   * refused from then on, and the managers' engines restart, one after the other. Certificates are valid for a year. Any
   * `up` in their last 30 days renews them. @default 0
   */
  readonly renewal?: number;
}

/**
 * How software changes roll through running nodes.
 * @change applied
 */
export interface RolloutOptions {
  /**
   * How many workers of a pool are changed at the same time, 1 to 1000. Managers are always changed one by one.
   * @default one, or a twentieth of the pool if it has more than 20 workers
   */
  readonly parallel?: number;
}

/**
 * Removal of images that no container uses any more.
 * @change applied
 */
export interface ImageCleanupOptions {
  /**
   * A node removes an image that none of its containers has used for so many days, if its registry still has it. 1 to 3650, or
   * 0 to keep all images. Running nodes get a change in place, without a restart. @default 14
   */
  readonly days?: number;
}

/**
 * Arguments of `SwarmCluster`.
 *
 * Arguments of a type with `Input` may be Outputs of other resources, which are checked as soon as they are known. Counts,
 * revisions, rotations, timeouts and all others must be plain values.
 *
 * @example
 * new SwarmCluster("prod", {
 *   region: "fra1",
 *   managers: { count: 3 },
 *   workers: { web: { count: 2, size: "s-2vcpu-4gb", labels: { tier: "web" } } },
 *   firewall: { sshFrom: ["203.0.113.7/32"], publish: ["80/tcp", "443/tcp"] },
 * });
 */
export interface SwarmClusterArgs {
  /**
   * Slug of the region, such as `fra1`.
   * @change refused
   */
  readonly region: pulumi.Input<string>;
  /** The managers: their number and their settings. */
  readonly managers: ManagerPoolOptions;
  /**
   * Worker pools by name. A name is part of hostnames: a letter, then lower case letters, digits and hyphens, at most 20.
   * @default {}
   */
  readonly workers?: Record<string, WorkerPoolOptions>;
  /** The firewall: who may reach the nodes, and what the nodes may reach. */
  readonly firewall: FirewallOptions;
  /**
   * A VPC for this cluster alone, or an existing one.
   * @default the region's default VPC, in which the firewall keeps other droplets out
   */
  readonly vpc?: VpcOptions;
  /**
   * The address of the control plane. `reservedIp` is a reserved IP that moves to the next first manager, so that every
   * manager can be replaced. `firstManager` is the first manager's own address: it needs no reserved IP, but that manager
   * cannot be replaced. @default "reservedIp"
   * @change refused
   */
  readonly controlEndpoint?: ControlEndpoint;
  /**
   * A reserved IP that your account has in this region, as the control endpoint. The first manager takes it from the droplet that
   * holds it, and `pulumi destroy` leaves it in the account. In a running cluster you can name only its present control endpoint.
   * @default the cluster creates one
   * @change refused
   */
  readonly reservedIp?: pulumi.Input<string>;
  /** Certificates of the Docker API over TLS, which `firewall.dockerApiFrom` turns on. */
  readonly dockerApi?: DockerApiOptions;
  /** Keys, port and user for SSH, and a bastion. */
  readonly ssh?: SshOptions;
  /** Addresses, ports, certificates and rotations of the swarm, and ways to repair it. */
  readonly swarm?: SwarmOptions;
  /** Backups of the swarm's state. @default none */
  readonly backup?: BackupOptions;
  /** Snapshots of all `volumes` on a schedule. @default none */
  readonly volumeSnapshots?: VolumeSnapshotOptions;
  /**
   * Names of data that may be lost: Docker volumes (`shop_rows`), paths on nodes (`/srv/files`) and block volumes
   * (`db-0-data`). `pulumi up` refuses an edit that would lose any other data, and its error has the name. A name deletes
   * nothing by itself. Take it out afterwards, as it also covers the next data of that name. @default []
   *
   * @example
   * deleteData: ["shop_rows", "db-0-data"]
   * @change applied
   */
  readonly deleteData?: string[];
  /** Removal of old images from the nodes. @default after 14 days */
  readonly imageCleanup?: ImageCleanupOptions;
  /**
   * Version of the Docker engine: `any` (the engine that the image has, or else Docker's newest), `distribution` (the
   * package docker.io of Debian or Ubuntu), or a version such as `28.5.1`. With the last two, a new node replaces any
   * other engine that its image has, even if that is newer or held. The engine's storage stays. If Docker's repository
   * does not have the version for the image's release, `up` fails and lists the versions that it has.
   *
   * Another version is also installed on running nodes, one after the other (`rollout`): each node is drained, and has
   * its tasks back before the next one is drained. A version that is older than a node's is refused. A change to `any` or
   * `distribution` takes effect with the next `revision`. @default "any"
   * @change applied
   */
  readonly dockerVersion?: pulumi.Input<string>;
  /**
   * Change this word to install all available security updates on all running nodes, including those of containerd and
   * runc. The nodes are drained, one after the other (`rollout`). Their engines restart, and nodes that need a reboot get
   * one. The word may have letters, digits, ".", "_", ":" and "-", at most 64. @default none
   * @change applied
   */
  readonly maintenance?: string;
  /** How many nodes are updated at a time. */
  readonly rollout?: RolloutOptions;
  /**
   * Address from which nodes get Docker's packages: a mirror of https://download.docker.com, or a proxy in front of it, with
   * the same paths (`/linux/debian/gpg` ...). It takes http or https, and no credentials, as they would be readable on every
   * node. The key that verifies the packages comes from there, too. So whoever controls the mirror, or with http the network
   * path, chooses what runs on the nodes. If an image already has a source of the same packages, this one replaces it. A
   * change takes effect with the next `dockerVersion`, `maintenance` or `revision`. @default "https://download.docker.com"
   * @change for new nodes
   */
  readonly dockerMirror?: pulumi.Input<string>;
  /**
   * Whether new nodes install the operating system's security updates by themselves, every day (unattended-upgrades). If
   * containerd and runc come from Docker's package repository, only `maintenance` updates them. `image` keeps the image's
   * own setting, which is on for Ubuntu. A change takes effect with the next `revision`. @default "image"
   * @change for new nodes
   */
  readonly securityUpdates?: pulumi.Input<SecurityUpdates>;
  /**
   * Settings of the Docker engines: logs, registries, metrics.
   * @default logs are rotated, with three files of 10 MB for each container
   */
  readonly daemon?: DaemonOptions;
  /**
   * Your own steps for the first boot of new nodes: cloud-config, whose first line is `#cloud-config`, or a script, which
   * starts with `#!`.
   *
   * Your `bootcmd` and `write_files` come after the program's own. Your `runcmd` or script runs as root before the Docker
   * engine is installed. The node joins the swarm after that. If one of the commands fails, `up` fails and says
   * so. Keys that conflict with the program (SSH, the hostname, `power_state` ...) are refused. cloud-init handles all others.
   *
   * The value may be secret: it is encrypted in the state. On the node, processes of the host and containers in its network can
   * read it, but other containers cannot. At most 40 KiB. A change takes effect with the next `revision`. @default none
   * @change for new nodes
   */
  readonly cloudInit?: pulumi.Input<string>;
  /**
   * Further tags of the droplets. @default []
   * @change applied
   */
  readonly tags?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Id of the DigitalOcean project for the droplets and their volumes. The reserved IP follows the droplet that holds it.
   * A change moves them. If you remove the argument, they stay where they are.
   * @default the account's default project, for new droplets
   * @change applied
   */
  readonly project?: pulumi.Input<string>;
  /** How long `pulumi up` waits for a node. */
  readonly timeouts?: Timeouts;
}
