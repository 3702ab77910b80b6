import type * as pulumi from "@pulumi/pulumi";

import type { ControlEndpoint, FirewallOptions, VpcOptions } from "../network/args";
import type { DaemonOptions, ManagerPoolOptions, SecurityUpdates, WorkerPoolOptions } from "../nodes/args";
import type { SshOptions } from "../ssh/args";
import type { AlertOptions } from "../swarm/alerts";
import type { BackupOptions, VolumeBackupOptions, VolumeSnapshotOptions } from "../swarm/backup/args";
import type { SwarmOptions, Timeouts } from "../swarm/options";

/**
 * Settings of the managers' Docker API over TLS. Setting `firewall.dockerApiFrom` enables the API.
 * @change applied
 */
export interface DockerApiOptions {
  /**
   * Change this number to replace the certificate authority and all certificates. The managers' Docker engines restart
   * one at a time, and then refuse clients with an old certificate. Certificates are valid for a year, and any
   * `pulumi up` in their last 30 days renews them. @default 0
   */
  readonly renewal?: number;
}

/**
 * How software updates are rolled out to running nodes.
 * @change applied
 */
export interface RolloutOptions {
  /**
   * How many workers of a pool are updated at the same time, 1 to 1000. Managers are always updated one at a time.
   * @default one, or a twentieth of the pool if it has more than 20 workers
   */
  readonly parallel?: number;
}

/**
 * Keeping the logs of removed tasks, for `logs --since`.
 * @change applied
 */
export interface LogRetentionOptions {
  /**
   * Each node keeps its stacks' logs for this many days, in at most 500 MiB or a tenth of its free disk space. 1 to 3650, or 0
   * to keep none and delete those that are kept. A change restarts nothing. `init` sets 14.
   */
  readonly days: number;
}

/**
 * Removal of images that no container uses any more.
 * @change applied
 */
export interface ImageCleanupOptions {
  /**
   * A node removes an image after none of its containers has used the image for this many days, unless it was built there,
   * or a public registry lacks it. A private registry is not checked. A node that keeps its images in containerd, as a new
   * installation of Docker 29 does, keeps a private image that has a tag. Managers keep the images of each stack's last five
   * versions, but an unused image from the cluster's image store goes within two hours, as it can be pulled again.
   * 1 to 3650, or 0 to keep all images. A change is applied to running nodes without a restart. @default 14
   */
  readonly days?: number;
}

