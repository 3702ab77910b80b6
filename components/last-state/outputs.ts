/** Reads what the last update has registered. */
import type * as pulumi from "@pulumi/pulumi";

import { type Kind, lastStateOf, lastStateOfResource } from "./components";

const KINDS = {
  SwarmCluster: "swarm",
  Swarm: "swarm",
  SwarmIngress: "ingress",
  SwarmStack: "stack",
} as const satisfies Record<string, Kind>;

type Outputs = Record<string, unknown>;

/** Returns an output that one of this package's components has registered in the last update. */
export async function lastOutput(type: keyof typeof KINDS, name: string, output: string): Promise<unknown> {
  return (await lastStateOf(KINDS[type], name)).byName<Outputs>(type).get(name)?.[output];
}

/** Returns the address and the credentials that a swarm's `DockerApi` has registered in the last update. */
export async function lastDockerApi(
  swarm: string,
  name: string,
): Promise<Record<string, string> | undefined> {
  const state = await lastStateOf("swarm", swarm);
  return state.byName<{ output: Record<string, string> }>("DockerApi").get(name)?.output;
}

/** Returns whether the last state has this resource of a component. */
export async function isInLastState(component: pulumi.Resource, urn: string): Promise<boolean> {
  return (await lastStateOfResource(component)).has(urn);
}
