/** Runs the end-to-end scenarios on a lab of their own: `npm run e2e -- --grep "<name>"`. */
import "../../commands/common/broken-pipe";

import * as path from "node:path";

import { chooseKind, type Driver } from "../../lab/drivers";
import { choose } from "./runner/choose-scenarios";
import { LAST_PASSES, LastPasses } from "./runner/last-passes";
import { keptWorld, say, speedUpPulumi, withWorlds } from "./runner/make-world";
import { labsOf, type Options, readOptions } from "./runner/options";
import { type Outcome, Run } from "./runner/outcomes";
import { Plan, WrongChoice } from "./runner/plan";
import { ROOT, testedCommit } from "./runner/repository";
import { runGroups } from "./runner/run-groups";
import { runScenario } from "./runner/run-scenario";
import type { ListedScenario } from "./runner/scenario";
import { SEED } from "./runner/seed";
import { SLOWNESS } from "./runner/slowness";
import { unusedIn } from "./runner/unused";
import { recordUses } from "./runner/uses";
import { GROUPS } from "./scenarios";

const NAMES = GROUPS.flat().map(({ name }) => name);

async function main(): Promise<void> {
  const given = readOptions();
  const options = { ...given, driver: await chooseKind(given.driver) };
  const plan = await Plan.of(options, options.driver);
  const planned = plan.next(() => true);
  if (planned.length === 0 && options.minutes)
    throw new WrongChoice(
      `no chosen scenario fits into ${options.minutes} min; --list without --minutes prints their times`,
    );
  if (options.list) return void process.stdout.write(`${plan.describe(planned)}\n`);

  speedUpPulumi();
  const run = await Run.begin(options.driver, options.results);
  const uses = path.resolve(`${options.results ?? path.join(ROOT, ".e2e", options.lab)}.uses`);
  // A version's run may resume the results of any other run.
  if (options.versionRun ?? options.results) recordUses(uses, run.isResumed);
  if (options.random) say(`To repeat these samples, set SEED=${SEED}.`);
  await follow(plan, run, options);

  say(`\n${run.table(NAMES)}`);
  const left = plan.groups.flat().filter(({ name }) => !run.has(name)).length;
  const reason = options.minutes
    ? "they did not fit into the time"
    : "their labs keep the clusters of failures";
  if (left > 0) say(`${left} scenarios did not run, because ${reason}.`);
  const verdicts = [
    run.count("failed") === 0,
    areSkipsAllowed(plan, run, options),
    !options.versionRun || isAllUsed(uses, run),
  ];
  process.exitCode = verdicts.every(Boolean) ? 0 : 1;
}

/** Runs the plan's scenarios, and records their passes. */
async function follow(plan: Plan, run: Run, options: Options): Promise<void> {
  const commit = await testedCommit();
  // The rehearsal and a single case show less than the scenario promises.
  const isRecorded = options.driver === "cli" && !(options.case ?? options.from);
  const finish = (outcome: Outcome) => {
    run.add(outcome);
    if (!isRecorded || outcome.result !== "passed") return;
    const pass = {
      seconds: outcome.seconds / SLOWNESS,
      time: `${new Date().toISOString().slice(0, 16)}Z`,
      commit,
    };
    LastPasses.record(path.join(ROOT, LAST_PASSES), outcome.name, pass, NAMES);
  };
  const isOpen = ({ name }: ListedScenario) => !run.has(name);
  const isDue = (scenario: ListedScenario) => isOpen(scenario) && plan.hasTimeFor(scenario);

  let groups = plan.next(isOpen);
  const [first] = groups.flat();
  if (options.reuse && first) {
    finish(await runScenario(first, await keptWorld(options.lab, first.name, options)));
    return;
  }

  await withWorlds(options.lab, Math.min(labsOf(options), groups.length), options, async worlds => {
    // If the scenarios were quicker than their recorded times, further ones fill the remaining minutes.
    while (groups.length > 0) {
      await runGroups(groups, worlds, { isDue, finish }, options);
      groups = options.minutes ? plan.next(isOpen) : [];
    }
  });
}

/** In CI, the only expected skips are those for a missing Pulumi CLI. */
function areSkipsAllowed(plan: Plan, run: Run, options: Options & { driver: Driver["kind"] }): boolean {
  const expected = /\bpulumi\b/.test(process.env.EXPECTED_SKIPS ?? "")
    ? plan.groups.flat().filter(({ skip }) => skip?.[options.driver]).length
    : 0;
  const allowed = !options.skips || options.gate ? 0 : process.env.CI ? expected : Infinity;
  if (run.count("skipped") > allowed)
    say("A skipped scenario fails the run in CI, with --gate, and with --no-skips.");
  return run.count("skipped") <= allowed;
}

/** Reports what a version's run has not used. That fails only a complete run. */
function isAllUsed(uses: string, run: Run): boolean {
  const unused = unusedIn(uses);
  if (unused.length === 0) {
    say("The run has started each command, and deployed each component.");
    return true;
  }
  say(`Unused commands and components: ${unused.join(", ")}.`);
  const isComplete = choose(GROUPS, { versionRun: true })
    .flat()
    .every(({ name }) => run.has(name));
  if (isComplete) say("A version's run must use each of them. Add its use to a scenario of the long gate.");
  return !isComplete;
}

main().catch((error: unknown) => {
  if (error instanceof WrongChoice) say(error.message);
  else say(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