/**
 * Arguments of `SwarmCluster`.
 *
 * An argument whose type contains `Input` accepts Outputs of other resources, which are validated as soon as they
 * resolve. All other arguments, such as counts, revisions, rotations and timeouts, must be plain values.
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
   * Worker pools by name. A pool's name becomes part of its hostnames, so it must start with a letter and have at most
   * 20 lower case letters, digits and hyphens.
   * @default {}
   */
  readonly workers?: Record<string, WorkerPoolOptions>;
  /** The firewall: who may reach the nodes, and what the nodes may reach. */
  readonly firewall: FirewallOptions;
  /**
   * Creates a dedicated VPC for the cluster, or selects an existing VPC.
   * @default the region's default VPC, in which the firewall keeps other droplets out
   */
  readonly vpc?: VpcOptions;
  /**
   * The kind of address at which the swarm's managers are reached. With `reservedIp`, a reserved IP points to the first
   * manager and moves to its successor, so every manager can be replaced. With `firstManager`, the first manager's own
   * address is used: no reserved IP is needed, but that manager cannot be replaced. @default "reservedIp"
   * @change refused
   */
  readonly controlEndpoint?: ControlEndpoint;
  /**
   * An existing reserved IP of your account, in this region, to use as the control endpoint. The IP is reassigned from
   * its current droplet to the first manager, and `pulumi destroy` does not delete it. On a running cluster, the only
   * accepted value is the cluster's current control endpoint.
   * @default the cluster creates a reserved IP
   * @change refused
   */
  readonly reservedIp?: pulumi.Input<string>;
  /** Certificates of the Docker API over TLS. Setting `firewall.dockerApiFrom` enables the API. */
  readonly dockerApi?: DockerApiOptions;
  /** Keys, port and user for SSH, and a bastion. */
  readonly ssh?: SshOptions;
  /** The swarm's addresses, ports, certificates and credential rotation, and options for repairing the swarm. */
  readonly swarm?: SwarmOptions;
  /** Backups of the swarm's state. @default none */
  readonly backup?: BackupOptions;
  /** Reports problems to a heartbeat URL, which passes them on to email or chat. @default none */
  readonly alerts?: AlertOptions;
  /** Backups of the data in volumes and host paths, on a schedule. @default none */
  readonly volumeBackups?: VolumeBackupOptions;
  /** Snapshots of all `volumes` on a schedule. @default none */
  readonly volumeSnapshots?: VolumeSnapshotOptions;
  /**
   * The names of data that `pulumi up` is allowed to delete: Docker volumes (`shop_rows`), paths on nodes
   * (`/srv/files`) and block volumes (`db-0-data`). `pulumi up` refuses an edit that would lose any other data, and its
   * error shows the name to add here. The name of a droplet permits deleting its files outside volumes, or a former member of
   * whose data the swarm has no record. Listing a name deletes nothing; it only permits the deletion. An entry covers
   * only the copies that exist when you add it, and none that is created later under the same name. To consent again, add a
   * number to the name, as in `shop_rows@2`. @default []
   *
   * @example
   * deleteData: ["shop_rows", "db-0-data"]
   * @change applied
   */
  readonly deleteData?: string[];
  /**
   * Makes `pulumi destroy` fail for the cluster, and for its ingress and stacks in the same program. Releases, scaling and
   * replacing nodes still work. It takes effect after a successful `pulumi up`. It also keeps `removeVolumes` from deleting a
   * volume that `deleteData` does not name. To turn it off, remove it and run `pulumi up`. @default false
   * @change applied
   */
  readonly deletionProtection?: boolean;
  /**
   * Keeps built images on the managers, for stacks with `build.repository: cluster`. Turning it off deletes them.
   * @default false; `swarmFromConfig` turns it on for such a stack, and then leaves it on
   * @change applied
   */
  readonly imageStore?: boolean;
  /** Removal of old images from the nodes. @default after 14 days */
  readonly imageCleanup?: ImageCleanupOptions;
  /** Keeping the logs of removed tasks. @default none: a log is deleted with its container */
  readonly logRetention?: LogRetentionOptions;
  /**
   * Version of the Docker engine: `any` (the engine in the droplet's image, or else Docker's newest release),
   * `distribution` (the docker.io package of Debian or Ubuntu), or a version such as `28.5.1`. With `distribution` or a
   * version, a new node replaces any other engine in its image, even a newer one or one held by apt, and keeps the
   * engine's data. If Docker's repository lacks the version for the image's OS release, `pulumi up` fails and lists the
   * available versions.
   *
   * Changing to another version also upgrades the running nodes in turn (see `rollout`): each node is drained and
   * upgraded, and gets its tasks back before the next node is drained. Downgrades are refused. A change to `any` or
   * `distribution` only affects new nodes; `digitalocean-swarm replace` replaces existing ones. @default "any"
   * @change applied
   */
  readonly dockerVersion?: pulumi.Input<string>;
  /**
   * Change this string to install all available security updates on all running nodes, including updates of containerd
   * and runc, and Debian's point releases. The nodes are drained in turn (see `rollout`), their Docker engines restart, and they reboot if an update
   * requires it. Use at most 64 letters, digits, ".", "_", ":" and "-". @default none
   * @change applied
   */
  readonly maintenance?: string;
  /** How many nodes are updated at a time. */
  readonly rollout?: RolloutOptions;
  /**
   * URL from which nodes download Docker's packages: a mirror of https://download.docker.com, or a proxy for it, with
   * the same paths (`/linux/debian/gpg` ...). The URL may use http or https. It must not contain credentials, which
   * would be readable on every node. The packages' signing key is downloaded from the same URL, so whoever controls the
   * mirror (or, with http, the network path) controls what runs on the nodes. The mirror replaces any apt source for
   * Docker's packages in the droplet's image. Running nodes switch to a new mirror when you next change
   * `dockerVersion`, `maintenance` or `revision`. @default "https://download.docker.com"
   * @change for new nodes
   */
  readonly dockerMirror?: pulumi.Input<string>;
  /**
   * Whether new nodes automatically install the operating system's security updates every day (unattended-upgrades). The
   * value `image` leaves that to the droplet's image; the stock images of Ubuntu and Debian usually have them on. On
   * Debian, and with `on`, those updates skip Docker, containerd and Debian's point releases, which `maintenance`
   * installs. To apply a change to existing nodes, run
   * `digitalocean-swarm replace`. @default `on` for `debian-13-x64`, otherwise `image`
   * @change for new nodes
   */
  readonly securityUpdates?: pulumi.Input<SecurityUpdates>;
  /**
   * Settings of the Docker engines: logs, registries, metrics.
   * @default logs are rotated, with three files of 10 MB for each container
   */
  readonly daemon?: DaemonOptions;
  /**
   * Custom setup that runs at the first boot of each new node: either cloud-config (the first line is `#cloud-config`)
   * or a script (starting with `#!`).
   *
   * Your `bootcmd` and `write_files` entries are appended to this package's entries. Your `runcmd` or script runs as
   * root before the Docker engine is installed and the node joins the swarm. If one of your commands fails, `pulumi up`
   * fails and reports the failure. Keys that conflict with this package (SSH, the hostname, `power_state` ...) are
   * refused; all other keys are passed to cloud-init.
   *
   * The value may be a secret, and is encrypted in the Pulumi state. On the node, host processes and containers on the
   * host network can read the value, but other containers cannot. The limit is 40 KiB. To apply a change to existing
   * nodes, run `digitalocean-swarm replace`. @default none
   * @change for new nodes
   */
  readonly cloudInit?: pulumi.Input<string>;
  /**
   * Additional tags for all droplets. A pool can have its own `tags` too. @default []
   * @change applied
   */
  readonly tags?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * ID of the DigitalOcean project for the droplets and their volumes. A reserved IP is always in the project of its
   * droplet. Changing the ID moves these resources to the new project; removing the argument leaves them in their
   * current project.
   * @default the account's default project, for new droplets
   * @change applied
   */
  readonly project?: pulumi.Input<string>;
  /** How long `pulumi up` waits for a node. */
  readonly timeouts?: Timeouts;
}
