import * as path from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";

import * as pulumi from "@pulumi/pulumi";

import * as git from "../../../components/common/git";
import * as silence from "../../../components/ssh/silence";
import * as managers from "../../../components/swarm/membership/ask-managers";
import * as repairs from "../../../components/swarm/membership/repair-host";
import { accountMocks, CERTIFICATES, COMMAND, type MockOptions, SURVEY } from "./mock-cloud";
import { Stillness } from "./stillness";
import { unwrap } from "./unwrap";

export { nodeIdOf } from "../../../components/testing/scripts";
export {
  CLUSTER_ID,
  COMMAND,
  DROPLET,
  FIRST_TOKENS,
  type MockOptions,
  RUNNING,
  SECOND_TOKENS,
  SURVEY,
} from "./mock-cloud";

/** The registration of one resource. */
export interface Recorded {
  readonly type: string;
  readonly name: string;
  /** Type and name of the parent, `NodePool demo-web`; empty for a resource without one. */
  readonly parent: string;
  /** The inputs, with secrets unwrapped and unknown values as `<unknown>`. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Paths of the inputs that were sent as secrets: `stdin`, `connection`. */
  readonly secrets: readonly string[];
  /** Types and names of the resources that it depends on, through inputs or `dependsOn`. */
  readonly dependencies: readonly string[];
  /** The dependencies of each input. */
  readonly inputDependencies: Readonly<Record<string, readonly string[]>>;
  readonly ignoreChanges: readonly string[];
  readonly additionalSecretOutputs: readonly string[];
  readonly replaceOnChanges: readonly string[];
  /** Type and name of the resource that it is deleted with. */
  readonly deletedWith: string;
  readonly deleteBeforeReplace: boolean;
  /** The names in its aliases. */
  readonly aliases: readonly string[];
  /** The value whose change replaces the resource. */
  readonly replacementTrigger?: unknown;
  readonly protect: boolean;
  /** Type and name of the provider; empty for the default one. */
  readonly provider: string;
  readonly retainOnDelete: boolean;
  /** The time limit for its deletion; empty for the provider's default. */
  readonly deleteTimeout: string;
  /** The positions of its registration's start and end among those of all resources. */
  readonly started: number;
  finished: number;
}

/** All that a program has registered under mocks. */
export interface Recording {
  readonly resources: Recorded[];
  /** Type and name of every resource, and its parent's, in alphabetical order. */
  readonly tree: () => string[];
  readonly list: () => string[];
  readonly get: (name: string, type?: string) => Recorded;
  readonly commands: () => Recorded[];
  /** The outputs of all resources by URN, as the next `up` finds them in the state. */
  readonly state: Record<string, { outputs: Record<string, unknown> }>;
  readonly warnings: string[];
  /** For each time that the program has asked the managers, the addresses that it has logged in to. */
  readonly surveys: string[][];
  /** What the program has done on the managers before their joins. */
  readonly preparations: string[];
  /** The Python modules that the program has run on managers, each with the resources that were registered by its end. */
  readonly moduleRuns: { module: string; host: string; values: object; registered: string[] }[];
  /** The provider functions that were called, by the last part of their token, and the provider that each was sent to. */
  readonly calls: { readonly name: string; readonly provider: string }[];
}

interface Request {
  getType(): string;
  getName(): string;
  getParent(): string;
  getObject(): { toJavaScript(): Record<string, unknown> };
  getDependenciesList(): string[];
  getPropertydependenciesMap(): { entries(): Iterable<[string, { getUrnsList(): string[] }]> };
  getIgnorechangesList(): string[];
  getAdditionalsecretoutputsList(): string[];
  getReplaceonchangesList(): string[];
  getDeletedwith(): string;
  getDeletebeforereplace(): boolean;
  getAliasesList(): { getUrn(): string; getSpec(): { getName(): string } | undefined }[];
  getReplacementTrigger(): { toJavaScript(): unknown } | undefined;
  getProtect(): boolean | undefined;
  getProvider(): string;
  getRetainondelete(): boolean;
  getCustomtimeouts(): { getDelete(): string } | undefined;
}
type Callback = (error: unknown, response: unknown) => void;
interface Outputs {
  getUrn(): string;
  getObject?(): { toJavaScript(): object };
  getOutputs?(): { toJavaScript(): object };
}
interface Monitor {
  registerResourceOutputs(request: Outputs, callback: Callback): void;
  registerResource(request: Request, callback: Callback): Promise<void>;
}

