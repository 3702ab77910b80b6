/** Runs random edits of a compose file: `npm run edits -- --seed 1 --seeds 10 --steps 50`. */
import "../../commands/common/broken-pipe";

import * as path from "node:path";

import { Command, InvalidArgumentError } from "commander";

import type { Driver } from "../../lab/drivers";
import { say, withWorlds } from "../e2e/runner/make-world";
import { managers, workers } from "../e2e/scenarios/cluster/configs";
import { PREFIX } from "./namespace";
import { loadCommit, loadProgram } from "./program";
import { describeFinding, replay, shrinkAll } from "./replay";
import { type Result, runSeeds } from "./seeds";
import { Swarm } from "./swarm";

interface Options {
  readonly seed: number;
  readonly seeds: number;
  readonly steps: number;
  readonly parallel: number;
  readonly replay?: readonly string[];
  readonly commit?: string;
  readonly goOn?: boolean;
  readonly shrinkMinutes: number;
  readonly driver?: Driver["kind"];
  readonly lab: string;
  readonly keep?: boolean;
  readonly verbose?: boolean;
}

const wholeNumber = (least: number) => (text: string) => {
  if (!/^\d+$/.test(text) || Number(text) < least)
    throw new InvalidArgumentError(`It takes a whole number from ${least} on.`);
  return Number(text);
};

async function main(): Promise<void> {
  const options = new Command("edits")
    .description(
      "Edits a compose file at random, and checks each deployment against the rules for volumes and lifecycles",
    )
    .option("--seed <number>", "the first seed", wholeNumber(0), 1)
    .option("--seeds <count>", "how many seeds to run side by side", wholeNumber(1), 1)
    .option("--steps <count>", "how many steps for each seed", wholeNumber(1), 50)
    .option("--parallel <count>", "how many seeds deploy at a time", wholeNumber(1), 7)
    .option(
      "--replay <sequence...>",
      "run these sequences in place of random ones; semicolons separate steps",
    )
    .option(
      "--commit <commit>",
      "test the reader, scripts and commands of this commit, in place of the working tree",
    )
    .option(
      "--go-on",
      "after a violation, start that seed again from the first file, and list all kinds at the end",
    )
    .option("--shrink-minutes <count>", "how long to look for shorter sequences", wholeNumber(0), 5)
    .option("--driver <kind>", "cli or rehearsal; default: the CLI where it is on PATH")
    .option("--lab <name>", "the lab to run on: two runs at once need one each", "edits")
    .option("--keep", "leave the lab and the stacks as they are at the end, to look at")
    .option("--verbose", "show what the driver prints")
    .parse()
    .opts<Options>();
  await withWorlds(options.lab, 1, options, async worlds => {
    for (const world of worlds) {
      const { commit } = options;
      const program = await (commit ? loadCommit(commit, path.join(world.dir, "commit")) : loadProgram());
      await world.up({ managers: managers(1), workers: workers(2) }).catch((error: unknown) => {
        throw new Error(`the cluster did not form:\n${world.explain(error)}`);
      });
      const test = options.replay === undefined ? runRandom : runReplay;
      const hasPassed = await Swarm.with(world, program, swarm => test(swarm, options), options.keep);
      process.exitCode = hasPassed ? 0 : 1;
    }
  });
}

async function runReplay(swarm: Swarm, { replay: sequences = [], commit, keep }: Options): Promise<boolean> {
  let hasPassed = true;
  for (const sequence of sequences) {
    const texts = sequence
      .split(";")
      .map(text => text.trim())
      .filter(Boolean);
    const finding = await replay(swarm, texts, { log: say, keep });
    say(`${finding ? describeFinding(finding, commit) : "No violation."}\n`);
    hasPassed &&= !finding;
  }
  return hasPassed;
}

async function runRandom(swarm: Swarm, options: Options): Promise<boolean> {
  const { steps, parallel, goOn = false, shrinkMinutes, commit } = options;
  const seeds = Array.from({ length: options.seeds }, (_, i) => options.seed + i);
  const started = Date.now();
  const result = await runSeeds(swarm, { seeds, steps, parallel, goOn, log: say });
  say(`\n${summary(result, (Date.now() - started) / 60_000)}`);
  const byLength = result.findings.toSorted((x, y) => x.steps.length - y.steps.length);
  const kinds = [...new Set(byLength.map(({ violation }) => violation.kind))];
  const examples = kinds.flatMap(kind => {
    const found = byLength.filter(({ violation }) => violation.kind === kind);
    say(
      `${kind}: ${found.length} (${found.map(({ seed, step }) => `seed ${seed} step ${step}`).join(", ")})`,
    );
    return found.slice(0, 1);
  });
  for (const finding of examples) say(`\n${describeFinding(finding, commit)}`);
  if (examples.length > 0 && shrinkMinutes > 0 && !options.keep) {
    say(`\nLooking for shorter sequences, for up to ${shrinkMinutes} minutes`);
    await swarm.removeStacks(PREFIX);
    await swarm.perform({ action: "activate", node: "" });
    for (const finding of await shrinkAll(swarm, examples, shrinkMinutes))
      say(`\n${describeFinding(finding, commit)}`);
  }
  return examples.length === 0;
}

function summary({ outcomes, findings }: Result, minutes: number): string {
  const count = (pattern: RegExp) => outcomes.filter(outcome => pattern.test(outcome)).length;
  return (
    `${outcomes.length} steps in ${minutes.toFixed(1)} minutes, ${(outcomes.length / minutes).toFixed(0)} per minute: ` +
    `${count(/^green$/)} green, ${count(/^refused.*green$/)} green after advice (${count(/^refused.*, move /)} with a move), ` +
    `${count(/^refused.*taken back$/)} refused and ${count(/^failed/)} failed and taken back, ` +
    `${count(/^node step$/)} node steps, ${findings.length} violations`
  );
}

main().catch((error: unknown) => {
  say(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
