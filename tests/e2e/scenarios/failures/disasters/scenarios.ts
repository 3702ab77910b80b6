import * as assert from "node:assert/strict";

import { asAsked } from "../../../clients/asked";
import { settled } from "../../../clients/swarm";
import type { Config, Disaster, Series } from "../../../faults/disaster";
import { serves } from "../../../fixtures/service";
import { fill, lostOf } from "../../../fixtures/swarm-objects";
import { say } from "../../../runner/make-world";
import type { Scenario } from "../../../runner/scenario";
import type { World } from "../../../runner/world";
import { BASE, workers } from "../../cluster/configs";
import { CERTIFICATES } from "./certificates";
import { LOST_MANAGERS } from "./lost-managers";

/** Makes a scenario in which one cluster suffers several disasters, and then grows like any other cluster. */
function survived(series: Series): Scenario {
  return {
    name: `disaster: ${series.name}`,
    async run(world) {
      let config: Config = { ...BASE, ...series.config };
      await world.up(config);
      config = (await series.prepare?.(world, config)) ?? config;
      for (const disaster of series.disasters) {
        config = await recover(world, disaster, config).catch((error: unknown) => {
          say(`     in the disaster "${disaster.name}":`);
          throw error;
        });
      }
      await world.up({ ...config, workers: workers(3) });
      await settled(world);
    },
  };
}

/**
 * Causes a disaster, and asserts that the documented steps bring the cluster back with only the expected losses.
 * @returns the cluster's configuration from then on.
 */
async function recover(world: World, disaster: Disaster, config: Config): Promise<Config> {
  const kept = await fill(world);
  await disaster.strike(world);
  const { changes, options, says } = disaster.unaware ?? {};
  const log = says ? await world.upFails({ ...config, ...changes?.(config) }, options) : "";
  if (says) assert.match(log, says);
  const next = await disaster.back(world, config, log);
  await settled(world);
  await asAsked(world);
  const lost = await lostOf(world, kept);
  assert.deepEqual(lost, disaster.lost ?? []);
  if (!lost.includes("services")) await serves(world);
  return next;
}

/** The disasters of docs/recovery.md. Each scenario needs an account without a cluster. */
export const SURVIVED: readonly Scenario[] = [...LOST_MANAGERS, ...CERTIFICATES].map(survived);
