import * as assert from "node:assert/strict";

import { RunFailed } from "../../../../lab/drivers";
import { waitFor } from "../../../../lab/engine/wait";
import { members, settled, wellFormed } from "../../clients/swarm";
import { type Fault, type Heal, leader } from "../../faults/fault";
import { firstError } from "../../faults/first-error";
import { serves, underLoad } from "../../fixtures/service";
import { fill, lostOf } from "../../fixtures/swarm-objects";
import type { Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

/** Returns a configuration with short timeouts, as waiting out a fault is futile. `ssh` is longer, for many droplets to boot. */
const cluster = (workerCount: number) => ({
  managers: managers(3),
  workers: workers(workerCount),
  timeouts: { ssh: 120, join: 60, drain: 60 },
});
/** How long a user waits for a stalled `up` before killing it, in ms. */
const PATIENCE = 30_000;

/**
 * Makes a scenario in which a fault lasts while `up` changes a cluster that serves. `up` completes, or names the cause; when the
 * fault is over, the next one goes on. Nothing is lost.
 */
export function struck(fault: Fault): Scenario {
  return {
    name: `fault: ${fault.name}`,
    async run(world) {
      const [from, to] = fault.meanwhile === "a worker joins" ? [2, 3] : [3, 2];
      await world.ensure(cluster(from));
      const clusterId = world.output("clusterId");
      const kept = await fill(world);
      const first = await leader(world);
      const load = await underLoad(world, fault.elections ?? 2);
      const ended = await strike(world, fault, first, cluster(to));
      await reunited(world);
      if (ended !== "done") await world.up(cluster(to), { refresh: ended === "interrupted" });
      await settled(world);
      await wellFormed(world, clusterId);
      await serves(world);
      assert.deepEqual(await lostOf(world, kept), []);
      await load.check();
    },
  };
}

/** Waits until all nodes are Ready. Engines that were cut off from each other may take two minutes to dial again. */
async function reunited(world: World): Promise<void> {
  await world.eventually(180, "the nodes to find each other again", async () => {
    const states = new Map((await members(world)).map(({ id, state }) => [id, state]));
    for (const { name, nodeId } of world.nodes) assert.equal(states.get(nodeId) ?? "ready", "ready", name);
  });
}

/** Runs `up` while the fault lasts, and ends the fault. @returns what came of that `up`. */
async function strike(
  world: World,
  fault: Fault,
  first: OutputNode,
  config: Readonly<Record<string, unknown>>,
): Promise<"done" | "failed" | "interrupted"> {
  const kill = new AbortController();
  let heal: Heal | undefined;
  try {
    if (fault.at === undefined) heal = await fault.inject(world, first);
    let log = "";
    const started = Date.now();
    const onOutput = (text: string) => {
      log += text;
      world.report(text);
    };
    const run = end(world.up(config, { kill: kill.signal, onOutput }));
    const { at } = fault;
    if (at !== undefined) {
      await waitFor({ what: `up to say "${at}"`, timeoutMs: 120_000 * world.patience }, () =>
        Promise.resolve(log.includes(at) || undefined),
      );
      heal = await fault.inject(world, first);
    }
    const timer = fault.ends === "interrupted" ? setTimeout(() => kill.abort(), PATIENCE) : undefined;
    const failure = await run;
    clearTimeout(timer);
    const seconds = (Date.now() - started) / 1000;
    const ended = kill.signal.aborted ? "interrupted" : failure === undefined ? "done" : "failed";
    if (ended === "interrupted") await world.driver.cancel();
    const said = failure === undefined ? "" : firstError(failure);
    world.report(`\n${fault.name}: ${ended} after ${seconds} s: ${said}\n`);
    if (fault.ends instanceof RegExp) assert.match(said, fault.ends);
    else assert.equal(ended, fault.ends, failure);
    return ended;
  } finally {
    kill.abort();
    await heal?.();
  }
}

/** Returns the log of a run if it fails, and otherwise nothing. */
async function end(run: Promise<unknown>): Promise<string | undefined> {
  try {
    await run;
    return undefined;
  } catch (error) {
    if (error instanceof RunFailed) return error.log;
    throw error;
  }
}
