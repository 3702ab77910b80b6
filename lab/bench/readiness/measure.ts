/**
 * Measures the time from running hosts to a swarm, with all contenders on the same hosts. Every round runs all contenders and
 * all sizes, so that a few slow minutes of this machine affect them all alike.
 */
import { mkdir } from "node:fs/promises";
import * as path from "node:path";

import { withLab } from "../../with-lab";
import { markdownTable, median, spread } from "../table";
import { contenders } from "./contenders";
import { createHosts, firstOf } from "./hosts";
import { checkSwarm, makeFresh } from "./state";

/** Above this number of nodes, the program is compared only with its fastest rival. */
const FEW = 5;

/**
 * Measures all contenders, and returns the results as a table.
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
        .slice(0, nodes > FEW ? 2 : all.length)
        .map(contender => ({ nodes, contender, seconds: [] as number[] })),
    );
    // The first round is not counted: unused engines and disks would slow down whichever contender runs first.
    for (let round = 0; round <= Math.max(...Object.values(runs)); round++)
      for (const { nodes, contender, seconds } of trials.filter(one => round <= (runs[one.nodes] ?? 0))) {
        const chosen = await firstOf(nodes, hosts);
        const { from, to } = await contender.run(chosen);
        await checkSwarm(lab, chosen);
        // The hosts are reset now, not before the next run. That run may use fewer hosts, and the rest would keep looking for
        // their managers during it.
        await makeFresh(lab, chosen);
        if (round > 0) seconds.push((to - from) / 1000);
        say(`${nodes} nodes: ${contender.name}: ${((to - from) / 1000).toFixed(2)} s`);
      }
    const ours = (nodes: number) => trials.find(one => one.nodes === nodes)?.seconds ?? [];
    return markdownTable(
      ["from ready hosts to a swarm", "nodes", "s", "speed against ours"],
      trials.map(({ nodes, contender, seconds }) => [
        contender.name,
        nodes,
        spread(seconds),
        (median(ours(nodes)) / median(seconds)).toFixed(2),
      ]),
    );
  });
}
