/** Spreads groups of scenarios over the labs. */
import { writeFile } from "node:fs/promises";

import { renewWorld, say } from "./make-world";
import type { Options } from "./options";
import type { Outcome } from "./outcomes";
import { runScenario } from "./run-scenario";
import type { Group, ListedScenario } from "./scenario";
import type { World } from "./world";

export interface Progress {
  /** Returns whether a scenario should start now. */
  readonly isDue: (scenario: ListedScenario) => boolean;
  readonly finish: (outcome: Outcome) => void;
}

/** Runs the groups side by side, and then those that need the machine for themselves. Each group gets a new world. */
export async function runGroups(
  groups: readonly Group[],
  worlds: readonly World[],
  { isDue, finish }: Progress,
  options: Options,
): Promise<void> {
  const { shared, alone } = queues(groups);
  const postponed: (() => Promise<void>)[] = [];
  /** The labs that keep the cluster of a failure, and run nothing else. */
  const kept = new Set<string>();
  const runOn = async (world: World, scenarios: Group) => {
    for (const scenario of scenarios) {
      if (kept.has(world.lab.name)) return;
      if (!isDue(scenario)) continue;
      const outcome = await runScenario(scenario, world);
      finish(outcome);
      if (options.keep && outcome.result === "failed") kept.add(world.lab.name);
    }
    if (options.topology && world.picture) await writeFile(options.topology, `${world.picture}\n`);
  };
  const work = async (first: World, queue: Group[], labs: number): Promise<void> => {
    let world = first;
    const next = () => (kept.has(world.lab.name) ? undefined : queue.shift());
    for (let group = next(); group; group = next()) {
      if (!group.some(isDue)) continue;
      world = await renewWorld(world, labs, options);
      const split = labs > 1 ? group.findIndex(scenario => scenario.alone) : -1;
      await runOn(world, split < 0 ? group : group.slice(0, split));
      if (split < 0) continue;
      // The rest of the group keeps its cluster and its lab until the other labs are done.
      const rest = group.slice(split);
      postponed.push(() => runOn(world, rest).then(() => work(world, queue, 1)));
      return;
    }
    // Idle droplets use the CPU, too. A failure here must not stop the other labs; this lab is removed at the end anyway.
    if (!options.keep && (worlds.length > 1 || alone.length > 0))
      await world
        .deleteResources()
        .catch((error: unknown) => say(`the lab "${world.lab.name}" could not be emptied: ${String(error)}`));
  };
  await Promise.all(worlds.map(world => work(world, shared, worlds.length)));
  for (const resume of postponed) await resume();
  for (const world of worlds) if (alone.length > 0) await work(world, alone, 1);
}

/**
 * Returns the groups that run side by side, and those that run alone afterwards. A group that ends with a scenario that runs
 * alone keeps its lab idle until all other labs are done, so such a group starts last.
 */
export function queues(groups: readonly Group[]): { shared: Group[]; alone: Group[] } {
  const firstAlone = (group: Group) => group.findIndex(scenario => scenario.alone);
  return {
    shared: [
      ...groups.filter(group => firstAlone(group) < 0),
      ...groups.filter(group => firstAlone(group) > 0),
    ],
    alone: groups.filter(group => firstAlone(group) === 0),
  };
}
