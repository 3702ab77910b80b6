import * as assert from "node:assert/strict";

import { type Cases, runTables } from "../../fixtures/status-cases";
import { needsRelease, type Scenario } from "../../runner/scenario";
import { JOINS } from "./joins";
import { Rack } from "./rack";
import { REMOVALS } from "./removals";

/** A standalone `Swarm`. Each case begins with bare hosts and an empty Pulumi stack. */
export const OWN_HOSTS: Scenario = {
  name: "own hosts: bare hosts form a swarm and run a stack, and a removed host is cleaned",
  gate: "long",
  async run(world) {
    needsRelease("0.12.0");
    const rack = await Rack.create(world);
    await runTables(rack, { joins: onBareHosts(JOINS), removals: onBareHosts(REMOVALS) });
    await rack.remove();
    assert.deepEqual(await world.lab.leftovers(), []);
  },
};

function onBareHosts(cases: Cases<Rack>): Cases<Rack> {
  const entries = Object.entries(cases).map(([name, run]) => [
    name,
    async (rack: Rack) => {
      await rack.reset();
      await run(rack);
    },
  ]);
  return Object.fromEntries(entries) as Cases<Rack>;
}
