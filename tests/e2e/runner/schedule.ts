/** Orders, divides and limits the chosen scenarios by their recorded times. */
import { InvalidArgumentError } from "commander";

import type { LastPasses } from "./last-passes";
import { type Group, keepOnly, type ListedScenario } from "./scenario";

/** A group empties its lab first, and may need the cluster of a scenario that was not chosen. */
const SETUP_SECONDS = 45;

/** One of several parts of all groups. `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Reads the value of `--shard`. */
export function parseShard(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count) throw new InvalidArgumentError("Write 2/8 for the second of eight shards.");
  return { index, count };
}

export class Schedule {
  public constructor(private readonly passes: LastPasses) {}

  public secondsOf(scenarios: Group): number {
    return scenarios.reduce((sum, { name }) => sum + this.passes.secondsOf(name), 0);
  }

  /** Returns the groups in the order in which no lab is still busy with a long group at the end. */
  public longestFirst(groups: readonly Group[]): Group[] {
    return groups.toSorted((one, other) => this.secondsOf(other) - this.secondsOf(one));
  }

  /** Returns the groups of one shard. All shards take about the same time. */
  public shardOf(groups: readonly Group[], { index, count }: Shard): Group[] {
    const shard = this.divide(groups, count)[index - 1]?.groups ?? [];
    return groups.filter(group => shard.includes(group));
  }

  /** Returns the scenarios with the oldest pass first. Among equals, those of cheap groups come first, and stay together. */
  public oldestFirst(groups: readonly Group[]): ListedScenario[] {
    const average = (group: Group) => (SETUP_SECONDS + this.secondsOf(group)) / group.length;
    return groups
      .toSorted((one, other) => average(one) - average(other))
      .flat()
      .sort((one, other) => this.passes.timeOf(one.name).localeCompare(this.passes.timeOf(other.name)));
  }

  public cheapestFirst(groups: readonly Group[]): ListedScenario[] {
    return groups.flat().sort((one, other) => this.secondsOf([one]) - this.secondsOf([other]));
  }

  /**
   * Returns as many scenarios as some labs can run within a time, in their groups.
   * @param ranked - The scenarios of the groups, with the most wanted first. The groups are returned in that order.
   */
  public fit(groups: readonly Group[], ranked: Group, labs: number, seconds: number): Group[] {
    const chosen = new Set<ListedScenario>();
    const chosenGroups = () => keepOnly(groups, scenario => chosen.has(scenario));
    for (const scenario of ranked) {
      chosen.add(scenario);
      if (this.durationOf(chosenGroups(), labs) > seconds) chosen.delete(scenario);
    }
    const rankOf = (group: Group) => Math.min(...group.map(scenario => ranked.indexOf(scenario)));
    return chosenGroups().sort((one, other) => rankOf(one) - rankOf(other));
  }

  /** Returns the seconds in which some labs run these groups. From a scenario that runs alone on, a group occupies all labs. */
  public durationOf(groups: readonly Group[], labs: number): number {
    const shared = groups.map(group => {
      const firstAlone = group.findIndex(scenario => scenario.alone);
      return firstAlone < 0 ? group : group.slice(0, firstAlone);
    });
    const alone = this.secondsOf(groups.flat()) - this.secondsOf(shared.flat());
    return Math.max(...this.divide(shared, labs).map(({ seconds }) => seconds)) + alone;
  }

  /** Gives each group to the part that has the least work so far. */
  private divide(groups: readonly Group[], count: number): { seconds: number; groups: Group[] }[] {
    const parts = Array.from({ length: count }, () => ({ seconds: 0, groups: [] as Group[] }));
    for (const group of this.longestFirst(groups)) {
      const idlest = parts.reduce((one, other) => (other.seconds < one.seconds ? other : one));
      idlest.seconds += SETUP_SECONDS + this.secondsOf(group);
      idlest.groups.push(group);
    }
    return parts;
  }
}
