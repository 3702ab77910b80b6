import type * as pulumi from "@pulumi/pulumi";

import type { EngineStates, Failure, Survey } from "../../../components/swarm/membership/ask-managers";
import { swarmMocks } from "../../../components/testing";

type Values = Record<string, unknown>;

export interface MockOptions {
  readonly preview?: boolean;
  /** The states of the managers' engines. After a repair of these engines, the managers have a leader. */
  readonly engines?: Partial<EngineStates>;
  /** Whether a manager is outside the swarm after its repair. */
  readonly isOutside?: boolean;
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
  /** What the managers report before a join in an existing swarm. @default SURVEY */
  readonly survey?: Survey | Failure[];
  /** The tokens that the managers report to a preview. By default no manager responds. */
  readonly tokensInPreview?: Survey["tokens"];
  /** What a Python module prints on a manager. @default CERTIFICATES */
  readonly moduleResponse?: object;
  /** Why a Python module fails on a manager. By default it succeeds. */
  readonly moduleFailure?: Failure;
  /** The name of the manager that has the swarm's state in a recovery. */
  readonly survivor?: string;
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
/** The report of managers whose tokens somebody has rotated by hand. */
export const SURVEY: Survey = {
  nodes: [],
  paths: [],
  tokens: { worker: "SWMTKN-1-asked-worker", manager: "SWMTKN-1-asked-manager" },
  unlockKey: "",
  time: 1_000_000,
};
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
const ANSWERS: NonNullable<MockOptions["answers"]> = {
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

/** Returns a droplet's number, which its id and addresses are made from. */
export function serial(name: string, generation = 0): number {
  const [, pool = "", index = "0"] = /^.*?-([a-z]+)-(\d+)/.exec(name) ?? [];
  return (pool === "manager" ? 10 : 60) + Number(index) + 100 * generation;
}

/** Returns the package's own mocks, with an account that the components can check, and with values that a test can predict or change. */
export function accountMocks(options: MockOptions = {}): pulumi.runtime.Mocks & { simulatesAccount: true } {
  const mocks = swarmMocks({
    newResource: ({ type, name, inputs }) =>
      options.preview
        ? undefined
        : { id: idOf(type, name, options), state: fixedOutputs(type, name, inputs as Values, options) },
    call: ({ token, inputs }) => {
      const answer = { ...ANSWERS, ...options.answers }[token.split(":").at(-1) ?? ""];
      if (!answer) throw new Error(`no stub for the call of ${token}`);
      return answer(inputs as Values);
    },
  });
  return {
    ...mocks,
    simulatesAccount: true,
    async newResource(args) {
      const { id, state } = await mocks.newResource(args);
      if (args.type !== COMMAND || !id) return { id, state };
      const { before = "", after = "" } = options.shell ?? {};
      return {
        id,
        state: { ...state, stdout: before + fixedStdout(args.name, String(state.stdout), options) + after },
      };
    },
  };
}

function idOf(type: string, name: string, { generations }: MockOptions): string {
  return type === DROPLET ? String(7000 + serial(name, generations?.[name])) : `${name}-id`;
}

function fixedOutputs(type: string, name: string, given: Values, options: MockOptions): Values {
  switch (type) {
    case "digitalocean:index/vpc:Vpc":
      return { ...options.vpc };
    case "digitalocean:index/reservedIp:ReservedIp":
      return { ipAddress: `198.51.100.${/-\d+$/.test(name) ? serial(name) : 1}` };
    case "digitalocean:index/loadBalancer:LoadBalancer":
      return { ip: "198.51.100.9" };
    case "digitalocean:index/containerRegistries:ContainerRegistries":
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
        ipv4Address: `203.0.113.${last}`,
        ipv4AddressPrivate: `10.110.0.${last}`,
        ipv6Address: given.ipv6 === true ? `2001:db8::${last}` : "",
        vpcUuid: given.vpcUuid ?? "the-default",
        ...options.droplets?.[name],
      };
    }
    default:
      return {};
  }
}

function fixedStdout(name: string, stdout: string, { bootstrapped, bornAt, bornOn }: MockOptions): string {
  if (name.endsWith("-read-tokens")) return stdout && JSON.stringify(SECOND_TOKENS);
  if (name.endsWith("-read-autolock-key")) return "SWMKEY-1-demo";
  if (!/-bootstrap(-g\d+)?$/.test(name)) return stdout;

  const report = JSON.parse(stdout) as Values;
  const { isOfEarlierRelease, ...rotations } = bootstrapped ?? {};
  return JSON.stringify({
    clusterId: CLUSTER_ID,
    hostname: bornOn ?? report.hostname,
    address: bornAt ?? report.address,
    workerRotation: 0,
    managerRotation: 0,
    caRotation: 0,
    ...rotations,
    tokens: isOfEarlierRelease ? undefined : FIRST_TOKENS,
  });
}

/** What a manager reports as the certificates of its proxy. */
export const CERTIFICATES = { text: "the keys of the proxy" };
