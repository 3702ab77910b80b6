/** Reads from a Pulumi stack how its clusters' resources can be recognized, even after `pulumi destroy`. */
import { clusterTags, DROPLET, type Stack } from "../pulumi/state";
import type { Wanted } from "../pulumi/wanted";

/** A resource that a deployment has begun to create, and has not saved in the state. */
interface Creation {
  /** The resource's name in the account. */
  readonly name: string;
  /** When DigitalOcean created the resource that the state has under the same URN, if there is one. */
  readonly savedCreatedAt?: string;
}

/** What a Pulumi stack knows about its resources. An undefined list is unknown, so any value may be the stack's. */
export interface Owner {
  /** The random tags of the stack's clusters. `pulumi destroy` deletes them, from the resources too. */
  readonly tags: readonly string[];
  /** The IDs of all resources in the state, even those that are pending deletion, or that Pulumi only reads. */
  readonly ids: ReadonlySet<string>;
  /** The names of the droplets in the state. */
  readonly dropletNames: readonly string[];
  readonly creations: readonly Creation[];
  readonly clusterNames?: readonly string[];
  readonly ingressNames?: readonly string[];
  readonly regions?: readonly string[];
}

/**
 * Takes the names and regions from the state, or else from `settings`.
 * @param settings - The settings of this package's own program.
 */
export function ownerOf({ state, pending = [] }: Stack, settings?: Pick<Wanted, "name" | "region">): Owner {
  const namesOf = (component: string) =>
    state
      .filter(({ type }) => type === `digitalocean-swarm:index:${component}`)
      .map(({ urn }) => urn.slice(urn.lastIndexOf("::") + 2));
  const regionsInState = state
    .filter(({ urn }) => urn.includes("digitalocean-swarm:index:SwarmCluster$"))
    .flatMap(({ outputs }) => (typeof outputs?.region === "string" ? outputs.region : []));

  const orElse = (inState: readonly string[], configured?: string) => {
    if (inState.length > 0) return inState;
    return configured === undefined ? undefined : [configured];
  };

  const creations = pending
    .filter(({ id }) => !id)
    .map(({ urn, inputs }) => ({
      name: String(inputs?.name),
      savedCreatedAt: state.find(saved => saved.urn === urn && !saved.delete)?.outputs?.createdAt as
        string | undefined,
    }));

  return {
    tags: clusterTags(state),
    ids: new Set(state.flatMap(({ id }) => id ?? [])),
    dropletNames: state.filter(({ type }) => type === DROPLET).map(({ outputs }) => String(outputs?.name)),
    creations,
    clusterNames: orElse(namesOf("SwarmCluster"), settings?.name),
    ingressNames: orElse(namesOf("SwarmIngress"), settings && "ingress"),
    regions: orElse(regionsInState, settings?.region),
  };
}
