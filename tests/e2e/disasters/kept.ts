import { webService } from "../fixtures/service";
import type { World } from "../runner/world";

/** The kinds of object that people keep in a swarm, each with the command that prints the ID of the test's object. */
const KINDS = {
  "cluster ID": "docker info --format '{{.Swarm.Cluster.ID}}'",
  services: "docker service ls --quiet --filter name=web",
  secrets: "docker secret ls --quiet --filter name=kept",
  configs: "docker config ls --quiet --filter name=kept",
  networks: "docker network ls --quiet --filter name=kept",
} as const;

export type Kind = keyof typeof KINDS;

/** IDs by kind. The ID of a missing object is empty. */
export type Kept = Readonly<Record<Kind, string>>;

/** Makes sure that the swarm has one object of each kind, and returns their IDs. */
export async function fill(world: World): Promise<Kept> {
  await webService(world);
  for (const [what, create] of [
    ["secret", "create kept -"],
    ["config", "create kept -"],
    ["network", "create --driver overlay kept"],
  ] as const)
    await world.onControl(`docker ${what} inspect kept >/dev/null 2>&1 || docker ${what} ${create}`, "mine");
  return look(world);
}

async function look(world: World): Promise<Kept> {
  const entries: [string, string][] = [];
  for (const [kind, command] of Object.entries(KINDS)) entries.push([kind, await world.onControl(command)]);
  return Object.fromEntries(entries) as Kept;
}

/** Returns the kinds whose object is gone, or has another ID than before. */
export async function lostOf(world: World, before: Kept): Promise<Kind[]> {
  const now = await look(world);
  return ALL.filter(kind => now[kind] !== before[kind]);
}

export const ALL = Object.keys(KINDS) as readonly Kind[];
