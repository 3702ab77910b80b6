/** Turns the options of a run into the groups that it starts. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import type { Driver } from "../../../lab/drivers";
import { GROUPS } from "../scenarios";
import { type Choice, choose, furtherReleaseOn } from "./choose-scenarios";
import { LAST_PASSES, LastPasses } from "./last-passes";
import { say } from "./make-world";
import { labsOf, type Options } from "./options";
import { changedFiles, filesAt, git, ROOT } from "./repository";
import { type Group, keepOnly, type ListedScenario } from "./scenario";
import { Schedule } from "./schedule";

/** The options do not lead to a run. The message says why. */
export class WrongChoice extends Error {}

export class Plan {
  private readonly passes = new LastPasses(readFileSync(path.join(ROOT, LAST_PASSES), "utf8"));
  private readonly schedule = new Schedule(this.passes);
  private readonly deadline: number;

  /** @param groups - All chosen scenarios, whether or not they fit into `--minutes`. */
  private constructor(
    public readonly groups: readonly Group[],
    private readonly options: Options,
  ) {
    this.deadline = Date.now() + (options.minutes ?? Infinity) * 60_000;
  }

  /** @throws WrongChoice if the options choose nothing that the driver can run. */
  public static async of(options: Options, driver: Driver["kind"]): Promise<Plan> {
    const { changed, release, shard } = options;
    const choice = {
      ...options,
      release: release === true ? furtherReleaseOn(new Date()) : release,
      files: changed && (await (changed === true ? changedFiles() : filesAt(changed))),
    };
    const groups = runnable(choice, options, driver);
    if (shard.count === 1) return new Plan(groups, options);

    // An earlier shard's run changes the times in the file, which must not move groups between the shards.
    const committed = new LastPasses(await git(["show", `HEAD:${LAST_PASSES}`]));
    return new Plan(new Schedule(committed).shardOf(groups, shard), options);
  }

  /** Returns the groups to run in the remaining time, in their order. */
  public next(isOpen: (scenario: ListedScenario) => boolean): Group[] {
    const { schedule, options } = this;
    const open = keepOnly(this.groups, isOpen);
    if (!options.changed && !options.minutes) return schedule.longestFirst(open);

    const ranked = options.changed ? schedule.cheapestFirst(open) : schedule.oldestFirst(open);
    const fitting = schedule.fit(open, ranked, labsOf(options), this.secondsLeft);
    return options.changed ? fitting : schedule.longestFirst(fitting);
  }

  /** Returns whether a scenario that starts now would end in time. */
  public hasTimeFor(scenario: ListedScenario): boolean {
    return this.schedule.secondsOf([scenario]) <= this.secondsLeft;
  }

  /** Returns a table of groups, with their expected duration. */
  public describe(groups: readonly Group[]): string {
    const labs = labsOf(this.options);
    const lines = groups.flat().map(({ name }) => {
      const lastPass = this.passes.timeOf(name).slice(0, 10) || "unknown";
      return `${String(this.passes.secondsOf(name)).padStart(6)}  ${lastPass.padEnd(10)}  ${name}`;
    });
    const minutes = Math.round(this.schedule.durationOf(groups, labs) / 60);
    const sum = `${lines.length} scenarios, which take about ${minutes} min with --labs ${labs}`;
    return ["     s  last pass", ...lines, "", sum].join("\n");
  }

  private get secondsLeft(): number {
    return (this.deadline - Date.now()) / 1000;
  }
}

/** Returns the chosen groups. The rehearsal runs only the core scenarios. */
function runnable(choice: Choice, options: Options, driver: Driver["kind"]): Group[] {
  const asked = choose(GROUPS, choice).flat();
  if (asked.length === 0) throw new WrongChoice(whyNone(choice));
  const part = options.case ?? options.from;
  if (options.reuse && !part) throw new WrongChoice("--reuse needs --case or --from");
  if (part !== undefined && !/^[\w-]+$/.test(part))
    throw new WrongChoice(`"${part}" is not the name of a case or step`);
  if (part && asked.length > 1)
    throw new WrongChoice(`--case and --from need one scenario, but --grep matches ${asked.length}`);

  const groups = choose(GROUPS, {
    ...choice,
    core: options.core ?? (driver === "rehearsal" && !options.list),
  });
  const left = asked.length - groups.flat().length;
  const others = `${left} scenarios need the Pulumi CLI, and are left out`;
  const needsAll = [!options.skips, options.gate, options.longGate, options.versionRun].includes(true);
  if (groups.length === 0 || (left > 0 && needsAll))
    throw new WrongChoice(`${others}: install it, or choose others`);
  if (left > 0) say(others);
  return groups;
}

function whyNone(choice: Choice): string {
  if (choice.files?.length === 0) return "no file differs from main; name the changed files after --changed";
  if (choice.files && choose(GROUPS, { files: choice.files }).length === 0)
    return "no scenario covers these files; tests/e2e/runner/topics.ts lists the files that scenarios cover";
  return "no scenario is chosen: --list prints the names, and --grep takes plain text. Random samples need --random, and most releases need --release";
}
