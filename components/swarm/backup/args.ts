import type * as pulumi from "@pulumi/pulumi";

/**
 * The backup that a new swarm is restored from.
 * @change for new nodes
 */
export interface RestoreOptions {
  /**
   * The age secret key that belongs to the backup's `recipient`: the line `AGE-SECRET-KEY-1...`, or the whole file that
   * `age-keygen` wrote. Secret. The key is stored encrypted in the Pulumi state.
   */
  readonly identity: pulumi.Input<string>;
  /**
   * The backup's object key in the bucket. Required if the newest backup is of a swarm that began empty, and the bucket
   * still has backups of an earlier swarm. @default the newest backup under `prefix`
   */
  readonly object?: pulumi.Input<string>;
}

/**
 * The bucket that backups are stored in, and the access key for that bucket.
 * @change applied
 */
export interface BucketOptions {
  /** Address of the storage's S3 API, such as `https://fra1.digitaloceanspaces.com`. It must support https. */
  readonly endpoint: pulumi.Input<string>;
  /** Name of the storage's region, for which requests are signed. @default the region in a known provider's `endpoint`, or else us-east-1 */
  readonly region?: pulumi.Input<string>;
  /** Name of a private bucket, which must exist already. */
  readonly bucket: pulumi.Input<string>;
  /** Prefix of the backups' keys in the bucket. Each cluster needs its own. @default "PROJECT/STACK/NAME" */
  readonly prefix?: pulumi.Input<string>;
  /** The ID of the storage's access key. */
  readonly accessKeyId: pulumi.Input<string>;
  /** Secret key that belongs to `accessKeyId`. Secret. */
  readonly secretAccessKey: pulumi.Input<string>;
}

/**
 * Backups of the swarm's state: its services, networks, secrets and configs, but not the data in volumes. For each backup, one
 * manager copies the state, encrypts it and uploads it to storage with an S3 API. Old backups are not deleted: use the bucket's
 * lifecycle rules for that. The access key needs write permission, list permission for a new swarm to find earlier backups,
 * and list and read permission for a restore. On the managers, only root can read that key.
 * @change applied
 */
export interface BackupOptions extends BucketOptions {
  /**
   * The age public key (https://age-encryption.org) that backups are encrypted to, `age1...`. Anyone who has its secret key can
   * read the backups.
   */
  readonly recipient: pulumi.Input<string>;
  /** When to take a backup, as a cron expression or in systemd's `OnCalendar` format, by the managers' clocks. @default "daily" */
  readonly schedule?: pulumi.Input<string>;
  /**
   * Restores a backup instead of initialising an empty swarm. The restore happens in a new Pulumi stack, or after you
   * increase `swarm.generation` when no manager is left. An existing swarm is left unchanged.
   * @default none
   * @change for new nodes
   */
  readonly restore?: RestoreOptions;
  /**
   * Allows an empty swarm although the bucket has backups that were taken up to this time. The time is in UTC, such as
   * `20270110T093000Z`: use the present time, or the time that the error of `pulumi up` names. A later backup needs a new
   * value, so you can leave the setting in place. `restore` takes precedence.
   * @default none
   * @change for new nodes
   */
  readonly startEmpty?: pulumi.Input<string>;
}

/**
 * Scheduled snapshots of the workers' block volumes, which the swarm's leader requests from DigitalOcean. A snapshot is
 * crash-consistent: it contains what a power cut would leave on the volume. A change is applied in place. Existing snapshots
 * are retained if you remove this argument, the volume or the cluster.
 * @change applied
 */
export interface VolumeSnapshotOptions {
  /**
   * A DigitalOcean API token that is used only for snapshots. docs/backups.md lists the scopes that it needs. Secret. On the
   * managers, only root can read the token.
   */
  readonly token: pulumi.Input<string>;
  /** When to take snapshots, as a cron expression or in systemd's `OnCalendar` format, by the managers' clocks. @default "daily" */
  readonly schedule?: pulumi.Input<string>;
  /**
   * How many snapshots of each volume to retain, 1 to 24. Snapshots that you took manually are never deleted, but count
   * toward DigitalOcean's limit of 25 per volume. @default 7
   */
  readonly keep?: number;
  /** The URL of DigitalOcean's API. The managers send the token to this URL. @default "https://api.digitalocean.com" */
  readonly apiEndpoint?: pulumi.Input<string>;
}

/**
 * Scheduled backups of all volumes and host paths that count as data, taken with restic on every node. Their writers are
 * paused for a local copy, which is then uploaded. The backups stay in the bucket if you remove this argument or the cluster.
 * The bucket must not expire objects, and must not be the bucket of `backup`. The access key must list, read, write and delete
 * the bucket's objects. Root on every node can read that key.
 * @change applied
 */
export interface VolumeBackupOptions extends BucketOptions {
  /** The password that encrypts the backups. Secret. Store it outside the cluster too. A new password needs a new `prefix`. */
  readonly password: pulumi.Input<string>;
  /** When to take backups, as a cron expression or in systemd's `OnCalendar` format, by the nodes' clocks. @default "daily" */
  readonly schedule?: pulumi.Input<string>;
  /** For how many days backups are kept, 1 to 3650. The last three backups with files are always kept. @default 14 */
  readonly keepDays?: number;
  /** The longest pause of a volume's writers, 1 to 3600 seconds. A backup that needs longer fails. @default 30 */
  readonly maxPauseSeconds?: number;
  /** The ID of another cluster whose backups under `prefix` this cluster continues. The error of `pulumi up` names it. @default none */
  readonly takeOver?: pulumi.Input<string>;
}
