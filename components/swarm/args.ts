import type * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import type { Availability } from "../nodes/args";
import type { HostFacts, SwarmNode } from "../nodes/node";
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

/** A node of a `Swarm`. Its own properties take the place of those with the same names in `SwarmNode`. */
export interface SwarmNodeArgs extends Omit<
  SwarmNode,
  "host" | "identity" | "pool" | "labels" | "availability"
> {
  /**
   * Name and addresses of the host: a plain object, an object of Outputs, or one Output. No two nodes may have the same
   * address for SSH, for the swarm's traffic, or for the containers' traffic.
   */
  readonly host: pulumi.Input<{ readonly [Key in keyof HostFacts]: pulumi.Input<HostFacts[Key]> }>;
  /**
   * Identifies the host, such as the ID of its machine. If the value changes, a new or rebuilt host joins as a new node,
   * and the old node is removed. The old host is not contacted. @default the node's `name`
   */
  readonly identity?: pulumi.Input<string>;
  /** Name of the node's pool. Labels and availability are applied to all nodes of a pool in one step. @default the node's `role` */
  readonly pool?: string;
  /** Swarm node labels. A change is applied to the running node. Labels that you set by hand are preserved. @default {} */
  readonly labels?: pulumi.Input<Record<string, string>>;
  /** Whether the node accepts tasks. A change is applied to the running node. @default "active" */
  readonly availability?: pulumi.Input<Availability>;
}

/** The hosts of a `Swarm`, and how they are reached. */
export interface SwarmHosts {
  /**
   * All nodes. The first manager among them initialises the swarm. Every node can be replaced later, the first manager too.
   * A host that you remove from the list leaves the swarm, and keeps its volumes and its own containers.
   */
  readonly nodes: readonly SwarmNodeArgs[];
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
   * @default the `Swarm` itself, so that `pulumi destroy` leaves the swarm running
   */
  readonly deletedWith?: pulumi.Resource;
  /**
   * Names of volumes and paths whose data may be deleted when a node is removed, like `deleteData` of `SwarmCluster`.
   * Their services then start without that data on another node. `Swarm` itself deletes nothing from the removed host.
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
