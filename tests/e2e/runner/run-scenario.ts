/** Runs one scenario, with the checks that follow each of them. */
import * as assert from "node:assert/strict";

import { asAsked } from "../clients/asked";
import { SelectionPassed } from "./case-selection";
import { withCpuTime } from "./cpu-time";
import { keepCluster } from "./kept-cluster";
import { say, unlessInterrupted } from "./make-world";
import type { Outcome } from "./outcomes";
import { type Scenario, Skipped } from "./scenario";
import type { World } from "./world";

const SHOWN = { passed: "ok  ", failed: "FAIL", skipped: "skip" };

/** Prints the outcome and returns it. After a failure it removes the cluster, so that the next scenario does not fail too, or keeps it. */
export async function runScenario(scenario: Scenario, world: World): Promise<Outcome> {
  const { name } = scenario;
  const started = Date.now();
  const wasShared = await world.lab.isSeeded();
  const {
    result: ended,
    programs,
    droplets,
  } = await withCpuTime(world.lab.name, () => attempt(scenario, world));
  await unlessInterrupted();
  const seconds = (Date.now() - started) / 1000;
  const cpu = `CPU: ${programs.toFixed(1)} s here, ${droplets.toFixed(1)} s in droplets`;
  say(`${SHOWN[ended.result]} ${name} (${world.driver.kind}, ${seconds.toFixed(1)} s; ${cpu})`);
  if (ended.detail) say(`     ${ended.detail}`);

  const report = (what: string) => (error: unknown) => say(`     ${what}\n${world.explain(error)}`);
  const { options } = world.selection;
  if (options.keep && (ended.result === "failed" || (options.case ?? options.from)))
    say(keepCluster(world, name));
  else if (ended.result === "failed") await world.clear().catch(report("its cluster could not be removed"));
  await world.tidy();
  if (wasShared) await world.lab.seed().catch(report("the resources of others could not be restored"));
  return { name, seconds, cpuSeconds: programs + droplets, ...ended };
}

async function attempt(scenario: Scenario, world: World): Promise<Pick<Outcome, "result" | "detail">> {
  const reason = scenario.skip?.[world.driver.kind];
  if (reason) return { result: "skipped", detail: reason };
  try {
    await inItsAccount(scenario, world);
    return { result: "passed" };
  } catch (error) {
    if (error instanceof SelectionPassed) return { result: "passed" };
    if (error instanceof Skipped) return { result: "skipped", detail: error.message };
    return { result: "failed", detail: world.explain(error) };
  }
}

/** Runs a scenario in the kind of account that it asks for. In a shared account, other users' resources must stay untouched. */
async function inItsAccount({ account, run }: Scenario, world: World): Promise<void> {
  const { selection } = world;
  if (account === "new" && !selection.skipsSetup) {
    // An earlier scenario of its group may have left a cluster there.
    if (world.hasRun) await world.destroy();
    await world.lab.emptyAccount();
  }
  await run(world);
  if (selection.options.case ?? selection.options.from) throw selection.notFound();
  // After every scenario, the swarm must be what the last successful `up` asked for.
  await asAsked(world);
  if (account === "new") await world.lab.emptyAccount();
  else assert.deepEqual(await world.lab.seedTouched(), [], "what others have in the account was touched");
}
