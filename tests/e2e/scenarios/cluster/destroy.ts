import * as assert from "node:assert/strict";
import * as path from "node:path";

import { lose, wellFormed } from "../../clients/swarm";
import { secured } from "../../fixtures/secured-cluster";
import type { Scenario } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { BASE, managers, workers } from "./configs";

const SMALL = { managers: managers(1), workers: workers(1) };
const PROTECTED = path.resolve(__dirname, "protected-program.ts");

/** Makes a scenario that destroys a cluster, and asserts that nothing is left and that no SSH connection was opened. */
function destroy(name: string, prepare: (world: World) => Promise<void>, refresh = false): Scenario {
  return {
    name,
    async run(world) {
      await world.ensure(BASE);
      await prepare(world);
      const { log } = await world.destroy({ refresh });
      assert.doesNotMatch(log, /Dial \d+\/|left the swarm/, "destroy opened an SSH connection");
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  };
}

/** `destroy` never waits for a host. This scenario ends a group that has a cluster of three managers. */
export const DESTROY_UNREACHABLE = destroy("destroy succeeds with every host unreachable", async world => {
  for (const { hostname } of await world.lab.droplets()) await world.lab.act(hostname, "power_off");
});

/** `destroy` does not need the first manager. This scenario ends a group that has a cluster of three managers. */
export const DESTROY_AFTER_LOSS = destroy(
  "destroy --refresh succeeds after one droplet was deleted by hand",
  world => lose(world, "manager-0"),
  true,
);

/** `destroy` removes nothing that is protected. */
export const DESTROY: readonly Scenario[] = [
  {
    name: "with `protect`, a cluster can be edited, and neither a node nor the cluster can be removed",
    async run(world) {
      const api = { ...(await secured(world)), ...SMALL };
      const labelled = { ...SMALL, workers: workers(1, { labels: { tier: "db" } }) };
      await world.upgrade(PROTECTED, { ...api, maintenance: "spring", dockerMirror: world.lab.dockerMirror });
      const before = world.nodes;
      await world.upgrade(PROTECTED, { ...api, dockerApi: { renewal: 1 } });
      await world.upgrade(PROTECTED, labelled);
      const without = world.upgrade(PROTECTED, { ...SMALL, workers: workers(0) });
      assert.match(await failing("up", without), /worker-0.* cannot be deleted/);
      assert.match(await world.destroyFails(), /because it is protected/);
      assert.deepEqual(world.nodes, before);
      await wellFormed(world);
    },
  },
];
