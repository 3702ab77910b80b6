import type * as pulumi from "@pulumi/pulumi";

/**
 * The backup that a new swarm is restored from.
 * @change for new nodes
 */
export interface RestoreOptions {
  /**
   * The age secret key that belongs to the backup's `recipient`: the line `AGE-SECRET-KEY-1...`, or the whole file that
   * `age-keygen` wrote. Secret. It stays in the stack's state, encrypted.
   */
  readonly identity: pulumi.Input<string>;
  /** The backup's key in the bucket. @default the newest below `prefix` */
  readonly object?: pulumi.Input<string>;
}

/**
 * Backups of the swarm's state: its services, networks, secrets and configs, but not the data in volumes. For each backup, one
 * manager copies the state, encrypts it and uploads it to storage with an S3 API. Old backups are not deleted: use the bucket's
 * lifecycle rules for that.
 * @change applied
 */
export interface BackupOptions {
  /** URL of the storage's S3 API: https, without a path, e.g. `https://fra1.digitaloceanspaces.com`. */
  readonly endpoint: pulumi.Input<string>;
  /** Name of the storage's region, which is part of the signature of each request. @default "us-east-1" */
  readonly region?: pulumi.Input<string>;
  /** Name of a private bucket, which must exist already. */
  readonly bucket: pulumi.Input<string>;
  /** Prefix of the backups' keys in the bucket. Each cluster needs its own. @default "PROJECT/STACK/NAME" */
  readonly prefix?: pulumi.Input<string>;
  /** Id of the storage's access key. The managers need it to write, and a restore also to list and to read. */
  readonly accessKeyId: pulumi.Input<string>;
  /** Secret key that belongs to `accessKeyId`. Secret. On the managers, only root can read it. */
  readonly secretAccessKey: pulumi.Input<string>;
  /**
   * The age public key (https://age-encryption.org) that backups are encrypted to, `age1...`. Anyone who has its secret key can
   * read the backups.
   */
  readonly recipient: pulumi.Input<string>;
  /** When to take a backup: a time in the format of systemd's `OnCalendar`, by the managers' clocks. @default "daily" */
  readonly schedule?: pulumi.Input<string>;
  /**
   * Restores a backup instead of initialising an empty swarm. This happens in a new stack, or after you raised
   * `swarm.generation` if no manager is left. A swarm that exists stays as it is.
   * @default none
   * @change for new nodes
   */
  readonly restore?: RestoreOptions;
}

/**
 * Snapshots of the workers' volumes, which the leader asks DigitalOcean for. A snapshot has what a power cut would leave on the
 * volume. A change is applied in place. Snapshots stay if you remove this argument, the volume or the cluster.
 * @change applied
 */
export interface VolumeSnapshotOptions {
  /** An API token for nothing but snapshots: docs/backups.md lists its scopes. Secret. On the managers, only root can read it. */
  readonly token: pulumi.Input<string>;
  /** When to take them: a time in the format of systemd's `OnCalendar`, by the managers' clocks. @default "daily" */
  readonly schedule?: pulumi.Input<string>;
  /** How many snapshots of each volume stay, 1 to 24. Those that you took yourself always stay, and count toward the limit of 25. @default 7 */
  readonly keep?: number;
  /** Address at which the managers reach DigitalOcean's API. They send the token there. @default "https://api.digitalocean.com" */
  readonly apiEndpoint?: pulumi.Input<string>;
}
