import * as assert from "node:assert/strict";

import type { Scenario } from "../scenario";
import { settled } from "../swarm";
import { managers, workers } from "./configs";

/** Scenarios of `generation` without a disaster. disasters.ts has the others. */
export const GENERATION: readonly Scenario[] = [
  {
    name: "another generation of a swarm that can go on: everything stays as it is",
    async run(world) {
      const config = { managers: managers(3), workers: workers(2), swarm: { generation: 1 } };
      await world.destroy();
      await world.up(config);
      const before = world.nodes;
      const clusterId = world.output("clusterId");
      const next = { ...config, swarm: { generation: 2 } };
      await world.up(next);
      assert.equal(world.output("clusterId"), clusterId);
      assert.deepEqual(world.nodes, before);
      await settled(world);
      await world.unchanged(next);
    },
  },
];
