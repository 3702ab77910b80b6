/**
 * The interface between the lab's API and the machines (hosts) that run droplets and load balancers.
 *
 * The API (lab/api) owns all records: ids, names, addresses, tags, rules and actions. An implementation of `Hosts` only
 * makes the machines match the records. `ContainerHosts` boots containers. `NoHosts` boots nothing, and is used to test the
 * API.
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

/** The address and port on the lab's public network at which the metadata service listens. */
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
  /** The id of a volume or snapshot to copy the content from, instead of creating a new file system. */
  readonly copyOf?: string;
}

/** A volume attached to a host, which sees it as the block device `/dev/disk/by-id/scsi-0DO_Volume_NAME`. */
export interface HostVolume {
  readonly id: string;
  readonly name: string;
  /**
   * The volume's file system, set only if the host should mount the volume automatically. DigitalOcean's images do that when
   * a volume is first attached: a systemd unit mounts it at `/mnt/NAME`, with underscores in place of hyphens.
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
  /** The public IPv6 address with its prefix length, if the droplet was created with IPv6. */
  readonly publicIpv6?: string;
  readonly privateInterface: HostInterface;
  /** The VPC's network. */
  readonly vpc: HostNetwork;
  /** The volumes that the host has when it boots. */
  readonly volumes: readonly HostVolume[];
  /** The firewall rules, which are applied before the host sends or receives any packet; see {@link HostFirewall}. */
  readonly firewall: HostFirewall;
}

/** A rule that allows or denies traffic in one direction. Tags and droplets are already resolved to addresses. */
export interface HostRule {
  /** A deny rule wins over all allow rules, even those of another firewall. */
  readonly isDeny?: boolean;
  readonly protocol: "tcp" | "udp" | "icmp";
  /** `"22"`, `"8000-9000"`, or `"all"`; ignored for icmp. */
  readonly ports: string;
  /** CIDR ranges (IPv4 or IPv6) of the senders of inbound traffic, or of the receivers of outbound traffic. */
  readonly ranges: readonly string[];
}

/**
 * The traffic that a cloud firewall allows. If `rules` is `undefined`, no firewall applies to the host and all traffic
 * passes, as on DigitalOcean. Otherwise all traffic that no rule allows is dropped, in both directions and on both
 * interfaces.
 */
export interface HostFirewall {
  /**
   * Present only for a droplet without a public network. Its `eth0` accepts no inbound connections, and allows outbound
   * traffic only if `hasNat` is true.
   */
  readonly isolated?: { readonly hasNat: boolean };
  readonly rules?: { readonly inbound: readonly HostRule[]; readonly outbound: readonly HostRule[] };
}

/** The settings of a load balancer's machine. */
export interface HostBalancer {
  readonly forwarding: readonly {
    /**
     * In `http` mode, the load balancer adds the client's address to each request. In `tcp` mode, it forwards the data
     * unchanged.
     */
    readonly mode: "http" | "tcp";
    readonly port: number;
    readonly targetPort: number;
    /** The host names for which the load balancer terminates TLS, with a certificate from the lab's own CA. */
    readonly tlsFor?: readonly string[];
  }[];
  /** The addresses of the droplets that the load balancer forwards to. */
  readonly targets: readonly string[];
  /** Whether each request is sent to the droplet with the fewest connections, instead of round robin. */
  readonly leastConnections: boolean;
  /** Whether HTTP requests are redirected to HTTPS. */
  readonly redirectToHttps: boolean;
  /** Whether the load balancer passes the client's address to droplets with the PROXY protocol. */
  readonly proxyProtocol: boolean;
  /** Whether the load balancer reuses a connection to a droplet for several requests. */
  readonly keepAlive: boolean;
  readonly idleSeconds: number;
  /**
   * The health check. With a `path`, the load balancer sends an HTTP request; without one, it only opens a TCP connection.
   */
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

/**
 * Runs the machines of droplets and load balancers. Every method is idempotent, and rejects with an `Error` that names the
 * host.
 */
export interface Hosts {
  /** Prepares the image and the public network, which all hosts share. `report` receives a progress message per step. */
  prepare(publicNetwork: HostNetwork, report: (line: string) => void): Promise<void>;
  createNetwork(network: HostNetwork): Promise<void>;
  removeNetwork(network: HostNetwork): Promise<void>;
  /**
   * Boots a host. Resolves when its operating system is running, without waiting for cloud-init.
   * @throws If the host exits during boot.
   */
  create(spec: HostSpec): Promise<void>;
  /** Removes a host with its disk. */
  remove(id: number): Promise<void>;
  /**
   * Powers a host off and releases its volumes. `powerOn` attaches them again.
   * @param gracefully - Whether to shut the operating system down. Otherwise the host is killed, and unwritten data is lost.
   * @throws If the operating system does not shut down in time.
   */
  powerOff(id: number, gracefully?: boolean): Promise<void>;
  /** Starts a host that is off, with these volumes. `firewall` is applied before the host sends or receives any packet. */
  powerOn(id: number, firewall: HostFirewall, volumes: readonly HostVolume[]): Promise<void>;
  state(id: number): Promise<HostState>;
  /** Replaces the firewall of a running host. A host that is off gets it at its next `powerOn`. */
  applyFirewall(id: number, firewall: HostFirewall): Promise<void>;
  /** Applies new settings to a load balancer's host, which has the image `load-balancer`. */
  balance(id: number, balancer: HostBalancer): Promise<void>;
  /** Adds a reserved IP to the host's public interface. */
  attachAddress(id: number, address: string): Promise<void>;
  detachAddress(id: number, address: string): Promise<void>;
  /** Saves a host's disk as an image, from which new hosts can be created under this name. */
  snapshot(id: number, name: string): Promise<void>;
  removeSnapshot(name: string): Promise<void>;
  /** Creates a volume that is not attached to any host. */
  createVolume(volume: HostVolumeSpec): Promise<void>;
  /** Removes a detached volume and all its data. */
  removeVolume(id: string): Promise<void>;
  /** Enlarges a volume. The attached host sees the new device size, but the file system is not resized. */
  resizeVolume(id: string, size: number): Promise<void>;
  /** Attaches these volumes to a running host and detaches all others. Mounts of a detached volume stop working. */
  setVolumes(id: number, volumes: readonly HostVolume[]): Promise<void>;
}
