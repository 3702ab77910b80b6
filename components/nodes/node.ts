import type * as pulumi from "@pulumi/pulumi";

import type { Availability, NodeOptions, VolumeOptions } from "./args";
import type { DROPLET } from "./table";

/** The environment variable in which the command `replace` tells the program the ids of the droplets that it replaces. */
export const REPLACED_DROPLETS = "DIGITALOCEAN_SWARM_REPLACES";

/** Role of a node in the swarm. */
export type Role = "manager" | "worker";

/** The name, role and settings that a host gets in the swarm. */
export interface NodeSpec {
  /**
   * Name of the node, unique in the swarm and stable. It is part of resource names and messages, and of a droplet's
   * hostname: `manager-0`, `web-1`, or `web-1-r2` in revision `r2`.
   */
  readonly name: string;
  /**
   * Role of the node. A worker becomes a manager in place. A manager becomes a worker only if you change `reconcile` in
   * the same edit. Turn off its Docker API and its backups before that.
   */
  readonly role: Role;
  /** Nodes of one pool get their labels and availability together. */
  readonly pool: string;
  /** Swarm node labels, applied in place. Labels set by hand stay. */
  readonly labels: pulumi.Input<Record<string, string>>;
  /** Whether the node takes tasks. A change is applied in place. */
  readonly availability: pulumi.Input<Availability>;
  /** Whether the node leaves before its replacement joins, as a node with volumes must. @default false */
  readonly leavesFirst?: boolean;
  /** The name that the node has had so far. With it, a renamed node stays in the swarm. @default none */
  readonly formerName?: string;
}

/** Name and addresses of a host. */
export interface HostFacts {
  /** The droplet's name, and the node's hostname in `docker node ls`. */
  readonly hostname: string;
  /** Address at which this program reaches it over SSH. Empty if it has none: SSH then goes to the private one. */
  readonly publicAddress: string;
  /** The address that stays if the node is replaced. Only with `reservedIps`. */
  readonly reservedIp?: string;
  /** Its public IPv6 address, if it has one. */
  readonly publicIpv6?: string;
  /** Address at which the other nodes reach it, unless `swarm.advertise` is `public`. */
  readonly privateAddress: string;
  /** The droplet's id, if the host is a droplet. */
  readonly dropletId?: string;
}

/** Returns the address at which a host takes SSH. */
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
  /** OpenSSH public key that the host is verified by, if one is known. */
  readonly sshHostKey?: string;
}

/** A host that is a node of the swarm or will become one. */
export interface SwarmNode extends NodeSpec {
  /** Identifies the host. If the value changes, the new host joins as a new node and the old node leaves. */
  readonly identity: pulumi.Input<string>;
  /**
   * Name and addresses of the host, in one Output to save memory: with a thousand nodes, Outputs take most of the program's
   * memory.
   */
  readonly host: pulumi.Output<HostFacts>;
  /** OpenSSH public key (ed25519) that the host is verified by. Without it, any host key is accepted. */
  readonly hostKey?: pulumi.Input<string>;
  /**
   * Folders whose content the node's next host gets. Data in them does not keep the node from leaving.
   * @default ["/mnt"] with `leavesFirst`, else none
   */
  readonly lastingPaths?: pulumi.Input<string[]>;
}

/** Volumes by name. */
export type Volumes = Readonly<Record<string, VolumeOptions>>;

/** Arguments of a node that are passed to its droplet unchanged. */
export type DropletSettings = Pick<NodeOptions, keyof typeof DROPLET> &
  Required<Pick<NodeOptions, "size" | "image">> & { readonly publicNetworking?: false };

/** A node of a cluster, with the pool's and its own settings merged. */
export interface WantedNode extends NodeSpec {
  /** Its number in the pool. */
  readonly index: number;
  /** Settings that are passed to its droplet unchanged. A truth value that is left out is false. */
  readonly droplet: DropletSettings;
  /** The former name of its pool. @default none */
  readonly formerPool?: string;
  /** Its volumes by name. @default none */
  readonly volumes?: Volumes;
  /** Whether its number has a reserved IP. @default false */
  readonly hasReservedIp?: boolean;
  /** Another value replaces the droplet. Empty for none. */
  readonly revision: string;
}

/** Returns what the last state has under Pulumi's name for a node's droplet, or under its former name. */
export function ofNode<Fact>(
  facts: ReadonlyMap<string, Fact>,
  cluster: string,
  { name, formerName = name }: Pick<NodeSpec, "name" | "formerName">,
): Fact | undefined {
  return facts.get(`${cluster}-${name}`) ?? facts.get(`${cluster}-${formerName}`);
}
