import * as assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { command, pulumi } from "../../clients/commands";
import { containerOf, hasFile, write } from "../../fixtures/data";
import { stacks, WITH_STACKS } from "../../fixtures/with-stacks";
import { keeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import { managers, workers } from "./configs";

const REFUSING = path.resolve(__dirname, "../../programs/refusing-engine.ts");
const ALONE = { managers: managers(1), workers: {} };
const SHOP = stacks({ shop: { compose: { services: { db: keeper("rows") }, volumes: { rows: null } } } });

/** The state is lost, or Pulumi does not tell it. */
export const LAST_STATE: readonly Scenario[] = [
  {
    name: "state: it is lost; the old cluster is named, and its data and address go to a new one",
    async run(world) {
      await world.use(WITH_STACKS);
      await world.up({ ...ALONE, ...SHOP });
      await write(world, "shop_db");
      const [{ hostname }, reservedIp] = [
        await containerOf(world, "shop_db"),
        world.output("controlEndpoint"),
      ];
      await pulumi(world, ["state", "delete", "--all", "--yes"]);
      const named = new RegExp(`a cluster named "swarm" that this stack does not know: ${hostname}`);
      assert.match((await world.driver.preview(world.config(ALONE))).log, named);
      assert.match(await command(world, "doctor --address 198.18.0.1"), named);

      // "The state is lost" in docs/recovery.md, with the old `reservedIp`. The lab's `exec` stands in for the Recovery Console.
      assert.match((await world.up({ ...ALONE, reservedIp })).log, named);
      const pack =
        "docker service scale shop_db=0 >&2 && tar -C /var/lib/docker/volumes/shop_rows/_data --numeric-owner -c . | base64";
      const file = path.join(world.dir, "rows.tar");
      await writeFile(file, (await world.lab.exec(hostname, ["sh", "-c", pack])).stdout, "base64");
      await command(world, "volumes import shop_rows", 0, { input: await readFile(file) });
      await world.lab.deleteDroplet(hostname);
      await world.up({ ...ALONE, reservedIp, ...SHOP });
      await hasFile(world, "shop_db");
      assert.equal(world.output("controlEndpoint"), reservedIp);
    },
  },
  {
    name: "state: the engine refuses to tell it; with the CLI's export all works, and without it data is kept",
    async run(world) {
      await world.use(REFUSING);
      const blind = { env: { NO_EXPORT: "1" } };
      const small = { ...ALONE, workers: workers(1) };
      const warning = /warning: could not read Pulumi's state \(unknown stack "refused"/;
      assert.match((await world.up(small, blind)).log, warning);
      assert.equal((await world.up(small, blind)).changes.delete, 0);
      assert.match(
        await world.upFails(ALONE, blind),
        /cannot tell whether it would delete data on swarm-worker-0/,
      );
      assert.match(await world.upFails({ ...small, ...SHOP }, blind), /cannot tell whether shop was renamed/);

      assert.doesNotMatch((await world.up({ ...ALONE, ...SHOP })).log, warning);
      assert.match(
        await world.upFails({ ...ALONE, ...SHOP, ssh: { port: 2222 } }),
        /the running cluster has 22\./,
      );
      await world.unchanged({ ...ALONE, ...SHOP });
    },
  },
];
