/** Reads from a Pulumi stack how its clusters' resources can be recognized, even after `pulumi destroy`. */
import type { Config } from "../../pulumi/config";
import { settingsOf } from "../../pulumi/settings";
import { clusterTags, type StateResource } from "../../pulumi/state";
import { wantedBy } from "../../pulumi/wanted";

/** What a Pulumi stack knows about its resources. An undefined list is unknown, so any value may be the stack's. */
export interface Owner {
  /** The random tags of the stack's clusters. `pulumi destroy` deletes them, from the resources too. */
  readonly tags: readonly string[];
  /** The IDs of all resources in the state, even those that are pending deletion, or that Pulumi only reads. */
  readonly ids: ReadonlySet<string>;
  /** The names of the ingresses in the state. Another Pulumi stack can give the same cluster an ingress too. */
  readonly ingressesInState: readonly string[];
  readonly clusterNames?: readonly string[];
  readonly ingressNames?: readonly string[];
  readonly regions?: readonly string[];
}

/** Takes the names and regions from the state, or else from the configuration of this package's own program. */
export function ownerOf(state: readonly StateResource[], config: Config): Owner {
  const namesOf = (component: string) =>
    state
      .filter(({ type }) => type === `digitalocean-swarm:index:${component}`)
      .map(({ urn }) => urn.slice(urn.lastIndexOf("::") + 2));
  const regionsInState = state
    .filter(({ urn }) => urn.includes("digitalocean-swarm:index:SwarmCluster$"))
    .flatMap(({ outputs }) => (typeof outputs?.region === "string" ? outputs.region : []));

  // Only this package's own program has the key `managers`. Another program may set the names in its code.
  const allSettings = settingsOf(config);
  const settings = allSettings.managers && wantedBy(allSettings);
  const orElse = (inState: readonly string[], configured?: string) => {
    if (inState.length > 0) return inState;
    return configured === undefined ? undefined : [configured];
  };

  return {
    tags: clusterTags(state),
    ids: new Set(state.flatMap(({ id }) => id ?? [])),
    ingressesInState: namesOf("SwarmIngress"),
    clusterNames: orElse(namesOf("SwarmCluster"), settings?.name),
    ingressNames: orElse(namesOf("SwarmIngress"), settings && "ingress"),
    regions: orElse(regionsInState, settings?.region),
  };
}
