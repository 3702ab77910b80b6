/** Measures what checking every node adds to a good release, in turns with scripts that check only the first manager. */
import * as assert from "node:assert/strict";

import { deployDirectly } from "../../tests/e2e/clients/direct-stack";
import { uploadScriptsOf } from "../../tests/e2e/fixtures/released-scripts";
import { shell } from "../../tests/e2e/fixtures/workloads";
import { say, withWorlds } from "../../tests/e2e/runner/make-world";
import type { World } from "../../tests/e2e/runner/world";
import { managers, workers } from "../../tests/e2e/scenarios/cluster/configs";
import { timed } from "./application/site";
import { markdownTable, spread } from "./table";

const BASELINE = "b4a1864b";
const ROUNDS = 5;

export function measureNodes(): Promise<string> {
  return withWorlds("bench", 1, {}, async ([world = assert.fail()]) => {
    const rows: string[][] = [];
    for (const count of [0, 2, 4]) {
      await world.up({ managers: managers(1), workers: workers(count) });
      rows.push(await measure(world));
    }
    return markdownTable(["nodes", "time, s", "baseline, s", "tasks on each worker"], rows);
  });
}

/** Releases a server with a replica on each node. The first round creates it, and is not counted. */
async function measure(world: World): Promise<string[]> {
  const replicas = world.nodes.length;
  const baseline = await uploadScriptsOf(world, BASELINE);
  const release = (name: string, ROUND: number, scripts?: string) =>
    timed(async () => {
      const deploy = { replicas, placement: { max_replicas_per_node: 1 } };
      const web = shell("exec httpd -f -p 8000", { environment: { ROUND }, deploy });
      const { code, stderr } = await deployDirectly(world, name, { services: { web } }, {}, scripts);
      assert.equal(code, 0, stderr);
      assert.doesNotMatch(stderr, /is unchecked/);
    });

  const times: number[] = [];
  const baselineTimes: number[] = [];
  for (let round = 0; round <= ROUNDS; round++) {
    times.push(await release("current", round));
    baselineTimes.push(await release("baseline", round, baseline));
  }

  const since = await world.onControl("date +%s.%N");
  await release("current", ROUNDS + 1);
  const created = await world.onControl(
    `docker events --since ${since} --until $(date +%s.%N) --filter type=service --filter event=create`,
  );
  const tasks = (created.match(/name=digitalocean-swarm-ask-/g)?.length ?? 0) / Math.max(1, replicas - 1);

  const row = [String(replicas), spread(times.slice(1)), spread(baselineTimes.slice(1)), String(tasks)];
  say(row.join("; "));
  return row;
}
