import { unwrap } from "./unwrap";

export interface MockOptions {
  readonly preview?: boolean;
  /** Whether no host answers SSH. */
  readonly areOff?: boolean;
  /** A number for each droplet's name. Another number gives the droplet another ID and other addresses. */
  readonly generations?: Readonly<Record<string, number>>;
  /** The droplets' properties that differ from what the program asks for. */
  readonly droplets?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** The report of the bootstrap. */
  readonly bootstrapped?: {
    readonly workerRotation?: number;
    readonly managerRotation?: number;
    readonly caRotation?: number;
    /** Whether an earlier release made the report, which then has no join tokens. */
    readonly isOfEarlierRelease?: boolean;
  };
  /** Address that the swarm was initialised at; by default the first manager's current one. */
  readonly bornAt?: string;
  /** The managers' list of the nodes that they know. */
  readonly members?: string;
  /** The output of the hosts' login shells before each answer, and after it. */
  readonly shell?: { readonly before: string; readonly after: string };
  /** Hostname of the host that initialised the swarm; by default the first manager's. */
  readonly bornOn?: string;
  /** The outputs of a new VPC. */
  readonly vpc?: { readonly ipRange?: string; readonly default?: boolean };
  /** The results of provider functions, by the last part of their token: `getVpc`. */
  readonly answers?: Readonly<Record<string, (inputs: Record<string, unknown>) => object>>;
  /** Names of resources that take long. They finish in this order, each when no other registration makes progress. */
  readonly slow?: readonly string[];
}

export const FIRST_TOKENS = { worker: "SWMTKN-1-first-worker", manager: "SWMTKN-1-first-manager" };
/** The join tokens after a rotation. */
export const SECOND_TOKENS = { worker: "SWMTKN-1-second-worker", manager: "SWMTKN-1-second-manager" };
export const CLUSTER_ID = "cluster0000000000000000000";
export const COMMAND = "command:remote:Command";
export const DROPLET = "digitalocean:index/droplet:Droplet";

const SIZES = [
  "s-1vcpu-1gb",
  "s-1vcpu-2gb",
  "s-2vcpu-2gb",
  "s-2vcpu-4gb",
  "s-4vcpu-8gb",
  "s-8vcpu-16gb",
  "c-2",
  "c-4",
];

/** The answers of an account in which the cluster `demo` has a droplet. */
export const RUNNING = {
  getDroplets: () => ({
    droplets: [{ id: 1, name: "demo-manager-0", vpcUuid: "the-default", tags: ["demo-tag"], volumeIds: [] }],
  }),
};

/** The default results of provider functions. */
export const ANSWERS: NonNullable<MockOptions["answers"]> = {
  getVpc: ({ id = "the-default" }) => ({ id, region: "fra1", ipRange: "10.114.0.0/20" }),
  getReservedIp: () => ({ region: "fra1" }),
  // The cluster is new.
  getDroplets: () => ({ droplets: [] }),
  getSizes: () => ({
    sizes: SIZES.map(slug => ({ slug, available: true, regions: ["fra1", "nyc3"], disk: 50 })),
  }),
  getImage: () => ({ regions: ["fra1", "nyc3"], minDiskSize: 7 }),
  getSshKeys: () => ({ sshKeys: [512190, 12345].map(id => ({ id, fingerprint: "12:34" })) }),
  getDomains: () => ({ domains: [{ name: "example.org" }, { name: "ample.com" }] }),
  getRecords: () => ({
    records: [
      { name: "www", type: "A" },
      { name: "@", type: "MX" },
    ],
  }),
  getAccount: () => ({ status: "active", dropletLimit: 10_000 }),
  readStackResourceOutputs: () => ({ outputs: {} }),
};

/** Returns the node ID of the host with this address. */
export const nodeIdOf = (address: string) => address.replaceAll(".", "x").padStart(25, "0");

/** Returns a droplet's number, which its id and addresses are made from. */
export function serial(name: string, generation = 0): number {
  const [, pool = "", index = "0"] = /^.*?-([a-z]+)-(\d+)/.exec(name) ?? [];
  return (pool === "manager" ? 10 : 60) + Number(index) + 100 * generation;
}

export function idOf(type: string, name: string, { generations }: MockOptions): string {
  return type === DROPLET ? String(7000 + serial(name, generations?.[name])) : `${name}-id`;
}

