import type * as pulumi from "@pulumi/pulumi";

import type { Availability, NodeOptions, VolumeOptions } from "./args";
import type { DROPLET } from "./table";

/**
 * The `replace` command uses this environment variable to tell the Pulumi program the IDs of the droplets that it
 * replaces.
 */
export const REPLACED_DROPLETS = "DIGITALOCEAN_SWARM_REPLACES";

export const isReplacementRequested = (dropletId = "none"): boolean =>
  process.env[REPLACED_DROPLETS]?.split(" ").includes(dropletId) ?? false;

/** Role of a node in the swarm. */
export type Role = "manager" | "worker";

/** The name, role and settings that a host gets in the swarm. */
export interface NodeSpec {
  /**
   * Name of the node, which must be stable and unique in the swarm. The name appears in resource names, in messages and
   * in a droplet's hostname: `manager-0`, `web-1`, or `web-1-r2` for revision `r2`.
   */
  readonly name: string;
  /**
   * Role of the node. A worker is promoted to manager in place. A manager is demoted to worker only if you also change
   * the value of the option `reconcile` in the same edit; turn off the manager's Docker API and backups beforehand.
   */
  readonly role: Role;
  /** Name of the node's pool. Labels and availability are applied to all nodes of a pool in one step. */
  readonly pool: string;
  /** Swarm node labels. A change is applied to the running node. Labels that you set by hand are preserved. */
  readonly labels: pulumi.Input<Record<string, string>>;
  /** Whether the node accepts tasks. A change is applied to the running node. */
  readonly availability: pulumi.Input<Availability>;
  /**
   * Whether the node leaves the swarm before its replacement joins, which is necessary for a node with volumes.
   * @default false
   */
  readonly leavesFirst?: boolean;
  /** The node's previous name. Set it when you rename a node, so that the node stays in the swarm. @default none */
  readonly formerName?: string;
}

/** Name and addresses of a host. */
export interface HostFacts {
  /** The droplet's name, and the node's hostname in `docker node ls`. */
  readonly hostname: string;
  /** The host's public address, used for SSH. Empty if the host has none; SSH then uses the private address. */
  readonly publicAddress: string;
  /** The node's reserved IP, which stays the same when the node is replaced. Only set with `reservedIps`. */
  readonly reservedIp?: string;
  /** The host's public IPv6 address, if it has one. */
  readonly publicIpv6?: string;
  /** Address at which the other nodes reach this host, unless `swarm.advertise` is `public`. */
  readonly privateAddress: string;
  /** The droplet's id, if the host is a droplet. */
  readonly dropletId?: string;
}

/** Returns the address to use for SSH connections to a host. */
export const loginAddress = (host: HostFacts): string => host.publicAddress || host.privateAddress;

/** A node in the outputs `managers` and `workers`. */
export interface NodeOutput extends HostFacts {
  /** Name of the node, such as `manager-0` or `web-1`. */
  readonly name: string;
  /** `manager` or `worker`. */
  readonly role: string;
  /** `manager`, or the name of the workers' pool. */
  readonly pool: string;
  /** The node's ID in the swarm. */
  readonly nodeId: string;
  /** The host's SSH public key in OpenSSH format, if it is known. It is used to verify the host. */
  readonly sshHostKey?: string;
}

/** A host that is a node of the swarm or will become one. */
export interface SwarmNode extends NodeSpec {
  /** Identifies the host. If the value changes, the new host joins as a new node and the old node leaves. */
  readonly identity: pulumi.Input<string>;
  /**
   * Name and addresses of the host. They share one Output because, with a thousand nodes, Outputs use most of the
   * program's memory.
   */
  readonly host: pulumi.Output<HostFacts>;
  /**
   * The host's SSH public key (ed25519, in OpenSSH format), used to verify the host. If omitted, any host key is
   * accepted.
   */
  readonly hostKey?: pulumi.Input<string>;
  /**
   * Folders whose data survives the replacement of the host, such as the mount points of block volumes. Data in these
   * folders does not block the node's removal.
   * @default ["/mnt"] with `leavesFirst`, else none
   */
  readonly lastingPaths?: pulumi.Input<string[]>;
}

/** Volumes by name. */
export type Volumes = Readonly<Record<string, VolumeOptions>>;

/** Arguments of a node that are passed to its droplet unchanged. */
export type DropletSettings = Pick<NodeOptions, keyof typeof DROPLET> &
  Required<Pick<NodeOptions, "size">> & { readonly publicNetworking?: false };

/** A node of a cluster. Its settings are those of its pool, merged with the node's own overrides. */
export interface WantedNode extends NodeSpec {
  /** The node's number in its pool. */
  readonly index: number;
  /** Settings that are passed to the node's droplet unchanged. An omitted boolean means false. */
  readonly droplet: DropletSettings;
  /** Whether the node's `image` is set in `nodes`, and not for the whole pool. @default false */
  readonly hasOwnImage?: boolean;
  /** The former name of the node's pool. @default none */
  readonly formerPool?: string;
  /** The node's block volumes by name. @default none */
  readonly volumes?: Volumes;
  /** Whether the node has a reserved IP, which its replacements inherit. @default false */
  readonly hasReservedIp?: boolean;
  /** The node's `revision`; changing it replaces the droplet. Empty if not set. */
  readonly revision: string;
}

/**
 * Looks up a node in a map keyed by the droplets' Pulumi resource names, trying the node's current name and then its
 * former name.
 */
export function lookUpNode<Fact>(
  facts: ReadonlyMap<string, Fact>,
  cluster: string,
  { name, formerName = name }: Pick<NodeSpec, "name" | "formerName">,
): Fact | undefined {
  return facts.get(`${cluster}-${name}`) ?? facts.get(`${cluster}-${formerName}`);
}