const ROOT = path.resolve(__dirname, "../../..");
const { originOf } = git;
let ownOrigin: git.Origin | undefined;

/** Asks Git about this repository only once for each test file. A test's own repository can change. */
const originOnce = (folder: string) =>
  path.relative(ROOT, folder).startsWith("..") ? originOf(folder) : (ownOrigin ??= originOf(ROOT));

/** Decides a resource's ID and outputs in place of Pulumi's engine. `create` returns those of a new resource. */
export type Engine = (
  resource: Recorded,
  create: () => Promise<pulumi.runtime.MockResourceResult>,
) => Promise<pulumi.runtime.MockResourceResult>;

/** Turns off what the SDK records for its own error messages. `quiet` turns stack traces on again. */
export function stopTracing(): void {
  // Pulumi takes a stack trace for every promise and resource, and Jest maps each to its source. That takes two thirds of the time.
  Error.stackTraceLimit = 0;
  Object.assign(jest.requireActual<object>("@pulumi/pulumi/runtime/stackTrace"), { getStackTrace: () => [] });
  // The SDK also records each promise, to explain a program that ends too early.
  Object.assign(jest.requireActual<object>("@pulumi/pulumi/runtime/debuggable"), {
    debuggablePromise: (promise: Promise<unknown>) => promise,
  });
}

/** Starts a new recording of the resources that are made from now on. */
export async function startRecording(options: MockOptions = {}, engine?: Engine): Promise<Recording> {
  stopTracing();
  // `SSH_AUTH_SOCK` of this machine may name an SSH agent that is gone.
  delete process.env.SSH_AUTH_SOCK;
  const resources: Recorded[] = [];
  const calls: Recording["calls"] = [];
  const stillness = new Stillness(options.slow ?? []);
  const mocks = accountMocks(options);
  await pulumi.runtime.setMocks(
    {
      ...mocks,
      newResource: async args => {
        const resource = resources.findLast(({ type, name }) => type === args.type && name === args.name);
        if (options.slow?.includes(args.name)) await stillness.reached(args.name);
        const create = async () => mocks.newResource(args);
        return engine && resource && args.custom ? engine(resource, create) : create();
      },
      call: args => {
        calls.push({ name: short(args.token), provider: label(args.provider ?? "") });
        return mocks.call(args);
      },
    },
    "digitalocean-swarm",
    "test",
    options.preview ?? false,
    "organization",
  );
  const state: Recording["state"] = {};
  record(pulumi.runtime.getMonitor() as unknown as Monitor, resources, state, stillness);
  jest.spyOn(silence, "isPortOpen").mockResolvedValue(!options.areOff);
  const surveys: string[][] = [];
  const preparations: string[] = [];
  jest.spyOn(managers, "surveySwarm").mockImplementation(hosts => {
    surveys.push(hosts.map(({ login }) => login.host));
    const isRepaired = preparations.length > 0 && options.engines !== undefined;
    return Promise.resolve(isRepaired ? SURVEY : (options.survey ?? SURVEY));
  });
  jest.spyOn(managers, "askForTokens").mockResolvedValue(options.tokensInPreview);
  const survivor = { isManager: true, clusterId: "", state: "active", error: "" };
  jest.spyOn(managers, "engineStates").mockResolvedValue({
    states: new Map(options.survivor ? [[options.survivor, survivor]] : []),
    failures: [],
    ...options.engines,
  });
  jest.spyOn(repairs, "repairHost").mockImplementation((_, { name }) => {
    preparations.push(`repair ${name}`);
    return Promise.resolve({ isOutside: options.isOutside ?? false });
  });
  jest.spyOn(managers, "demoteManagers").mockImplementation((hosts, _, ids) => {
    preparations.push(`demote ${ids.join(" ")} on ${hosts.map(({ name }) => name).join(" or ")}`);
    return Promise.resolve([]);
  });
  const moduleRuns: Recording["moduleRuns"] = [];
  const list = () => resources.map(({ type, name }) => `${short(type)} ${name}`).sort();
  jest.spyOn(managers, "runModuleOn").mockImplementation(async ({ login }, module, values) => {
    // Whatever does not wait for a write or for the proxy gets the time to overtake it.
    if ("copy" in values || module === "await_proxy") await stillness.reached(module);
    moduleRuns.push({ module, host: login.host, values, registered: list() });
    return options.moduleFailure ?? { response: options.moduleResponse ?? CERTIFICATES };
  });
  jest.spyOn(git, "originOf").mockImplementation(originOnce);
  // A test that reads the notes has its own mock.
  if (!jest.isMockFunction(pulumi.log.info)) jest.spyOn(pulumi.log, "info").mockResolvedValue();
  const warnings: string[] = [];
  jest.spyOn(pulumi.log, "warn").mockImplementation(message => {
    warnings.push(message);
    return Promise.resolve();
  });
  return {
    resources,
    state,
    warnings,
    surveys,
    preparations,
    moduleRuns,
    calls,
    tree: () => resources.map(({ type, name, parent }) => `${short(type)} ${name} < ${parent}`).sort(),
    list,
    commands: () => resources.filter(({ type }) => type === COMMAND),
    get: (name, type = "") => {
      const found = resources.filter(one => one.name === name && one.type.endsWith(type));
      if (found.length !== 1 || !found[0]) throw new Error(`${found.length} resources ${type} "${name}"`);
      return found[0];
    },
  };
}

