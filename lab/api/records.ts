/**
 * The records of the lab's API: plain JSON, with one type for each kind of DigitalOcean's resources. Their form is the lab's
 * own; `shapes.ts` turns them into DigitalOcean's answers.
 */
import type { HostFilesystem } from "../hosts/hosts";

/** The project that a resource belongs to, and since when. */
export interface Assignment {
  readonly id: string;
  readonly since: string;
}

export interface ProjectRecord {
  readonly id: string;
  readonly name: string;
  readonly purpose: string;
  readonly isDefault: boolean;
  /** The time at which a resource was last moved away from it, in milliseconds since the epoch. */
  resourceLeftAt?: number;
  readonly createdAt: string;
}

/** An SSH key of the account. */
export interface KeyRecord {
  readonly id: number;
  name: string;
  /** The key exactly as it was sent, because the provider compares it with its input. */
  readonly publicKey: string;
  /** MD5 fingerprint, `aa:bb:...`. */
  readonly fingerprint: string;
}

/** A tag. The resources that have it list it in their own `tags`. */
export interface TagRecord {
  readonly name: string;
}

export interface VpcRecord {
  readonly id: string;
  name: string;
  description: string;
  readonly region: string;
  /** CIDR range, e.g. `10.110.0.0/20`. */
  readonly range: string;
  isDefault: boolean;
  /** The time at which a droplet in it was last removed, in milliseconds since the epoch. */
  memberLeftAt?: number;
  /** The time of creation: ISO 8601, UTC, whole seconds, like all times that are strings here. */
  readonly createdAt: string;
}

/**
 * The status of a droplet. `new`, `active` and `off` are DigitalOcean's. `errored` is the lab's own, and means that the host
 * could not be booted. If a new droplet gets any status other than `new` and `active`, the provider reports a failed create,
 * and names the status.
 */
export type DropletStatus = "new" | "active" | "off" | "errored";

export interface DropletRecord {
  readonly id: number;
  name: string;
  readonly region: string;
  readonly size: string;
  /** Disk size in GiB. */
  readonly disk: number;
  /** The image's slug, or a snapshot's id. */
  readonly image: string;
  /** The user data, kept to boot the host. It may hold secrets, so it is never logged; only the droplet's metadata shows it. */
  readonly userData: string;
  /** The public keys themselves, as they were when the droplet was created. */
  readonly sshKeys: readonly string[];
  /** `backups`, `ipv6`, `monitoring`, `private_networking`, `droplet_agent`. */
  features: string[];
  tags: string[];
  readonly vpcId: string;
  readonly publicAddress: string;
  readonly privateAddress: string;
  status: DropletStatus;
  /** Whether it is being removed. It is still listed until its host is gone. */
  deleting: boolean;
  /** Whether it has no public network. If so, it uses `publicAddress` only to reach the lab's services, and `/v2` hides it. */
  readonly isPrivate?: boolean;
  /** Whether it is only a record, without a machine. */
  readonly hostless?: boolean;
  /** The project. If this is absent, here or in any other record, the resource is in the account's first project. */
  project?: Assignment;
  readonly createdAt: string;
}

/** The sources or destinations of a firewall rule, as they were sent. The provider needs absent lists to stay absent. */
export interface RuleTarget {
  addresses?: string[];
  droplet_ids?: number[];
  load_balancer_uids?: string[];
  tags?: string[];
}

/** One firewall rule of either direction. */
export interface FirewallRule {
  readonly protocol: "tcp" | "udp" | "icmp";
  /** `"22"`, `"8000-9000"`, or `"0"` for all ports. For icmp it is `"0"` if no ports were sent. */
  readonly ports: string;
  /** The rule's sources (inbound) or destinations (outbound). */
  readonly target: RuleTarget;
}

/** A cloud firewall. */
export interface FirewallRecord {
  readonly id: string;
  name: string;
  inbound: FirewallRule[];
  outbound: FirewallRule[];
  dropletIds: number[];
  tags: string[];
  readonly createdAt: string;
}

/** A reserved IP; the address is its id. */
export interface ReservedIpRecord {
  readonly ip: string;
  readonly region: string;
  /** The droplet that holds it, once the assignment is complete. */
  dropletId: number | null;
  /** The droplet that is about to hold it. */
  nextDropletId: number | null;
  /** Whether it is being assigned or unassigned. */
  locked: boolean;
  /** The project that it belongs to while no droplet holds it. */
  project?: Assignment;
}

/** A block storage volume. */
export interface VolumeRecord {
  readonly id: string;
  readonly name: string;
  readonly region: string;
  readonly description: string;
  /** The size in GiB. */
  size: number;
  readonly filesystem?: HostFilesystem;
  /** The file system's label; may be empty. */
  readonly label: string;
  tags: string[];
  /** The droplet that it is attached to. */
  dropletId: number | null;
  /** The droplet that it is being attached to. */
  nextDropletId: number | null;
  /**
   * Whether a running droplet has had it, or it was made from a snapshot. If not, and it has a file system, the next droplet
   * mounts it automatically.
   */
  mounted: boolean;
  project?: Assignment;
  readonly createdAt: string;
}

/** A snapshot of a volume. It can outlive the volume. */
export interface VolumeSnapshotRecord extends Pick<
  VolumeRecord,
  "id" | "name" | "region" | "size" | "filesystem" | "label" | "createdAt"
> {
  readonly volumeId: string;
}

/** A NAT gateway, in the API's own form. */
export interface NatGatewayRecord {
  readonly id: string;
  readonly name: string;
  readonly vpcs: readonly { readonly vpc_uuid: string; readonly default_gateway?: boolean }[];
}

/** A running or finished operation. */
export interface ActionRecord {
  readonly id: number;
  readonly type: string;
  status: "in-progress" | "completed" | "errored";
  readonly startedAt: string;
  completedAt: string | null;
  readonly resourceType: "droplet" | "reserved_ip" | "volume";
  /** The droplet's id, the volume's id, or the reserved IP as a number, which is its id at DigitalOcean. */
  readonly resourceId: number | string;
  readonly region: string;
  /** A droplet that is locked during the operation, besides the resource itself. */
  readonly dropletId?: number;
}

/** A snapshot that was made of a droplet. It is one of the account's own images. */
export interface SnapshotRecord {
  readonly id: number;
  readonly name: string;
  /** The id of the droplet that it was made of. That droplet may be gone. */
  readonly dropletId: number;
  readonly distribution: string;
  readonly region: string;
  /** The smallest disk that a droplet with this image needs, in GiB. */
  readonly minDisk: number;
  readonly createdAt: string;
}

/** The addresses of a pool that were used before. */
export interface PoolRecord {
  readonly id: string;
  /** The addresses in the order in which they were freed. An address that is in use again stays in the list, but is skipped. */
  readonly freed: readonly string[];
}

/** The kinds of things that can be seeded, with the store's names. */
export type SeededKind = "keys" | "tags" | "vpcs" | "droplets" | "loadBalancers" | "firewalls";

/** A thing that was seeded. */
export interface SeededRecord {
  readonly kind: SeededKind;
  /** Its id, or a tag's name. */
  readonly key: string | number;
  /** Its properties when it was seeded. */
  readonly before: Readonly<Record<string, unknown>> & { readonly name: string };
}
