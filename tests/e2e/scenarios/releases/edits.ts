import * as assert from "node:assert/strict";

import { loadProgram } from "../../../edits/program";
import { describeFinding } from "../../../edits/replay";
import { runSeeds } from "../../../edits/seeds";
import { Swarm } from "../../../edits/swarm";
import { THREE_NODES } from "../../clients/direct-stack";
import type { Scenario } from "../../runner/scenario";

const SEEDS = [1, 2, 3];
const STEPS = 3;

/** A short run of `npm run edits`. */
export const RANDOM_EDITS: Scenario = {
  name: "random edits of a compose file: servers run, and each task sees its data",
  core: true,
  async run(world) {
    await world.ensure(THREE_NODES);
    const { findings, outcomes } = await Swarm.with(world, await loadProgram(), swarm =>
      runSeeds(swarm, { seeds: SEEDS, steps: STEPS, parallel: SEEDS.length, goOn: false, log: world.report }),
    );
    assert.equal(findings.map(finding => describeFinding(finding)).join("\n\n"), "");
    assert.equal(outcomes.length, SEEDS.length * STEPS);
  },
};
