import * as assert from "node:assert/strict";

import { CERTIFICATES } from "../disasters/certificates";
import type { Config, Disaster } from "../disasters/disaster";
import { fill, lostOf } from "../disasters/kept";
import { LOST_MANAGERS } from "../disasters/lost-managers";
import type { Scenario } from "../scenario";
import { serves } from "../service";
import { settled } from "../swarm";
import { BASE, workers } from "./configs";

/** All disasters, in the order of docs/troubleshooting.md. */
const DISASTERS: readonly Disaster[] = [...LOST_MANAGERS, ...CERTIFICATES];

/** Makes a scenario of a disaster: the documented steps must bring the cluster back, with only the expected losses. */
function survived(disaster: Disaster): Scenario {
  return {
    name: `disaster: ${disaster.name}`,
    async run(world) {
      const asked: Config = { ...BASE, ...disaster.config };
      const config = disaster.make ? await disaster.make(world, asked) : asked;
      if (!disaster.make) await world.up(config);
      const kept = await fill(world);
      await disaster.strike(world);
      const { changes, options, says } = disaster.unaware ?? {};
      const log = says ? await world.upFails({ ...config, ...changes }, options) : "";
      if (says) assert.match(log, says);
      const next = await disaster.back(world, config, log);
      await settled(world);
      const lost = await lostOf(world, kept);
      assert.deepEqual(lost, disaster.lost ?? []);
      if (!lost.includes("services")) await serves(world);
      // The recovered swarm can grow like any other.
      const grown = { ...next, workers: workers(3) };
      await world.up(grown);
      await settled(world);
      await world.unchanged(grown);
      await world.destroy();
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  };
}

export const SURVIVED: readonly Scenario[] = DISASTERS.map(survived);