function record(
  monitor: Monitor,
  resources: Recorded[],
  state: Recording["state"],
  stillness: Stillness,
): void {
  let clock = 0;
  const keep = (of: Outputs, id?: string) => {
    const values = unwrap((of.getObject?.() ?? of.getOutputs?.())?.toJavaScript() ?? {}, "", []) as object;
    state[of.getUrn()] = { outputs: { ...values, id } };
  };
  monitor.registerResourceOutputs = (request, callback) => {
    keep(request);
    callback(null, {});
  };
  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, callback) => {
    const secrets: string[] = [];
    const entry: Recorded = {
      type: request.getType(),
      name: request.getName(),
      parent: label(request.getParent()),
      inputs: unwrap(request.getObject().toJavaScript(), "", secrets) as Record<string, unknown>,
      secrets,
      dependencies: [...new Set(request.getDependenciesList().map(label))].sort(),
      inputDependencies: Object.fromEntries(
        [...request.getPropertydependenciesMap().entries()].map(([key, urns]) => [
          key,
          urns.getUrnsList().map(label).sort(),
        ]),
      ),
      ignoreChanges: request.getIgnorechangesList(),
      additionalSecretOutputs: request.getAdditionalsecretoutputsList(),
      replaceOnChanges: request.getReplaceonchangesList(),
      deletedWith: label(request.getDeletedwith()),
      deleteBeforeReplace: request.getDeletebeforereplace(),
      aliases: request
        .getAliasesList()
        .map(alias => alias.getSpec()?.getName() ?? alias.getUrn().replace(/.*::/, "")),
      replacementTrigger: request.getReplacementTrigger()?.toJavaScript(),
      protect: request.getProtect() ?? false,
      provider: label(request.getProvider()),
      retainOnDelete: request.getRetainondelete(),
      deleteTimeout: request.getCustomtimeouts()?.getDelete() ?? "",
      started: clock++,
      finished: Infinity,
    };
    resources.push(entry);
    stillness.moved();
    return register(request, (error, response) => {
      entry.finished = clock++;
      if (!error) keep(response as Outputs, (response as { getId(): string }).getId());
      stillness.moved();
      callback(error, response);
    });
  };
}

/** Returns the type and name in a URN: `Droplet demo-web-0`. */
function label(urn: string): string {
  const [, , type = "", name = ""] = urn.split("::");
  return urn && `${short(type)} ${name}`;
}
const short = (type: string) => type.split(":").at(-1) ?? "";

const STACK_FRAMES = Error.stackTraceLimit;

/** Waits until every registration is over, including those that an `apply` starts. */
export async function quiet(): Promise<void> {
  for (let round = 0; round < 3; round++) {
    await pulumi.runtime.disconnect();
    await nextTurn();
  }
  Error.stackTraceLimit = STACK_FRAMES;
}

/** Returns an Output's value; rejects when the Output failed, which `apply` never does. */
export async function valueOf<T>(output: pulumi.Output<T>): Promise<T> {
  return (output as unknown as { promise(): Promise<T> }).promise();
}

export async function isSecret(output: pulumi.Output<unknown>): Promise<boolean> {
  return (output as unknown as { isSecret: Promise<boolean> }).isSecret;
}
