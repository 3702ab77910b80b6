/** Runs random walks: `npm run walk -- --steps 500 --seed 1`. */
import "../../commands/common/broken-pipe";

import * as path from "node:path";

import { Command, Option } from "commander";

import { chooseKind, type Driver } from "../../lab/drivers";
import { say, speedUpPulumi, withWorlds } from "../e2e/runner/make-world";
import { Run } from "../e2e/runner/outcomes";
import type { World } from "../e2e/runner/world";
import { releasedProgram } from "../upgrade/released-program";
import { attempt, type Planned, shorten } from "./attempt";
import { planImpatient } from "./impatient";
import { planInterrupted } from "./interrupted/plan";
import { plan, sensible } from "./plan";
import { sideBySide } from "./side-by-side";

interface Options {
  readonly steps: number;
  readonly length: number;
  readonly seed: number;
  readonly impatient?: boolean;
  readonly interrupted?: boolean;
  readonly commit?: string;
  readonly only?: string;
  readonly driver?: Driver["kind"];
  readonly lab: string;
  readonly labs: number;
  readonly goOn?: boolean;
  readonly results?: string;
  readonly shrinkMinutes: number;
  readonly keep?: boolean;
  readonly verbose?: boolean;
}

async function main(): Promise<void> {
  const options = new Command("walk")
    .description("Changes and breaks clusters at random, and looks whether `up` keeps its promises")
    .option("--steps <count>", "how many steps in all", Number, 100)
    .option("--length <count>", "after how many steps a new cluster is made, with the next seed", Number, 25)
    .option("--seed <number>", "decides the steps", Number, 1)
    .option("--impatient", "try commands at random on a swarm without a quorum; needs the Pulumi CLI")
    .addOption(
      new Option(
        "--interrupted",
        "end updates early, and then repeat, revert or edit again; needs the Pulumi CLI",
      ).conflicts("impatient"),
    )
    .addOption(
      new Option("--commit <commit>", "run the program of another commit or version").conflicts("results"),
    )
    .addOption(
      new Option(
        "--only <numbers>",
        "of the first cluster's steps only those with these numbers: 3,8,9",
      ).conflicts("results"),
    )
    .option("--driver <kind>", "cli or rehearsal; default: the CLI where it is on PATH")
    .option("--lab <name>", "the lab to run on: two runs at once need one each", "walk")
    .option("--labs <count>", "how many labs to use side by side, each for a cluster at a time", Number, 1)
    .option("--go-on", "after a failure go on with the next seed, in place of looking for a shorter walk")
    .addOption(
      new Option(
        "--results [file]",
        "keep the outcomes in this file, and go on with what it does not have yet of the same program and driver",
      ).preset(".e2e/walks.json"),
    )
    .option("--shrink-minutes <count>", "how long to look for a shorter walk that fails", Number, 15)
    .option("--keep", "leave the labs as they are at the end, to look at")
    .option("--verbose", "show what the driver prints")
    .parse()
    .opts<Options>();
  speedUpPulumi();
  const driver = await chooseKind(options.driver);
  const run = await Run.begin(driver, options.results);
  const walks = await planAll(options);
  await withWorlds(
    options.lab,
    Math.min(options.labs, walks.length),
    { ...options, driver },
    async worlds => {
      const { commit } = options;
      if (commit)
        for (const world of worlds)
          await world.use(releasedProgram(commit, path.join(world.dir, "released")));
      await sideBySide(walks, worlds, (one, world) => walkOne(world, one, run, options));
    },
  );
  say(`\n${run.table(walks.map(nameOf))}`);
  process.exitCode = run.count("failed") > 0 ? 1 : 0;
}

/** Splits the steps into walks, each with the next seed. */
function planAll({ steps, length, seed, only, impatient, interrupted }: Options): Promise<Planned[]> {
  const kind = interrupted ? "interrupted" : impatient ? "impatient" : undefined;
  const planSteps = kind ? { impatient: planImpatient, interrupted: planInterrupted }[kind] : plan;
  const numbers = only?.split(",").map(Number);
  return Array.fromAsync({ length: numbers ? 1 : Math.ceil(steps / length) }, async (_, i) => {
    const whole = await planSteps(seed + i, Math.min(length, steps - i * length));
    const taken = whole
      .map((text, at) => ({ number: at + 1, text }))
      .filter(({ number }) => numbers?.includes(number) ?? true);
    return { seed: seed + i, length: whole.length, kind, steps: kind ? taken : sensible(taken) };
  });
}

const nameOf = ({ seed, steps, kind }: Planned) =>
  `seed ${seed}, ${steps.length} ${kind ? `${kind} ` : ""}steps`;

/** Runs a walk, unless the results already have it. Returns whether to go on with the next seed. */
async function walkOne(world: World, one: Planned, run: Run, options: Options): Promise<boolean> {
  const { seed, length } = one;
  const { goOn = false, keep = false, shrinkMinutes } = options;
  const name = nameOf(one);
  if (run.has(name)) return true;
  say(`\n${name}`);
  const started = Date.now();
  const failure = await attempt(world, one);
  const seconds = (Date.now() - started) / 1000;
  run.add({ name, seconds, result: failure ? "failed" : "passed", detail: failure?.summary });
  if (!failure) return true;
  const again = `npm run walk -- --driver ${world.driver.kind} --seed ${seed} --steps ${length} --length ${length}${one.kind ? ` --${one.kind}` : ""}${options.commit ? ` --commit ${options.commit}` : ""}`;
  say(`To walk so again:\n  ${again}`);
  if (goOn) await world.clear();
  else if (!keep)
    await shorten(world, { ...one, steps: one.steps.slice(0, failure.done + 1) }, again, shrinkMinutes);
  return goOn;
}

main().catch((error: unknown) => {
  say(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
