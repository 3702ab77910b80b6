/**
 * Measures how long each compared method takes to create a swarm on the same running hosts. Every round includes all methods
 * and all cluster sizes, so that a temporary slowdown of this machine affects them equally.
 */
import { mkdir } from "node:fs/promises";
import * as path from "node:path";

import { withLab } from "../../with-lab";
import { markdownTable, median, spread } from "../table";
import { contenders } from "./contenders";
import { createHosts, firstOf } from "./hosts";
import { checkSwarm, resetHosts } from "./state";

/** On clusters with more nodes than this, the project is compared only with the fastest alternative, `parallel.sh`. */
const SMALL_CLUSTER = 5;

/**
 * Measures each method of creating a swarm, and returns the results as a table.
 * @param runs - The number of runs for each number of nodes.
 * @param scratch - The directory for installed tools and for keys.
 */
export async function measureReadiness(
  runs: Readonly<Record<number, number>>,
  scratch: string,
  say: (line: string) => void,
): Promise<string> {
  await mkdir(scratch, { recursive: true, mode: 0o700 });
  const all = await contenders(scratch, say);
  const sizes = Object.keys(runs).map(Number);
  return withLab("bench", say, async lab => {
    const most = Math.max(...sizes);
    await lab.behave({ dropletLimit: most });
    const hosts = await createHosts(lab, most, path.join(scratch, "hosts"));
    const trials = sizes.flatMap(nodes =>
      all
        .slice(0, nodes > SMALL_CLUSTER ? 2 : all.length)
        .map(contender => ({ nodes, contender, seconds: [] as number[] })),
    );
    // Round 0 is a warm-up and is not counted, because cold Docker engines and disks slow down the method that runs first.
    for (let round = 0; round <= Math.max(...Object.values(runs)); round++)
      for (const { nodes, contender, seconds } of trials.filter(trial => round <= (runs[trial.nodes] ?? 0))) {
        const chosen = await firstOf(nodes, hosts);
        const { from, to } = await contender.run(chosen);
        await checkSwarm(lab, chosen);
        // Make the hosts leave the swarm now, instead of at the start of the next run. That run may use fewer hosts and
        // reset only those, so the other hosts would keep trying to reach their old managers during the measurement.
        await resetHosts(lab, chosen);
        if (round > 0) seconds.push((to - from) / 1000);
        say(`${nodes} nodes: ${contender.name}: ${((to - from) / 1000).toFixed(2)} s`);
      }
    const ours = (nodes: number) => trials.find(trial => trial.nodes === nodes)?.seconds ?? [];
    return markdownTable(
      ["tool", "nodes", "time, s", "speed relative to the Swarm component"],
      trials.map(({ nodes, contender, seconds }) => [
        contender.name,
        nodes,
        spread(seconds),
        (median(ours(nodes)) / median(seconds)).toFixed(2),
      ]),
    );
  });
}
