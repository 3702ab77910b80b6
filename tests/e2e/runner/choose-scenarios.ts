/** Chooses the scenarios of a run. */
import { InvalidArgumentError } from "commander";

import type { Scenario } from "./scenario";

/** Scenarios that run in order on one lab. The first one begins without a cluster. */
export type Group = readonly Scenario[];

/** One of several parts of all groups. `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

export interface Choice {
  /** Only scenarios whose name has one of these texts. */
  readonly grep: readonly string[];
  /** No scenario whose name has one of these texts. */
  readonly except: readonly string[];
  readonly core?: boolean;
  readonly gate?: boolean;
  readonly longGate?: boolean;
  readonly shard: Shard;
}

/** Reads the value of `--shard`. */
export function parseShard(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count) throw new InvalidArgumentError("Write 2/8 for the second of eight shards.");
  return { index, count };
}

/** Returns the chosen scenarios in their groups. A group's shard depends only on its place in the list. */
export function choose(groups: readonly Group[], choice: Choice): Group[] {
  const { grep, except, core, gate, longGate, shard } = choice;
  const has = (name: string, texts: readonly string[]) =>
    texts.some(text => name.toLowerCase().includes(text.toLowerCase()));
  const isChosen = (scenario: Scenario) =>
    has(scenario.name, grep) &&
    !has(scenario.name, except) &&
    (!core || scenario.core === true) &&
    (!gate || scenario.gate === "short") &&
    (!longGate || scenario.gate === "long" || scenario.core === true);
  return groups
    .filter((_, i) => i % shard.count === shard.index - 1)
    .map(group => group.filter(isChosen))
    .filter(group => group.length > 0);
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
