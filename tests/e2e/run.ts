/** Runs the end-to-end scenarios on a lab of their own: `npm run e2e -- --grep "<name>"`. */
import "../../lab/broken-pipe";

import * as assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";

import { Command, Option } from "commander";

import { chooseKind, type Driver } from "../../lab/drivers";
import { asAsked } from "./asked";
import { say, withWorlds } from "./make-world";
import { type Outcome, Run } from "./outcomes";
import { type Scenario, Skipped } from "./scenario";
import { GROUPS } from "./scenarios";
import type { World } from "./world";

interface Options {
  readonly results?: string;
  readonly grep: readonly string[];
  readonly core?: boolean;
  readonly driver?: Driver["kind"];
  readonly emptyAccount?: boolean;
  readonly keep?: boolean;
  readonly lab: string;
  readonly labs: number;
  readonly topology?: string;
  readonly tries: number;
  readonly verbose?: boolean;
}

async function main(): Promise<void> {
  const options = new Command("e2e")
    .option("--grep <text...>", "only scenarios whose name has one of these texts", [""])
    .option("--core", "only the scenarios that are part of `npm test`; without the CLI there are no others")
    .option("--driver <kind>", "cli or rehearsal; default: the CLI where it is on PATH")
    .option("--topology <file>", "write the picture that a scenario draws of a cluster into this SVG file")
    .option("--lab <name>", "the lab to run on: two runs at once need one each", "e2e")
    .option("--labs <count>", "how many labs to use side by side", Number, 1)
    .option("--tries <count>", "how often to try a scenario that fails", Number, 1)
    .addOption(
      new Option(
        "--results [file]",
        "keep the outcomes in this file, and go on with what it does not have yet of the same program and driver",
      ).preset(".e2e/results.json"),
    )
    .option("--empty-account", "begin in an account that has nothing, in place of one that others use, too")
    .option("--keep", "leave the labs as they are at the end, to look at")
    .option("--verbose", "show what the driver prints")
    .parse()
    .opts<Options>();
  // The CLI and the program take half of a long run's time. With GOGC, Go collects its garbage less often.
  if (!options.core) Object.assign(process.env, { SWARM_QUICK_START: "1", GOGC: "400" });
  const driver = await chooseKind(options.driver);
  const run = await Run.begin(driver, options.results);
  const groups = choose(options, driver);
  const picture = await withWorlds(
    options.lab,
    Math.min(options.labs, groups.length),
    { ...options, driver },
    async worlds => {
      await runAll(groups, worlds, run, options.tries);
      say(`\n${run.table(GROUPS.flat().map(({ name }) => name))}`);
      return worlds.map(world => world.picture).find(Boolean);
    },
  );
  if (options.topology && picture) await writeFile(options.topology, `${picture}\n`);
  process.exitCode = run.hasFailed ? 1 : 0;
}

/** Runs the groups. Each world takes the next group when it is done with one. */
async function runAll(
  groups: Scenario[][],
  worlds: readonly World[],
  run: Run,
  tries: number,
): Promise<void> {
  await Promise.all(
    worlds.map(async world => {
      for (let group = groups.shift(); group; group = groups.shift()) {
        // Services left by the previous group would keep nodes from leaving.
        if (world.askedFor)
          await world
            .onControl("docker service ls --quiet | xargs -r docker service rm")
            .catch((error: unknown) =>
              say(`     old services could not be removed\n${world.explain(error)}`),
            );
        for (const scenario of group.filter(({ name }) => !run.has(name)))
          run.add(await runTries(scenario, world, tries));
      }
    }),
  );
}

/** Returns the scenarios to run, in their groups. The rehearsal runs only the core ones. */
function choose({ grep, core }: Options, driver: Driver["kind"]): Scenario[][] {
  const named = GROUPS.map(group =>
    group.filter(({ name }) => grep.some(text => name.toLowerCase().includes(text.toLowerCase()))),
  );
  const onlyCore = core ?? driver === "rehearsal";
  const chosen = named
    .map(group => group.filter(scenario => scenario.core ?? !onlyCore))
    .filter(group => group.length > 0);
  const left = named.flat().length - chosen.flat().length;
  const others = `${left} scenarios need the Pulumi CLI, and are left out`;
  if (chosen.length === 0)
    throw new Error(
      left > 0 && !core
        ? `${others}: install it, or choose others`
        : `no scenario's name has ${grep.map(text => `"${text}"`).join(" or ")}`,
    );
  if (left > 0 && !core) say(others);
  return chosen;
}

async function runTries(scenario: Scenario, world: World, most: number): Promise<Outcome> {
  let outcome = await runOne(scenario, world);
  for (let tries = 2; outcome.result === "failed" && tries <= most; tries++)
    outcome = { ...(await runOne(scenario, world)), tries };
  return outcome;
}

async function runOne(scenario: Scenario, world: World): Promise<Outcome> {
  const { name } = scenario;
  const started = Date.now();
  const outcome = (result: Outcome["result"], detail?: string): Outcome => {
    const seconds = Math.round((Date.now() - started) / 100) / 10;
    say(
      `${{ passed: "ok  ", failed: "FAIL", skipped: "skip" }[result]} ${name} (${world.driver.kind}, ${seconds} s)${detail ? `\n${detail}` : ""}`,
    );
    return { name, seconds, result, detail };
  };
  const reason = scenario.skip?.[world.driver.kind];
  if (reason) return outcome("skipped", `     ${reason}`);
  const shared = await world.lab.isSeeded();
  try {
    await inItsAccount(scenario, world);
    return outcome("passed");
  } catch (error) {
    if (error instanceof Skipped) return outcome("skipped", `     ${error.message}`);
    const failed = outcome("failed", world.explain(error));
    // The next scenario must not fail because of this one.
    await world
      .clear()
      .catch((left: unknown) => say(`     could not be cleared after it\n${world.explain(left)}`));
    return failed;
  } finally {
    await world.tidy();
    if (shared)
      await world.lab
        .seed()
        .catch((left: unknown) =>
          say(`     the account could not be furnished again\n${world.explain(left)}`),
        );
  }
}

/** Runs a scenario in the kind of account that it asks for. In a shared account, other users' resources must stay untouched. */
async function inItsAccount({ account, run }: Scenario, world: World): Promise<void> {
  if (account === "new") {
    // Another scenario may have left its cluster there.
    await world.destroy();
    await world.lab.emptyAccount();
  }
  await run(world);
  // After every scenario, the swarm must be what the last successful `up` asked for.
  await asAsked(world);
  if (account === "new") await world.lab.emptyAccount();
  else assert.deepEqual(await world.lab.seedTouched(), [], "what others have in the account was touched");
}

main().catch((error: unknown) => {
  say(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
