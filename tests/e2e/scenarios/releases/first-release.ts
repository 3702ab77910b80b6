import * as assert from "node:assert/strict";

import { inContainer } from "../../fixtures/data";
import { sleeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";

const READ = "cat /data/log; echo serves $VERSION";

/** Returns a configuration whose migration and server share a volume. Each migration adds a line to it. */
function shop(VERSION: string, more: object = {}): Record<string, unknown> {
  const common = { environment: { VERSION }, volumes: ["rows:/data"] };
  const services = {
    migrate: sleeper({ ...common, command: ["sh", "-c", "echo migrated $$VERSION >>/data/log"] }),
    web: sleeper({
      ...common,
      depends_on: { migrate: { condition: "service_completed_successfully" } },
      ...more,
    }),
  };
  return { stacks: { shop: { compose: JSON.stringify({ services, volumes: { rows: null } }) } } };
}

export const FIRST_RELEASE: Scenario = {
  name: "a release runs its migration once and keeps its volume, and a broken one is rolled back",
  core: true,
  async run(world) {
    const page = async () => (await inContainer(world, "shop_web", READ)).split("\n");
    await world.up(shop("1"));
    assert.deepEqual(await page(), ["migrated 1", "serves 1"]);

    const log = await world.upFails(shop("2", { command: ["sh", "-c", "echo no such table; exit 3"] }));
    assert.match(log, /the deployment failed[^]*no such table/);
    assert.deepEqual(await page(), ["migrated 1", "migrated 2", "serves 1"]);

    await world.up(shop("2"));
    assert.deepEqual(await page(), ["migrated 1", "migrated 2", "serves 2"]);
  },
};
