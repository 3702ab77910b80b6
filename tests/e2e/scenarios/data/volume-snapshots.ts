import * as assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { pipeline } from "node:stream";

import { ask } from "../../clients/account-api";
import { swarm } from "../../clients/commands";
import { must } from "../../faults/fault";
import { lastOfItsCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

interface Named {
  readonly id: string;
  readonly name: string;
}

const TOKEN = "dop_v1_only_for_snapshots";
const UNIT = "digitalocean-swarm-snapshots";
const data = { size: 1 };
const cluster = (volumes: object, revision = "r1") => ({
  managers: { count: 1 },
  workers: { db: { count: 1, volumes, revision } },
});

export const VOLUME_SNAPSHOTS: readonly Scenario[] = [
  lastOfItsCluster({
    name: "volumes are saved on a schedule, yesterday's data comes back from a snapshot, and a volume that exists outlives the cluster",
    async run(world) {
      await world.destroy();
      await world.up(cluster({ data }));
      const onDb = (script: string) => must(world, world.node("db-0"), script);
      await onDb("echo yesterday >/mnt/data/note; sync");
      const { id = "" } = (await ask<{ volumes: Named[] }>(world, "GET", "volumes")).volumes[0] ?? {};
      const snapshot = await withApi(world, apiEndpoint => saves(world, id, apiEndpoint));
      await onDb("echo today >/mnt/data/note");

      const theirs = { name: "theirs", region: "fra1", size_gigabytes: 2, snapshot_id: snapshot };
      const { volume } = await ask<{ volume: Named }>(world, "POST", "volumes", theirs);
      for (const other of [{ snapshot }, { existing: volume.id }])
        assert.match(
          await world.upFails(cluster({ data: other }, "r2")),
          /data\.\w+ would replace a volume that exists/,
        );
      const all = {
        data,
        yesterday: { snapshot },
        old: { existing: volume.id },
        larger: { snapshot, size: 3 },
      };
      assert.match(
        (await world.up(cluster(all, "r2"))).log,
        /larger was created with the size of its snapshot, 1 GiB. Run `pulumi up` again/,
      );
      assert.doesNotMatch((await world.up(cluster(all, "r2"))).log, /size of its snapshot/);
      const sizes = (await ask<{ volumes: { size_gigabytes: number }[] }>(world, "GET", "volumes")).volumes;
      assert.equal(Math.max(...sizes.map(one => one.size_gigabytes)), 3);
      assert.equal(await onDb("cat /mnt/{data,yesterday,old}/note"), "today\nyesterday\nyesterday");
      await ask(world, "DELETE", `snapshots/${snapshot}`);
      await world.unchanged(cluster(all, "r2"));
      // Neither edit replaces a volume. The first one hands it over to the user.
      await world.up(cluster({ ...all, data: { existing: id }, yesterday: data }, "r2"));
      await world.destroy();
      const { volumes } = await ask<{ volumes: Named[] }>(world, "GET", "volumes");
      assert.deepEqual(
        volumes.map(one => one.id),
        [id, volume.id],
      );
      await world.lab.removeLeftovers();
    },
  }),
];

/** Turns snapshots on and off again, and returns the id of the newest one. */
async function saves(world: World, volume: string, apiEndpoint: string): Promise<string> {
  const path = `volumes/${volume}/snapshots`;
  const list = async () => (await ask<{ snapshots: Named[] }>(world, "GET", path)).snapshots;
  const refuse = (method: string) =>
    world.lab.setFault({ method, path: "/snapshots", status: 403, times: 1000 });
  await ask(world, "POST", path, { name: "by-hand" });
  // The token lacks the scope for all snapshots of the account.
  const refuseOthers = () =>
    world.lab.setFault({ method: "DELETE", path: "^/v2/snapshots/", status: 403, times: 1000 });
  const config = {
    ...cluster({ data }),
    volumeSnapshots: { token: TOKEN, schedule: "*:*:0/5", keep: 2, apiEndpoint },
  };
  await refuse("GET");
  const refused = await world.upFails(config);
  assert.match(refused, /manager-0: error: cannot keep snapshots of swarm-db-0-data-.*403/);
  await world.lab.clearFaults();
  await refuseOthers();
  const { log } = await world.up(config);
  await world.eventually(60, "a snapshot to be refused as too soon", async () =>
    assert.match(
      await world.onControl(`journalctl --unit ${UNIT}`),
      /429.*one snapshot of a volume every 10 minutes/,
    ),
  );
  await world.lab.behave({ snapshotGapMs: 0 });
  const seen = new Set<string>();
  await world.eventually(120, "a third snapshot on schedule", async () => {
    for (const { id } of await list()) seen.add(id);
    assert.ok(seen.size > 3);
  });
  await refuse("POST");
  await world.eventually(120, "status to miss the snapshots", async () =>
    assert.match(
      (await swarm(world, ["status"])).stdout,
      /snapshots of the block volumes were taken \d+ minutes? ago[^]*did not take a snapshot of each volume/,
    ),
  );
  const journal = await world.onControl(`journalctl --unit ${UNIT}`);
  assert.ok(![refused, log, journal, await world.driver.storedState()].join().includes(TOKEN));
  await world.up(cluster({ data }));
  await world.onControl(`! systemctl is-active ${UNIT}.timer && ! grep -r ${TOKEN} /etc`);
  await world.lab.clearFaults();
  const left = await list();
  assert.deepEqual(
    left.map(({ id }) => id).includes([...seen][1] ?? ""),
    false,
    "the oldest one is still there",
  );
  assert.deepEqual(
    left.map(({ name }) => name.includes("-scheduled-")),
    [false, true, true],
  );
  return left[2]?.id ?? "";
}

/** Lets droplets reach the lab's API, which listens only on loopback. */
async function withApi<Result>(world: World, act: (endpoint: string) => Promise<Result>): Promise<Result> {
  const [api, { hostname: gateway }] = [new URL(world.lab.endpoint), new URL(world.lab.dockerMirror)];
  const server = createServer(client =>
    pipeline(client, connect(Number(api.port), api.hostname), client, () => client.destroy()),
  );
  await once(server.listen(0, gateway), "listening");
  try {
    return await act(`http://${gateway}:${(server.address() as AddressInfo).port}`);
  } finally {
    server.close();
  }
}
