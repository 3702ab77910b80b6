/** Extracts facts about `SwarmStack`s from the Pulumi state saved by the last update. */
import type { Origin } from "../common/git";
import { oncePerRun } from "../common/run";
import { type CommandOutputs, type LastLogin, type LastStack, stacksIn } from "./commands";
import { lastStateOf } from "./components";
import { attemptInUpload } from "./legacy";
import { lastState } from "./read";
import type { LastState } from "./state";

/** The part of a deployment's input that a preview compares. Secret. */
export interface Deployment {
  readonly compose: unknown;
  readonly contents: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly redeploy?: string;
  readonly prune?: boolean;
  readonly origin?: Origin;
  /** The IDs of the hazards that run: see applications/stack/hazards.ts. LEGACY: versions up to 0.12.0 record none. */
  readonly hazards?: readonly string[];
  /** The `hazards` of all earlier deployments, to which a `rollback` may return. Absent if any of them recorded none. */
  readonly earlier_hazards?: readonly string[];
  /** See applications/stack/lost-env-files.ts. LEGACY: versions up to 0.12.0 record none. */
  readonly env_sources?: readonly EnvSource[];
  /** The values of env files and of secret variables. */
  readonly hidden?: readonly string[];
  /** The hash of each built image's sources, by the image's name. */
  readonly sources?: Readonly<Record<string, string>>;
  /** See applications/stack/build/tags.ts. LEGACY: versions up to 0.13.0 record none. */
  readonly build_salt?: string;
}

/** An env file that a deployment has read. */
export interface EnvSource {
  /** The path, relative to the program's folder. */
  readonly file: string;
  /** The service that has the file as an optional `env_file`. Absent for a file that provides `${NAME}`. */
  readonly service?: string;
  readonly names: string[];
}

/** A deployment with hashes for values. They have no key, so they are as secret as the values. */
export interface Snapshot extends Omit<Deployment, "compose" | "contents" | "hidden" | "sources"> {
  readonly services: Readonly<Record<string, ServiceSnapshot>>;
}

