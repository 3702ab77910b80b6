import type * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../nodes/node";
import type { SshProxyOptions } from "../ssh/args";
import type { BackupOptions } from "./backup/args";
import type { SwarmOptions, Timeouts } from "./options";

/** SSH settings for all hosts. */
export interface SwarmSsh {
  /** The SSH user. A user other than root needs passwordless sudo. @default "root" */
  readonly user?: pulumi.Input<string>;
  /** The SSH user's private key, in OpenSSH or PEM format, without a passphrase. */
  readonly privateKey: pulumi.Input<string>;
  /** Port that the hosts' sshd listens on, 1 to 65535. @default 22 */
  readonly port?: number;
  /** A bastion that all SSH connections go through. @default none */
  readonly proxy?: SshProxyOptions;
}

/** The hosts of a `Swarm`, and how they are reached. */
export interface SwarmHosts {
  /** All nodes. The first manager among them initialises the swarm. Every node can be replaced later, the first manager too. */
  readonly nodes: readonly SwarmNode[];
  readonly ssh: SwarmSsh;
  /**
   * An address that always points to a manager. You can assign the address later, once the `firstManager` output has
   * resolved. If the managers have a `hostKey`, all of them must have the same one.
   */
  readonly controlAddress: pulumi.Input<string>;
  /**
   * The reserved IP to use as the control endpoint. `Swarm` assigns it to the first manager's droplet.
   * @default none: you assign the control endpoint yourself
   */
  readonly reservedIp?: digitalocean.ReservedIp;
  /**
   * A resource that is deleted only together with all hosts. Normally, a node that you remove is drained and leaves the
   * swarm cleanly. If this resource is being deleted too, Pulumi skips those steps and contacts no host.
   */
  readonly deletedWith: pulumi.Resource;
  /**
   * Names of volumes and paths whose data may be deleted when a node is removed, like `deleteData` of `SwarmCluster`.
   * @default []
   */
  readonly deleteData?: string[];
  /** Enables the managers' Docker API over TLS. @default none */
  readonly dockerApi?: {
    /** Change the number to replace the certificate authority and all certificates. */
    readonly renewal: number;
  };
}

/** Arguments of `Swarm`. */
export interface SwarmArgs extends SwarmHosts {
  readonly options?: SwarmOptions;
  /** Backups of the swarm's state. @default none */
  readonly backup?: BackupOptions;
  readonly timeouts?: Timeouts;
}
