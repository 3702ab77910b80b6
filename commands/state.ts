/** Reads the state of a stack with `pulumi stack export`. */
import { pulumi, type Source } from "./outputs";

/** A resource in the state, with the fields that are used here. */
export interface StateResource {
  readonly urn: string;
  readonly type: string;
  readonly parent?: string;
  readonly deletedWith?: string;
  readonly id?: string;
  /** Whether the resource was replaced and is pending deletion. */
  readonly delete?: boolean;
  /** Whether Pulumi only reads the resource, and never deletes it. */
  readonly external?: boolean;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
}

export const DROPLET = "digitalocean:index/droplet:Droplet";
const TAG = "digitalocean:index/tag:Tag";

/** Reads all resources of a stack. Their secrets stay encrypted. */
export async function readState(source: Source): Promise<readonly StateResource[]> {
  return resourcesOf(await pulumi(source, ["stack", "export"]));
}

/** Reads the outputs of one resource, with its secrets in clear text. */
export async function readOutputsOf(
  source: Source,
  { urn }: StateResource,
): Promise<Readonly<Record<string, unknown>>> {
  const resources = resourcesOf(await pulumi(source, ["stack", "export", "--show-secrets"]));
  const outputs = resources.find(resource => resource.urn === urn)?.outputs ?? {};
  return JSON.parse(JSON.stringify(outputs), revealed) as Record<string, unknown>;
}

/** In a state, a secret is an object whose `plaintext` is the value as JSON. */
function revealed(_key: string, value: { readonly plaintext?: unknown } | null): unknown {
  return typeof value?.plaintext === "string" ? JSON.parse(value.plaintext, revealed) : value;
}

export function resourcesOf(state: string): readonly StateResource[] {
  const { deployment } = JSON.parse(state) as { deployment?: { resources?: readonly StateResource[] } };
  return deployment?.resources ?? [];
}

/**
 * Returns the tag of each cluster in the stack. Other tags in the stack are left out, because they may also be on droplets
 * that belong to no cluster.
 */
export function tagsIn(resources: readonly StateResource[]): string[] {
  return resources
    .filter(({ type, urn }) => type === TAG && urn.includes("digitalocean-swarm:index:Network$"))
    .map(({ outputs }) => String(outputs?.name));
}
