import * as assert from "node:assert/strict";

import { limitDroplets } from "../../clients/account-api";
import { command } from "../../clients/commands";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "./configs";

const cluster = (db: object = {}, more: object = {}) => ({
  region: "nyc2",
  managers: managers(1),
  workers: { db: { count: 1, volumes: { data: { size: 1 } }, ...db }, ...more },
});

/** Returns the requests to DigitalOcean during a run. */
async function requestsOf(world: World, run: () => Promise<unknown>): Promise<string[]> {
  const began = new Date().toISOString();
  await run();
  return (await world.lab.requests(100)).filter(line => line >= began && line.includes(" /v2/"));
}

/** No droplet is deleted before its successor is known to be possible. */
export const NEW_DROPLETS: readonly Scenario[] = [
  {
    name: "successors: a droplet that DigitalOcean would refuse costs no node",
    async run(world) {
      await world.up(cluster());
      const before = await world.lab.leftovers();
      const lacking = /db-0: nyc2 has no droplets of the size c-2\. Choose another size/;
      assert.match(await world.upFails(cluster({ size: "c-2" }), { replace: ["swarm-db-0"] }), lacking);
      assert.match(
        await world.upFails(cluster({ image: "debian-99-x64", revision: "r2" })),
        /db-0: there is no image "debian-99-x64"/,
      );

      await limitDroplets(world, 0);
      const asked = await requestsOf(world, () => world.unchanged(cluster()));
      // GPU droplets have a list of their own.
      assert.deepEqual(asked.map(line => /\/v2\/(\w+)/.exec(line)?.[1]).sort(), [
        "droplets",
        "droplets",
        "vpcs",
      ]);
      assert.match(
        await command(world, "replace manager --yes", 2),
        /droplets are in use, and the cluster needs 1 more/,
      );
      assert.deepEqual(await world.lab.leftovers(), before);
      await world.lab.behaveAsUsual();
      await command(world, "replace manager --yes");

      await world.lab.setFault({
        method: "GET",
        path: "^/v2/(sizes|images|account$)",
        status: 403,
        times: 100,
      });
      const { log } = await world.up(cluster({ size: "s-2vcpu-4gb", revision: "r2" }));
      assert.match(log, /warning: could not read the sizes from DigitalOcean.* the scope `sizes:read`/);
      await world.lab.clearFaults();
    },
  },
];
