/**
 * The interface between the lab's API and the machines behind it.
 *
 * The API (lab/api) owns all records: ids, names, addresses, tags, rules, actions. A `Hosts` only makes the machines
 * match them. There are two: `ContainerHosts` boots containers. `NoHosts` boots nothing, and is for contract tests.
 */

/** One network interface of a host. */
export interface HostInterface {
  /** IPv4 address without prefix length. */
  readonly address: string;
  /** Prefix length, 0 to 32. */
  readonly prefix: number;
  /** Gateway address, if the network has one. */
  readonly gateway?: string;
}

/** A network that hosts are attached to: a VPC, or the lab's public network. */
export interface HostNetwork {
  /** The VPC's id, or `"public"`. */
  readonly id: string;
  /** CIDR range, e.g. `10.110.0.0/20`. */
  readonly range: string;
}

/** The address and port on the public network where the lab's server answers for the metadata service. */
export interface MetadataEndpoint {
  /** IPv4 address. */
  readonly address: string;
  readonly port: number;
}

/** A file system that a volume can be created with. */
export type HostFilesystem = "ext4" | "xfs";

/** A new block storage volume, empty or with a file system. */
export interface HostVolumeSpec {
  readonly id: string;
  /** The size in GiB. */
  readonly size: number;
  readonly filesystem?: HostFilesystem;
  /** The file system's label; may be empty. */
  readonly label: string;
  /** The id of a volume whose content it gets, in place of a new file system. */
  readonly copyOf?: string;
}

/** A volume that a host has: a block device at `/dev/disk/by-id/scsi-0DO_Volume_NAME`. */
export interface HostVolume {
  readonly id: string;
  readonly name: string;
  /**
   * The volume's file system, if the host is to mount it. DigitalOcean's images do that when they see a volume for the
   * first time: a systemd unit mounts it at `/mnt/NAME`, with underscores in place of hyphens.
   */
  readonly mount?: HostFilesystem;
}

/** All that is needed to boot one host. */
export interface HostSpec {
  /** The droplet's id, unique within the lab. */
  readonly id: number;
  readonly hostname: string;
  /** The image's slug, or a snapshot's name. It decides which root file system is booted. */
  readonly image: string;
  /** Cloud-init user data, as the API received it. It may hold secrets, so it is never logged. */
  readonly userData: string;
  /** OpenSSH public keys for root. */
  readonly sshKeys: readonly string[];
  /** Memory limit in MiB, from the droplet's size. */
  readonly memoryMiB: number;
  readonly publicInterface: HostInterface;
  /** A further address of the public interface, with its prefix length, if the droplet was created with IPv6. */
  readonly publicIpv6?: string;
  readonly privateInterface: HostInterface;
  /** The VPC's network. */
  readonly vpc: HostNetwork;
  /** The volumes that the host has when it boots. */
  readonly volumes: readonly HostVolume[];
  /** The firewall that is in force from the first packet on; see {@link HostFirewall}. */
  readonly firewall: HostFirewall;
}

/** A rule that allows traffic in one direction. Tags and droplets are already resolved to addresses. */
export interface HostRule {
  readonly protocol: "tcp" | "udp" | "icmp";
  /** `"22"`, `"8000-9000"`, or `"all"`; ignored for icmp. */
  readonly ports: string;
  /** CIDR ranges (IPv4 or IPv6) of the senders of inbound traffic, or of the receivers of outbound traffic. */
  readonly ranges: readonly string[];
}

/**
 * The traffic that a cloud firewall allows. If `rules` is `undefined`, no firewall applies to the host and everything
 * passes, as on DigitalOcean. Otherwise everything that no rule allows is dropped, in each direction and at both
 * interfaces.
 */
export interface HostFirewall {
  /** The isolation of a droplet without a public network: nothing enters `eth0`, and traffic leaves only if `hasNat` is set. */
  readonly isolated?: { readonly hasNat: boolean };
  readonly rules?: { readonly inbound: readonly HostRule[]; readonly outbound: readonly HostRule[] };
}

