/** Measures a cluster's life cycle on droplets with Docker installed: the first `up`, an `up` without changes, and `destroy`. */
import { rm } from "node:fs/promises";
import * as path from "node:path";

import { labConfig, QUICK_IMAGE } from "../../drivers";
import { CliDriver, CLUSTER } from "../../drivers/cli";
import type { Lab } from "../../lab";
import { withLab } from "../../with-lab";
import { markdownTable, spread } from "../table";

const ONE_RESOURCE = path.join(__dirname, "../contenders/one-resource.ts");
const MANAGERS = 3;
/** The value for Pulumi's `--parallel` option. It is also used as the simulated account's droplet limit. */
const PARALLEL = 100;
/**
 * For clusters with more nodes than this, the benchmark limits the provider's `requestsPerSecond`, as docs/operate.md
 * recommends. It also creates at most this many droplets in parallel, because two cores cannot boot more at the same time.
 */
const LARGE_CLUSTER = 25;

/**
 * Measures the life cycles of clusters, and returns the results as a table.
 * @param runs - The number of life cycles for each number of nodes.
 */
export async function measureWhole(
  runs: Readonly<Record<number, number>>,
  scratch: string,
  say: (line: string) => void,
): Promise<string> {
  const rows: (string | number)[][] = [];
  await withLab("bench", say, async lab => {
    await lab.behave({ dropletLimit: PARALLEL });
    for (const [nodes, count] of Object.entries(runs)) {
      const cycles: LifeCycle[] = [];
      for (let run = 0; run < count; run++) {
        cycles.push(await measureLifeCycle(lab, Number(nodes), scratch));
        say(`${nodes} nodes: ${JSON.stringify(cycles.at(-1))}`);
      }
      const all = (phase: keyof LifeCycle) => spread(cycles.flatMap(cycle => cycle[phase]));
      rows.push([nodes, all("up"), all("unchanged"), all("floor"), all("destroy")]);
    }
  });
  return markdownTable(["nodes", "first `up`, s", "unchanged `up`, s", "baseline, s", "`destroy`, s"], rows);
}

/** The durations of the Pulumi runs from a cluster's creation to its destruction, in seconds. */
interface LifeCycle {
  readonly up: readonly number[];
  readonly unchanged: readonly number[];
  /** The times of an `up` without changes, for a program with one resource. */
  readonly floor: readonly number[];
  readonly destroy: readonly number[];
}

async function measureLifeCycle(lab: Lab, nodes: number, scratch: string): Promise<LifeCycle> {
  const config = {
    ...(await labConfig(lab.endpoint)),
    ...(nodes > LARGE_CLUSTER ? { "digitalocean:requestsPerSecond": "4" } : {}),
    "digitalocean-swarm:managers": { count: MANAGERS, image: QUICK_IMAGE },
    "digitalocean-swarm:workers": {
      worker: { count: nodes - MANAGERS, image: QUICK_IMAGE, labels: { tier: "web" } },
    },
  };
  const dir = path.join(scratch, "whole");
  await rm(dir, { recursive: true, force: true });
  const stack = new CliDriver(dir, "bench");
  const up = await stack.up(config, { parallel: nodes > LARGE_CLUSTER ? LARGE_CLUSTER : PARALLEL });
  const small = new CliDriver(path.join(dir, "floor"), "bench", { ...CLUSTER, main: ONE_RESOURCE });
  await small.up(config);
  const unchanged: number[] = [];
  const floor: number[] = [];
  for (let i = 0; i < 3; i++) {
    const { changes, seconds } = await stack.up(config, { parallel: PARALLEL });
    if (changes.create + changes.update + changes.replace + changes.delete > 0)
      throw new Error("an `up` with the same configuration changed something");
    unchanged.push(seconds);
    floor.push((await small.up(config)).seconds);
  }
  const destroy = await stack.destroy({ parallel: PARALLEL });
  return { up: [up.seconds], unchanged, floor, destroy: [destroy.seconds] };
}
