/**
 * Gives each component the last state as Pulumi sees it after it has applied the component's `aliases`. The other files
 * in this folder can then look up everything by its current name.
 */
import * as pulumi from "@pulumi/pulumi";

import { inheritedAliases, ownAliasesOf } from "../common/aliases";
import { known, oncePerRun } from "../common/run";
import { lastState } from "./read";
import { renamingsIn } from "./renaming";
import type { LastState } from "./state";

/** A `SwarmCluster` has the kind `swarm`, like the `Swarm` in it, which has the same name. */
export type Kind = "swarm" | "ingress" | "stack";

interface Component {
  readonly kind: Kind;
  readonly name: string;
  readonly resource: pulumi.Resource;
  readonly state: Promise<LastState>;
}

/** The components that have aliases, or that inherit some. */
const aliased = oncePerRun((): Component[] => []);

/**
 * Returns the options for a component's `super` call, with which the component follows its aliases.
 *
 * Pulumi lets a resource inherit its parent's aliases only in the update that renames the parent. If that update
 * stopped halfway, the next update would replace the remaining resources. So each resource gets an alias of its own.
 */
export function followAliases(
  kind: Kind,
  componentOpts?: pulumi.ComponentResourceOptions,
): pulumi.ComponentResourceOptions {
  let component: Component | undefined;
  let hasSeenComponent = false;

  // Pulumi calls the transformation for the component first, and then for each of its descendants.
  const addAliases: pulumi.ResourceTransformation = ({ resource, type, name, props, opts }) => {
    const withAliases = (aliases: pulumi.Input<pulumi.URN | pulumi.Alias>[]) => ({
      props,
      opts: { ...opts, aliases: [...(opts.aliases ?? []), ...aliases] },
    });
    if (hasSeenComponent) return component && withAliases(storedAliases(component, type, name, opts));
    hasSeenComponent = true;

    // The `Swarm` in a `SwarmCluster` shares the cluster's view of the state.
    if (aliased().some(other => other.resource === opts.parent && other.kind === kind && other.name === name))
      return undefined;
    const inherited = inheritedAliases(type, name, opts);
    if (inherited.length === 0 && !opts.aliases?.length) return undefined;

    // The component's own `urn` would wait for the preflight checks, which need the state.
    const state = renamedState(resource, pulumi.createUrn(name, type, opts.parent));
    component = { kind, name, resource, state };
    aliased().push(component);
    return withAliases(inherited);
  };
  return pulumi.mergeOptions(componentOpts, { transformations: [addAliases] });
}

async function renamedState(component: pulumi.Resource, urn: pulumi.Output<string>): Promise<LastState> {
  const state = await lastState();
  const [currentUrn, aliases = []] = await Promise.all([known(urn), known([...ownAliasesOf(component)])]);
  return currentUrn ? state.renamed(renamingsIn(state.urns, currentUrn, aliases)) : state;
}

/**
 * Returns the URNs under which the state has a component's resource: one for its name, and one for each of its own
 * aliases, such as a pool's `formerName`. For a name that the state lacks, returns an alias without effect.
 */
function storedAliases(
  component: Component,
  type: string,
  name: string,
  { aliases = [] }: pulumi.ResourceOptions,
): Promise<pulumi.URN | pulumi.Alias>[] {
  return [{ name }, ...aliases].map(async given => {
    const alias = await known(given);
    const aliasName = (typeof alias === "object" ? alias.name : undefined) ?? name;
    return (await component.state).formerUrnOf(type, aliasName) ?? { name };
  });
}

/** Returns the last state, in which the resources of the named component have their current URNs. */
export function lastStateOf(kind: Kind, name: string): Promise<LastState> {
  return aliased().findLast(other => other.kind === kind && other.name === name)?.state ?? lastState();
}

/** Like {@link lastStateOf}, for a caller that has the component. */
export function lastStateOfResource(component: pulumi.Resource): Promise<LastState> {
  return aliased().find(({ resource }) => resource === component)?.state ?? lastState();
}

/** Returns the name that a component has in the last state, if this update renames the component. */
export async function formerNameOf(kind: Kind, name: string): Promise<string | undefined> {
  return (await lastStateOf(kind, name)).formerNames.find(former => former !== name);
}