/** Returns the outputs that a resource has in addition to its inputs. */
export function outputs(
  type: string,
  name: string,
  given: Record<string, unknown>,
  options: MockOptions,
): Record<string, unknown> {
  switch (type) {
    case "tls:index/privateKey:PrivateKey":
      return {
        publicKeyOpenssh: `ssh-ed25519 PUBLIC-${name}\n`,
        privateKeyOpenssh: `PRIVATE-${name}\n`,
        privateKeyPem: `KEY-${name}`,
      };
    case "tls:index/certRequest:CertRequest":
      return { certRequestPem: `REQUEST-${name}` };
    case "tls:index/selfSignedCert:SelfSignedCert":
    case "tls:index/locallySignedCert:LocallySignedCert":
      return { certPem: `CERTIFICATE-${name}` };
    case "digitalocean:index/sshKey:SshKey":
      return { fingerprint: `fingerprint-${name}`, name };
    case "digitalocean:index/volume:Volume":
      return { name, volumeUrn: `do:volume:${name}` };
    case "digitalocean:index/tag:Tag":
      return { name: `${name}-tag` };
    case "digitalocean:index/vpc:Vpc":
      return { ipRange: "10.116.0.0/20", default: false, ...given, ...options.vpc };
    case "digitalocean:index/reservedIp:ReservedIp":
      return { ipAddress: "198.51.100.1" };
    case "digitalocean:index/loadBalancer:LoadBalancer":
      return { ip: "198.51.100.9" };
    case "digitalocean:index/certificate:Certificate":
      return { name };
    case "digitalocean:index/containerRegistry:ContainerRegistry":
      return { endpoint: `registry.digitalocean.com/${String(given.name)}` };
    case "digitalocean:index/containerRegistryDockerCredentials:ContainerRegistryDockerCredentials":
      return {
        dockerCredentials: JSON.stringify({
          auths: { "registry.digitalocean.com": { auth: btoa("t:o:k") } },
        }),
      };
    case DROPLET: {
      const generation = options.generations?.[name] ?? 0;
      const last = serial(name, generation);
      return {
        name: `${name}-${String(generation).padStart(7, "0")}`,
        dropletUrn: `do:droplet:${idOf(type, name, options)}`,
        ipv4Address: `203.0.113.${last}`,
        ipv4AddressPrivate: `10.110.0.${last}`,
        ipv6Address: given.ipv6 === true ? `2001:db8::${last}` : "",
        vpcUuid: given.vpcUuid ?? "the-default",
        ...options.droplets?.[name],
      };
    }
    case COMMAND: {
      const { before, after } = options.shell ?? { before: "", after: "" };
      return { stdout: before + stdout(name, given, options) + after };
    }
    default:
      return {};
  }
}

function stdout(
  name: string,
  inputs: Record<string, unknown>,
  { bootstrapped, bornAt, bornOn, members = '[{"id":"stranger"}]' }: MockOptions,
): string {
  if (/-bootstrap(-g\d+)?$/.test(name)) {
    const {
      workerRotation = 0,
      managerRotation = 0,
      caRotation = 0,
      isOfEarlierRelease,
    } = bootstrapped ?? {};
    const { advertise, report } = JSON.parse(plain(inputs.stdin)) as { advertise: string; report: string };
    const address = bornAt ?? advertise;
    const hostname = bornOn ?? (JSON.parse(report) as { host: string }).host;
    return JSON.stringify({
      clusterId: CLUSTER_ID,
      hostname,
      address,
      workerRotation,
      managerRotation,
      caRotation,
      ...(isOfEarlierRelease ? {} : { tokens: FIRST_TOKENS }),
    });
  }
  if (name.endsWith("-rotation")) return JSON.stringify(SECOND_TOKENS);
  if (name.endsWith("-members")) return members;
  if (name.endsWith("-stack-deploy")) return JSON.stringify([{ name, image: "web", replicas: 1, ports: [] }]);
  if (name.endsWith("-unlock-key")) return "SWMKEY-1-demo";
  if (name.endsWith("-join"))
    return nodeIdOf(
      (JSON.parse(plain(inputs.stdin)) as { advertise: string }).advertise.replace(/:\d+$/, ""),
    );
  return "";
}

const plain = (value: unknown) => String(unwrap(value, "", []));