/** The settings of a load balancer's machine. */
export interface HostBalancer {
  readonly forwarding: readonly {
    /** `http` adds the client's address to each request; `tcp` changes nothing. */
    readonly mode: "http" | "tcp";
    readonly port: number;
    readonly targetPort: number;
    /** The host names for which it terminates TLS, with a self-signed certificate. */
    readonly tlsFor?: readonly string[];
  }[];
  /** Addresses of the hosts behind it. */
  readonly targets: readonly string[];
  /** Whether the next request goes to the host with the fewest connections, and not to the next host in turn. */
  readonly leastConnections: boolean;
  /** Whether HTTP requests are redirected to HTTPS. */
  readonly redirectToHttps: boolean;
  /** Whether hosts are told the client's address by the PROXY protocol. */
  readonly proxyProtocol: boolean;
  /** Whether one connection to a host carries several requests. */
  readonly keepAlive: boolean;
  readonly idleSeconds: number;
  /** How it checks which hosts answer. With a `path` it sends an HTTP request; without one, a connection is enough. */
  readonly check: {
    readonly path?: string;
    readonly port: number;
    readonly intervalSeconds: number;
    readonly timeoutSeconds: number;
    readonly healthy: number;
    readonly unhealthy: number;
  };
}

/** The state of a host. */
export type HostState = "running" | "off" | "missing";

/** The machines behind the API. Every method is idempotent, and rejects with an `Error` that names the host. */
export interface Hosts {
  /** Prepares the image and the public network, which all hosts share. `report` gets a line per step. */
  prepare(publicNetwork: HostNetwork, report: (line: string) => void): Promise<void>;
  createNetwork(network: HostNetwork): Promise<void>;
  removeNetwork(network: HostNetwork): Promise<void>;
  /**
   * Boots a host. The promise resolves when its operating system runs, which is before cloud-init is done.
   * @throws If the host does not stay up.
   */
  create(spec: HostSpec): Promise<void>;
  /** Removes a host with its disk. */
  remove(id: number): Promise<void>;
  /**
   * Turns a host off and releases its volumes. `powerOn` attaches them again.
   * @param gracefully - Whether the operating system shuts down. Otherwise the plug is pulled, and data that was not
   * written is lost.
   * @throws If the operating system does not end.
   */
  powerOff(id: number, gracefully?: boolean): Promise<void>;
  /** Starts a host that is off, with these volumes. `firewall` is in force from the first packet on. */
  powerOn(id: number, firewall: HostFirewall, volumes: readonly HostVolume[]): Promise<void>;
  state(id: number): Promise<HostState>;
  /** Replaces the firewall of a running host. A host that is off gets it at its next `powerOn`. */
  applyFirewall(id: number, firewall: HostFirewall): Promise<void>;
  /** Applies new settings to a load balancer's host, which has the image `load-balancer`. */
  balance(id: number, balancer: HostBalancer): Promise<void>;
  /** Adds a reserved IP to the host's public interface. */
  attachAddress(id: number, address: string): Promise<void>;
  detachAddress(id: number, address: string): Promise<void>;
  /** Makes an image of a host, with everything on its own disk. New hosts can be created from it by this name. */
  snapshot(id: number, name: string): Promise<void>;
  removeSnapshot(name: string): Promise<void>;
  /** Creates a volume, which belongs to no host yet. */
  createVolume(volume: HostVolumeSpec): Promise<void>;
  /** Removes a volume that no host has, with all its data. */
  removeVolume(id: string): Promise<void>;
  /** Makes a volume larger. A host that has it sees the new size; the file system stays as it is. */
  resizeVolume(id: string, size: number): Promise<void>;
  /** Gives a running host these volumes and unplugs all others. A mount of an unplugged volume stops working. */
  setVolumes(id: number, volumes: readonly HostVolume[]): Promise<void>;
}
