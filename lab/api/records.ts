/**
 * The records that the lab's API stores: plain JSON, with one type for each kind of DigitalOcean resource. The format is
 * internal to the lab; `shapes.ts` converts records to DigitalOcean's response format.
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
  /** When a resource was last moved out of the project, in milliseconds since the epoch. */
  resourceLeftAt?: number;
  readonly createdAt: string;
}

/** An SSH key of the account. */
export interface KeyRecord {
  readonly id: number;
  name: string;
  /** The key exactly as it was sent, because the DigitalOcean provider compares it with its input. */
  readonly publicKey: string;
  /** MD5 fingerprint, `aa:bb:...`. */
  readonly fingerprint: string;
}

/** A tag. Each tagged resource lists the tag's name in its own `tags` field. */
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
  /** When a droplet was last removed from the VPC, in milliseconds since the epoch. */
  memberLeftAt?: number;
  /** The creation time. Like all time strings in these records, it is ISO 8601 in UTC, with whole seconds. */
  readonly createdAt: string;
}

/**
 * The status of a droplet. `new`, `active` and `off` are DigitalOcean's values. `errored` exists only in the lab, and means
 * that the droplet failed to boot. The DigitalOcean provider fails the creation, and reports the status, if a new droplet
 * gets any status other than `new` or `active`.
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
  /** The cloud-init user data. It may contain secrets, so it is never logged, and only the metadata service returns it. */
  readonly userData: string;
  /** The full text of the SSH public keys, copied when the droplet was created. */
  readonly sshKeys: readonly string[];
  /** The enabled features, out of `backups`, `ipv6`, `monitoring`, `private_networking` and `droplet_agent`. */
  features: string[];
  tags: string[];
  readonly vpcId: string;
  readonly publicAddress: string;
  readonly privateAddress: string;
  status: DropletStatus;
  /** Whether the droplet is being deleted. The API still lists it until its machine has been removed. */
  deleting: boolean;
  /**
   * Whether the droplet has no public network. Such a droplet uses `publicAddress` only to reach the lab's services, and the
   * `/v2` routes do not report that address.
   */
  readonly isPrivate?: boolean;
  /** Whether the droplet exists only in the API, without a machine. True for the dummy droplets that `seed.ts` creates. */
  readonly hostless?: boolean;
  /** The droplet's project. In every kind of record, a missing `project` means the account's initial project. */
  project?: Assignment;
  readonly createdAt: string;
}

/**
 * The sources or destinations of a firewall rule. Lists that the request omitted must stay omitted, or the DigitalOcean
 * provider sees a diff.
 */
export interface RuleTarget {
  addresses?: string[];
  droplet_ids?: number[];
  load_balancer_uids?: string[];
  tags?: string[];
}

/** An inbound or outbound firewall rule. */
export interface FirewallRule {
  /** Missing if the request had no action. Such a rule allows its traffic. */
  readonly action?: "allow" | "deny";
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
  /** The droplet that the IP is assigned to. Set only when the assignment has completed. */
  dropletId: number | null;
  /** The droplet that the IP is being assigned to. */
  nextDropletId: number | null;
  /** Whether the IP is being assigned or unassigned. */
  locked: boolean;
  /** The project that the IP belongs to while it is not assigned to a droplet. */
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
  /** The droplet that the volume is attached to. */
  dropletId: number | null;
  /** The droplet that the volume is being attached to. */
  nextDropletId: number | null;
  /**
   * Whether the volume has ever been attached to a running droplet, or was created from a snapshot. While this is false, a
   * volume with a file system is mounted automatically by the next droplet that gets it.
   */
  mounted: boolean;
  project?: Assignment;
  readonly createdAt: string;
}

/** A snapshot of a volume. The snapshot is kept when the volume is deleted. */
export interface VolumeSnapshotRecord extends Pick<
  VolumeRecord,
  "id" | "name" | "region" | "size" | "filesystem" | "label" | "createdAt"
> {
  readonly volumeId: string;
}

/** A NAT gateway, stored in the format that the API returns. */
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
  /** The id of the droplet, volume or reserved IP. DigitalOcean's id for a reserved IP is its address as an integer. */
  readonly resourceId: number | string;
  readonly region: string;
  /** A droplet that is also locked during the operation, such as the droplet that a volume is being attached to. */
  readonly dropletId?: number;
}

/** A snapshot of a droplet. The API lists it among the account's private images. */
export interface SnapshotRecord {
  readonly id: number;
  readonly name: string;
  /** The id of the droplet that the snapshot was taken from. That droplet may have been deleted since. */
  readonly dropletId: number;
  readonly distribution: string;
  readonly region: string;
  /** The smallest disk that a droplet with this image needs, in GiB. */
  readonly minDisk: number;
  readonly createdAt: string;
}

/** The addresses of an address pool that were allocated and later freed. */
export interface PoolRecord {
  readonly id: string;
  /** The freed addresses, oldest first. An address that has been reused stays in the list, and allocation skips it. */
  readonly freed: readonly string[];
}

/** The kinds of resources that `seed.ts` creates, named like the store's collections. */
export type SeededKind = "keys" | "tags" | "vpcs" | "droplets" | "loadBalancers" | "firewalls";

/** A seeded resource: one that the lab created to simulate another user of the account. */
export interface SeededRecord {
  readonly kind: SeededKind;
  /** The resource's id, or the name for a tag. */
  readonly key: string | number;
  /** The resource's original properties, which are used to detect and undo changes. */
  readonly before: Readonly<Record<string, unknown>> & { readonly name: string };
}