export interface ServiceSnapshot {
  readonly settings: Readonly<Record<string, string>>;
  readonly variables: Readonly<Record<string, string>>;
  /** The variables of each mounted env file, by the file's key in `settings`. */
  readonly envFiles: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/** A successful deployment, and the services that later ones have tried to change. */
export interface Attempts {
  readonly before: Snapshot;
  readonly touched: readonly string[];
  /** The hazards of the later deployments. A deployment begins only if each of its hazards already ran. */
  readonly accepted?: readonly string[];
}

/** What Pulumi's state remembers of a stack's data. See applications/stack/mounts.ts. */
export interface SavedMounts {
  /** The Docker stack's name in the swarm. */
  readonly stack: string;
  /** The volumes and host paths that any deployment of the stack was to mount. */
  readonly mounts: readonly string[];
  /** The swarm of the last deployment. Set only for a cluster in another Pulumi stack. */
  readonly clusterId?: string;
  /** Set when a deployment follows a successful one, whose Command a failure would remove from the state. */
  readonly wasDeployed?: true;
  /** The trigger of the last deployment that was begun. */
  readonly attempt?: string;
  /** If the last attempt has succeeded, `before` is the successful deployment before that attempt. */
  readonly attempts?: Attempts;
  /** LEGACY: versions up to 0.12.0 do not save it. */
  readonly recovery?: SavedRecovery;
  /** Absent if the stack has never built an image. LEGACY: versions up to 0.13.0 do not save it. */
  readonly images?: SavedImages;
}

/** What decides the tags of a stack's built images, besides their sources. See applications/stack/build/tags.ts. */
export interface SavedImages {
  /** Whether a base image has ever made a build's whole context its sources. */
  readonly hasUnknownBase: boolean;
  /** The base images that had no `ONBUILD` instruction when they were last inspected. */
  readonly plainBases: readonly string[];
  /** LEGACY: the tags that version 0.13.0 gave the sources at the time of the upgrade, by their present tags. */
  readonly formerTags: Readonly<Record<string, string>>;
  /** LEGACY: the same for the hashes that a hold compares. */
  readonly formerCodeHashes: Readonly<Record<string, string>>;
  /** LEGACY: identifies the LFS pointers and the empty submodules in the images that ran at that time. */
  readonly formerlyMissing: readonly string[];
}

/** What the last deployment that was begun knew about a recovery or a restore. See applications/stack/recovery.ts. */
export interface SavedRecovery {
  /** The value of `swarm.generation`, if the cluster is in the same program. */
  readonly generation?: number;
  /** Whether the deployment was to bring the stack into a new swarm. */
  readonly isUnderWay: boolean;
  /** The stacks that the restore of the cluster covers. */
  readonly restoredStacks: readonly string[];
}

/**
 * The deployment history of one Docker stack, and the list of stacks that were removed from the program. Both come from
 * the last Pulumi state.
 */
export interface StackHistory {
  /** Whether the state could be read. */
  readonly isKnown: boolean;
  /** Whether the last state has no Docker stack with this name. */
  readonly isNew: boolean;
  /**
   * The Docker stacks that are in the last state but no longer in the program. A stack that looks new may really be one
   * of these stacks under a new name.
   */
  readonly removed: readonly LastStack[];
  /** The number of the next deployment attempt. It increases if the last attempt was begun and then failed. */
  readonly attempt: number;
  /** The triggers of the last deployment that succeeded. */
  readonly deployedFor?: readonly string[];
  /** The triggers of the last upload of the scripts. */
  readonly uploadedFor?: readonly string[];
  /** Whether the last attempt has succeeded. */
  readonly hasSucceeded: boolean;
  /** The input of the last successful deployment, if the state still has its Command. */
  readonly deployment?: Deployment;
  readonly login?: LastLogin;
  /** The ID of the droplet that had the address of `login`, if that droplet is in this Pulumi stack. */
  readonly managerId?: number;
  /** The keys of the volumes that the last deployment created from local folders. */
  readonly folders: readonly string[];
  /** Absent if the stack is new. LEGACY: also absent if the state has format 4 or lower. */
  readonly savedMounts?: SavedMounts;
}

const namesInProgram = oncePerRun(() => new Set<string>());

/**
 * Registers that the program declares a Docker stack, and returns the stack's history. Reading the state is asynchronous,
 * so by the time it finishes, every stack that the program creates synchronously has been registered.
 *
 * @param namePrefix - The Pulumi name of the `SwarmStack`.
 * @param name - The Docker stack's name in the swarm.
 */
export async function historyOf(namePrefix: string, name: string): Promise<StackHistory> {
  namesInProgram().add(name);
  const state = await lastStateOf("stack", namePrefix);
  const lastStacks = stacksIn(state);

  const mountsByCommand = savedMountsOf(state);
  const ownMounts = mountsByCommand.get(`${namePrefix}-stack-mounts`);
  const uploadedFor = state
    .byName<CommandOutputs>("CopyToRemote")
    .get(`${namePrefix}-stack-scripts`)?.triggers;
  // An attempt's trigger has the form `HASH #NUMBER`. If the attempt has succeeded, the deploy Command has that trigger
  // too.
  const lastAttempt = ownMounts?.attempt ?? attemptInUpload(uploadedFor) ?? "#0";
  const deployedFor = state.byName<CommandOutputs>("Command").get(`${namePrefix}-stack-deploy`)?.triggers;

  // The deploy Command's second trigger holds the settings of the last deployment: see applications/stack/triggers.ts.
  const settings = deployedFor?.[1] as { readonly versions?: { readonly folders?: object } } | undefined;
  const namesakes = lastStacks.filter(stack => stack.name === name);
  const lastStack = namesakes.find(stack => stack.namePrefix === namePrefix) ?? namesakes.at(0);
  const stdin =
    lastStack && state.byName<CommandOutputs>("Command").get(`${lastStack.namePrefix}-stack-deploy`)?.stdin;

  // A `SwarmStack` that was renamed without an alias has no triggers under its new name.
  const hasSucceeded = deployedFor?.includes(lastAttempt) ?? stdin !== undefined;
  return {
    // Without an alias, a renamed `SwarmStack` finds its saved mounts by the name in the swarm.
    savedMounts: ownMounts ?? [...mountsByCommand.values()].find(({ stack }) => stack === name),
    isKnown: state.readError === undefined,
    isNew: !lastStack,
    removed: undeclaredStacks(state),
    attempt: Number(lastAttempt.split("#")[1]) + (deployedFor?.includes(lastAttempt) ? 0 : 1),
    deployedFor,
    uploadedFor,
    hasSucceeded,
    deployment: stdin ? (JSON.parse(stdin) as Deployment) : undefined,
    login: lastStack?.login,
    managerId: dropletAt(state, lastStack?.login?.host),
    folders: Object.keys(settings?.versions?.folders ?? {}),
  };
}

/** Returns the ID of the droplet that had an address, either as its reserved IP or as its own address. */
function dropletAt(state: LastState, address?: string): number | undefined {
  const assignment = state
    .all<{ ipAddress: string; dropletId: number }>("ReservedIpAssignment")
    .find(({ outputs }) => outputs.ipAddress === address);
  const droplet = state
    .all<{ id: string; ipv4Address: string; ipv4AddressPrivate: string }>("Droplet")
    .find(({ outputs }) => [outputs.ipv4Address, outputs.ipv4AddressPrivate].includes(address));
  return assignment?.outputs.dropletId ?? (droplet && Number(droplet.outputs.id));
}

const stacksInProgram = oncePerRun(() => [] as { cluster: object; name: string }[]);

/** @param name - The Docker stack's name in the swarm. */
export function registerStack(cluster: object, name: string): void {
  stacksInProgram().push({ cluster, name });
}

/** The names of the stacks that the program has declared on a cluster so far. */
export interface ClusterStacks {
  readonly declared: string[];
  /** Those that were ever deployed successfully. */
  readonly deployed: string[];
}

/** Returns the names of the stacks that the program has declared on a cluster, and of those that were ever deployed. */
export async function stacksOn(cluster: object): Promise<ClusterStacks> {
  const declared = stacksInProgram().flatMap(stack => (stack.cluster === cluster ? stack.name : []));

  // Find the stacks by their names in the swarm. Following their aliases would deadlock if their parent depends on the cluster.
  const state = await lastState();
  const commands = state.byName<CommandOutputs>("Command");
  const savedMounts = [...savedMountsOf(state).values()];
  // A successful deployment leaves its Command in the state. `wasDeployed` remembers that success after a later failure.
  const wasDeployed = ({ name, namePrefix }: LastStack) =>
    commands.get(`${namePrefix}-stack-deploy`)?.triggers !== undefined ||
    savedMounts.some(saved => saved.stack === name && saved.wasDeployed);
  const deployed = stacksIn(state).filter(wasDeployed);
  return { declared, deployed: declared.filter(name => deployed.some(stack => stack.name === name)) };
}

/** Returns the Docker stacks in a state that the program has not declared so far. */
export function undeclaredStacks(state: LastState): LastStack[] {
  return stacksIn(state).filter(({ name }) => !namesInProgram().has(name));
}

/** Returns the volumes and host paths that the last state records for any stack. */
export async function lastMounts(): Promise<string[]> {
  return [...savedMountsOf(await lastState()).values()].flatMap(({ mounts }) => mounts);
}

/** Returns the names of the stacks that were declared when a restore of their cluster began. */
export async function stacksBeingRestored(): Promise<string[]> {
  const saved = [...savedMountsOf(await lastState()).values()];
  return [...new Set(saved.flatMap(({ recovery }) => recovery?.restoredStacks ?? []))];
}

/** Returns the saved mounts of each stack, keyed by the name of the local Command that stores them. */
function savedMountsOf(state: LastState): Map<string, SavedMounts> {
  return new Map(
    state
      .all<CommandOutputs>("local Command")
      .flatMap(({ name, outputs: { stdin } }) =>
        name.endsWith("-stack-mounts") && stdin ? [[name, JSON.parse(stdin) as SavedMounts] as const] : [],
      ),
  );
}

/** Returns the logins with which the stacks were deployed. */
export async function lastLogins(): Promise<LastLogin[]> {
  return stacksIn(await lastState()).flatMap(({ login }) => login ?? []);
}
