/** Runs the end-to-end scenarios on a lab of their own: `npm run e2e -- --grep "<name>"`. */
import "../../commands/common/broken-pipe";

import { writeFile } from "node:fs/promises";

import { Command, Option } from "commander";

import { chooseKind, type Driver } from "../../lab/drivers";
import type { SelectionOptions } from "./runner/case-selection";
import { type Choice, choose, type Group, parseShard, queues } from "./runner/choose-scenarios";
import { keptWorld, renewWorld, say, speedUpPulumi, withWorlds } from "./runner/make-world";
import { Run } from "./runner/outcomes";
import { runScenario } from "./runner/run-scenario";
import type { World } from "./runner/world";
import { GROUPS } from "./scenarios";

interface Options extends Choice, SelectionOptions {
  readonly results?: string;
  readonly driver?: Driver["kind"];
  readonly emptyAccount?: boolean;
  readonly reuse?: boolean;
  readonly lab: string;
  readonly labs?: number;
  readonly skips: boolean;
  readonly topology?: string;
  readonly verbose?: boolean;
}

async function main(): Promise<void> {
  const options = new Command("e2e")
    .option("--grep <text...>", "only scenarios whose name has one of these texts", [""])
    .option("--except <text...>", "no scenario whose name has one of these texts", [])
    .option(
      "--core",
      "only the scenarios that are part of `npm run test:lab`; without the CLI there are no others",
    )
    .option("--gate", "only the short gate: the README's daily work on one cluster")
    .addOption(
      new Option(
        "--long-gate",
        "only the scenarios for the README's promises, the dead manager and the last upgrade",
      ).conflicts("gate"),
    )
    .addOption(
      new Option("--shard <k/n>", "only the k-th of n fixed parts")
        .argParser(parseShard)
        .default({ index: 1, count: 1 }, "1/1"),
    )
    .option("--no-skips", "fail if a scenario is skipped; in CI this is the default")
    .option("--driver <kind>", "cli or rehearsal; default: the CLI where it is on PATH")
    .option("--topology <file>", "write the picture that a scenario draws of a cluster into this SVG file")
    .option("--lab <name>", "the lab to run on: two runs at once need one each", "e2e")
    .option(
      "--labs <count>",
      "how many labs to use side by side; default: 3 with --core or --long-gate, else 1",
      Number,
    )
    .addOption(
      new Option(
        "--results [file]",
        "keep the outcomes in this file, and resume its run if that has the same code and driver",
      ).preset(".e2e/results.json"),
    )
    .option("--empty-account", "begin in an account that has nothing, in place of one that others use, too")
    .addOption(new Option("--case <name>", "only this case of one scenario").conflicts(["from", "results"]))
    .addOption(
      new Option("--from <step>", "only the steps of the guides from this one on").conflicts("results"),
    )
    .option("--keep", "keep the labs at the end, and the cluster of a failed scenario")
    .addOption(
      new Option("--reuse", "run --case or --from on the cluster that --keep has left").implies({
        keep: true,
      }),
    )
    .option("--verbose", "show what the driver prints")
    .parse()
    .opts<Options>();
  speedUpPulumi();
  const driver = await chooseKind(options.driver);
  const run = await Run.begin(driver, options.results);
  const groups = runnable(options, driver).filter(group => !group.every(({ name }) => run.has(name)));
  const labs = options.labs ?? (options.core || options.longGate ? 3 : 1);
  const [first] = groups.flat();
  if (options.reuse && first)
    run.add(await runScenario(first, await keptWorld(options.lab, first.name, { ...options, driver })));
  else
    await withWorlds(options.lab, Math.min(labs, groups.length), { ...options, driver }, worlds =>
      runAll(groups, worlds, run, { ...options, driver }),
    );
  say(`\n${run.table(GROUPS.flat().map(({ name }) => name))}`);
  const left = groups.flat().filter(({ name }) => !run.has(name)).length;
  if (left > 0) say(`${left} scenarios did not run, because their labs keep the clusters of failures.`);
  // In CI, the only expected skips are those for a missing Pulumi CLI.
  const expected = /\bpulumi\b/.test(process.env.EXPECTED_SKIPS ?? "")
    ? groups.flat().filter(({ skip }) => skip?.[driver]).length
    : 0;
  const allowed = !options.skips || options.gate ? 0 : process.env.CI ? expected : Infinity;
  if (run.count("skipped") > allowed)
    say("A skipped scenario fails the run in CI, with --gate, and with --no-skips.");
  process.exitCode = run.count("failed") > 0 || run.count("skipped") > allowed ? 1 : 0;
}

/** Returns the chosen groups. The rehearsal runs only the core scenarios. */
function runnable(options: Options, driver: Driver["kind"]): Group[] {
  const asked = choose(GROUPS, options).flat();
  if (asked.length === 0)
    throw new Error(
      `no scenario is chosen: the names are in tests/e2e/scenarios, and --grep takes plain text`,
    );
  const part = options.case ?? options.from;
  if (options.reuse && !part) throw new Error("--reuse needs --case or --from");
  if (part !== undefined && !/^[\w-]+$/.test(part))
    throw new Error(`"${part}" is not the name of a case or step`);
  if (part && asked.length > 1)
    throw new Error(`--case and --from need one scenario, but --grep matches ${asked.length}`);
  const groups = choose(GROUPS, { ...options, core: options.core ?? driver === "rehearsal" });
  const left = asked.length - groups.flat().length;
  const others = `${left} scenarios need the Pulumi CLI, and are left out`;
  if (groups.length === 0 || (left > 0 && (!options.skips || options.gate || options.longGate)))
    throw new Error(`${others}: install it, or choose others`);
  if (left > 0) say(others);
  return groups;
}

/** Runs the groups side by side, and then those that need the machine for themselves. Each group gets a new world. */
async function runAll(
  groups: readonly Group[],
  worlds: readonly World[],
  run: Run,
  options: Options,
): Promise<void> {
  const { shared, alone } = queues(groups);
  const postponed: (() => Promise<void>)[] = [];
  /** The labs that keep the cluster of a failure, and run nothing else. */
  const kept = new Set<string>();
  const runOn = async (world: World, scenarios: Group) => {
    for (const scenario of scenarios.filter(({ name }) => !run.has(name))) {
      if (kept.has(world.lab.name)) return;
      const outcome = await runScenario(scenario, world);
      run.add(outcome);
      if (options.keep && outcome.result === "failed") kept.add(world.lab.name);
    }
    if (options.topology && world.picture) await writeFile(options.topology, `${world.picture}\n`);
  };
  const work = async (first: World, queue: Group[], labs: number): Promise<void> => {
    let world = first;
    const next = () => (kept.has(world.lab.name) ? undefined : queue.shift());
    for (let group = next(); group; group = next()) {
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

main().catch((error: unknown) => {
  say(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
