import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { command } from "../../clients/commands";
import { must } from "../../faults/fault";
import { powerOff } from "../../faults/host";
import { containerOf, hasFile, moveAsAdvised, on, write } from "../../fixtures/data";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { keeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { GROWN_AND_RESTORED } from "./block-volume-cases";

const data = { size: 1 };
const LOST = /would delete a block volume with its data, so nothing is deleted: db-0-data/;
const cluster = (workers: object, db: object = keeper("/mnt/data")) => ({
  managers: { count: 1 },
  workers,
  ...stacks({ shop: { compose: { services: { db }, volumes: { rows: null } } } }),
});
const volumeIds = async (world: World) =>
  (await ask<{ volumes: { id: string }[] }>(world, "GET", "volumes")).volumes.map(({ id }) => id);

/** Data on block volumes. */
export const BLOCK_DATA: readonly Scenario[] = [
  withStacks("data: a pool or a block volume gets another name with its data", async world => {
    await world.up(cluster({ db: { count: 1, volumes: { data } } }));
    await write(world, "shop_db");
    const [ids, { hostname }] = [await volumeIds(world), await containerOf(world, "shop_db")];
    assert.match(await world.upFails(cluster({ pg: { count: 1, volumes: { data } } })), LOST);
    for (const db of [
      { count: 1, volumes: { rows: data } },
      { count: 0, volumes: { data } },
      { count: 1, skip: [0], volumes: { data } },
      { count: 1 },
    ])
      assert.match(await failing("preview", world.driver.preview(world.config(cluster({ db })))), LOST);

    const rows = { ...data, formerName: "data" };
    await world.up(cluster({ pg: { count: 1, formerName: "db", volumes: { rows } } }));
    assert.deepEqual(
      [await volumeIds(world), (await containerOf(world, "shop_db")).hostname],
      [ids, hostname],
    );
    await hasFile(world, "shop_db");
    const renamed = cluster({ pg: { count: 1, volumes: { rows }, revision: "r2" } }, keeper("/mnt/rows"));
    await world.up(renamed);
    await hasFile(world, "shop_db");
    await world.unchanged(renamed);
  }),
  withStacks("data: a block volume that the program names by its id is never deleted", async world => {
    const idle = keeper("", { volumes: [] });
    await world.up(cluster({ db: { count: 1, volumes: { data } } }, idle));
    await must(world, world.node("db-0"), "echo orders >/mnt/data/file");
    const ids = await volumeIds(world);
    const pg = (count: number) => ({ pg: { count, volumes: { data: { existing: ids[0] } } } });
    assert.match(await world.upFails(cluster(pg(1), idle)), /existing is attached to the droplet swarm-db-0/);
    await world.up(cluster(pg(0), idle));
    await world.up(cluster(pg(1)));
    await hasFile(world, "shop_db");
    await world.destroy();
    assert.deepEqual(await volumeIds(world), ids);
    await world.lab.removeLeftovers();
  }),
  withStacks(
    "data: `status` names a block volume that is full or not mounted, and counts no task of a node that is off",
    async world => {
      await world.up(
        cluster({ db: { count: 1, volumes: { data } } }, keeper("/mnt/data", on("node.role == worker"))),
      );
      const node = world.node("db-0");
      await must(world, node, "fallocate --length 880M /mnt/data/filler");
      const full = await command(world, "status", 1);
      assert.match(full, /\/mnt\/data of db-0 is 9\d % full/);
      assert.match(full, /^\/mnt\/data +db-0 +9\d % +shop_db +yes$/m);
      await must(world, node, "rm /mnt/data/filler; sync; umount --lazy /mnt/data");
      assert.match(await command(world, "status", 1), /\/mnt\/data of db-0 is not mounted/);
      const heal = await powerOff(world, node);
      await world.eventually(90, "status to miss the task", async () =>
        assert.match(await command(world, "status", 1), /^shop_db +shop +0\/1$/m),
      );
      await heal();
      await world.eventually(120, "all to be well", () => command(world, "status").then());
    },
  ),
  withStacks("data: a running pool gets Docker's volumes on its block volume", async world => {
    const pool = (volume: object, more: object = {}) =>
      cluster({ db: { count: 1, volumes: { data: volume }, ...more } }, keeper("rows"));
    await world.up(pool(data));
    await write(world, "shop_db");
    const lasting = { ...data, docker: true };
    assert.match(
      (await world.up(pool(lasting))).log,
      /db-0 still stores Docker's volumes on its droplet's own disk/,
    );
    const log = await world.upFails(pool(lasting, { revision: "r2" }));
    assert.match(log, /db-0: error: stays in the swarm, as it has data/);
    await moveAsAdvised(world, log, "manager-0");
    await world.up(pool(lasting, { revision: "r2" }));
    await command(world, "volumes move shop_rows db-0");
    await world.up(pool(lasting, { revision: "r3" }));
    await hasFile(world, "shop_db");

    // The permission comes in the edit in which the node leaves first.
    await world.onControl(
      "docker service create --quiet --no-resolve-image --name own --init --constraint node.role==worker --mount type=bind,source=/srv,target=/data lab/workload:1 sleep 100000",
    );
    await world.up({ ...pool(lasting, { revision: "r4" }), deleteData: ["/srv/"] });
    await hasFile(world, "shop_db");
  }),
  GROWN_AND_RESTORED,
];
