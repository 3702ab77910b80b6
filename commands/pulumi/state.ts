/** Reads the state of a stack with `pulumi stack export`. */
import { revealSecrets } from "../../components/last-state/secrets";
import { announceStack } from "../common/print";
import { parse, pulumi, readFileOrStdin, type Source } from "./cli";

/** A resource in the state, with the fields that are used here. */
export interface StateResource {
  readonly urn: string;
  readonly type: string;
  readonly parent?: string;
  readonly deletedWith?: string;
  readonly id?: string;
  /** The URN and the ID of the resource's provider, joined by `::`. */
  readonly provider?: string;
  /** Whether Pulumi has begun an operation on the resource, and has not saved its result. */
  readonly isPending?: boolean;
  /** Whether the resource was replaced and is pending deletion. */
  readonly delete?: boolean;
  /** Whether Pulumi only reads the resource, and never deletes it. */
  readonly external?: boolean;
  /** Whether the resource stays in the account when Pulumi removes it. */
  readonly retainOnDelete?: boolean;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
}

export const DROPLET = "digitalocean:index/droplet:Droplet";
const STACK = "pulumi:pulumi:Stack";
const TAG = "digitalocean:index/tag:Tag";

/** Reads all resources of a stack. Their secrets stay encrypted. */
export async function readState(source: Source): Promise<readonly StateResource[]> {
  return parseAndAnnounceState(await pulumi(source, ["stack", "export"])).state;
}

/** A stack's outputs and resources, with secrets in clear text. */
export interface Stack {
  readonly outputs: Readonly<Record<string, unknown>>;
  /** Empty with `--outputs`. */
  readonly state: readonly StateResource[];
  /** The resources that a running or interrupted deployment was creating, updating or deleting. */
  readonly pending?: readonly StateResource[];
}

/** Reads a stack with one run of Pulumi, or its outputs from a file. */
export async function readStack(source: Source): Promise<Stack> {
  const { outputs: file } = source;
  if (file !== undefined)
    return { outputs: parse(await readFileOrStdin(file), file === "-" ? "stdin" : file), state: [] };
  const { state, pending } = parseAndAnnounceState(
    await pulumi(source, ["stack", "export", "--show-secrets"]),
  );
  return { outputs: state.find(({ type }) => type === STACK)?.outputs ?? {}, state, pending };
}

export interface Deployment {
  readonly resources?: readonly StateResource[];
  readonly pending_operations?: readonly { readonly resource: StateResource }[];
  /** `owner` is the stack's organization, if Pulumi Cloud encrypts its secrets. */
  readonly secrets_providers?: { readonly state?: { readonly owner?: string } };
}

/**
 * Parses the resources from the output of `pulumi stack export`, and tells the user which Pulumi stack they
 * belong to.
 */
function parseAndAnnounceState(exported: string): Omit<Stack, "outputs"> {
  const { deployment } = parse(exported, "`pulumi stack export`", "pulumi stack export", revealSecrets) as {
    deployment?: Deployment;
  };
  announceStackOf(deployment);
  const pending = deployment?.pending_operations?.map(({ resource }) => resource) ?? [];
  const state = (deployment?.resources ?? []).map(resource =>
    pending.some(({ urn }) => urn === resource.urn) ? { ...resource, isPending: true } : resource,
  );
  return { state, pending };
}

/** Calls {@link announceStack} with the stack's name from an exported state, which saves a run of Pulumi. */
export function announceStackOf({ resources = [], secrets_providers: provider }: Deployment = {}): void {
  const stack = /^urn:pulumi:([^:]+)::/.exec(resources[0]?.urn ?? "")?.[1];
  const organization = provider?.state?.owner;
  if (stack !== undefined) announceStack(organization ? `${organization}/${stack}` : stack);
}

/**
 * Returns the tag of each cluster in the stack. Other tags in the stack are left out, because they may also be on droplets
 * that belong to no cluster.
 */
export function clusterTags(resources: readonly StateResource[]): string[] {
  return resources
    .filter(({ type, urn }) => type === TAG && urn.includes("digitalocean-swarm:index:Network$"))
    .map(({ outputs }) => String(outputs?.name));
}
