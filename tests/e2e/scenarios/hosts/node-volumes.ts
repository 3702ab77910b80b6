import * as assert from "node:assert/strict";

import { gone, settled } from "../../clients/swarm";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

const BOTH = "a pool's nodes have volumes:";
/** Returns a configuration with one manager, and a pool whose node has a volume. */
const cluster = (db: object) => ({
  managers: { count: 1 },
  workers: { db: { count: 1, volumes: { data: { size: 1 } }, ...db } },
});

const LARGER = { revision: "r3", volumes: { data: { size: 2 } } };

/** The data on a node's volume outlives its droplet. */
export const NODE_VOLUMES: readonly Scenario[] = [
  {
    name: `${BOTH} a replaced node gets its own back before it takes tasks, and goes on where it was`,
    async run(world) {
      await world.up(cluster({}));
      await world.onControl(
        "docker service create --quiet --detach --no-resolve-image --name diary --stop-grace-period 1s " +
          "--constraint node.labels.digitalocean-swarm.node==db-0 --mount type=bind,source=/mnt/data,target=/data " +
          "lab/workload:1 sh -c 'while :; do date >>/data/diary; sleep 1; done'",
      );
      let pages = await diary(world, 3);

      // There is no `sync` here: the shutdown must write the data to the disk.
      const old = await written(world, "by revision");
      const { changes } = await world.up(cluster({ revision: "r2" }));
      assert.equal(changes.delete, 0, "the volume, the node and its droplet are replaced, not removed");
      assert.notEqual(world.node("db-0").hostname, old);
      await kept(world, "by revision");
      pages = await diary(world, pages + 2);
      await world.unchanged(cluster({ revision: "r2" }));

      // The volume gets larger, and its file system grows with the next droplet.
      await world.up(cluster(LARGER));
      const size = await inside(world, "stat --file-system --format '%b %S' /mnt/data");
      const [blocks = 0, bytes = 0] = size.split(" ").map(Number);
      assert.ok(blocks * bytes > 1.5 * 2 ** 30, `the file system has ${blocks} blocks of ${bytes} bytes`);

      // A deleted droplet does not shut down, so only data that was synced is sure to be kept.
      const lost = await written(world, "by hand", "sync");
      await world.lab.deleteDroplet(lost);
      await gone(world, lost);
      await world.up(cluster(LARGER), { refresh: true });
      await kept(world, "by hand");
      await diary(world, pages + 2);
    },
  },
  {
    name: `${BOTH} after a reboot they are mounted before the engine starts; another volume waits for a revision`,
    async run(world) {
      await world.ensure(cluster(LARGER));
      await world.lab.act(world.node("db-0").hostname, "reboot");
      await world.eventually(90, "the volume to be mounted before the engine started", async () => {
        const times = await inside(
          world,
          "for unit in mnt-data.mount docker.service; do " +
            "systemctl show --property ActiveEnterTimestampMonotonic --value $unit; done",
        );
        const [mounted = 0, started = 0] = times.split("\n").map(Number);
        assert.ok(
          mounted > 0 && mounted < started,
          `mounted at ${mounted}, the engine started at ${started}`,
        );
      });
      await settled(world);

      const more = { ...LARGER, volumes: { ...LARGER.volumes, logs: { size: 1 } } };
      const { log } = await world.up(cluster(more));
      assert.match(log, /db-0 keeps volumes data, not data, logs: .* Change the node's `revision`/);
      await world.up(cluster({ ...more, revision: "r4" }));
      await inside(world, "mountpoint /mnt/data && mountpoint /mnt/logs");
      await world.destroy();
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
];

async function inside(world: World, command: string): Promise<string> {
  const { code, stdout, stderr } = await world.inside(world.node("db-0"), command);
  assert.equal(code, 0, `${command}: ${stderr}`);
  return stdout.trim();
}

/** Writes something to the volume, and returns the hostname of the droplet that did. */
async function written(world: World, text: string, then = "true"): Promise<string> {
  await inside(world, `echo '${text}' >/mnt/data/note && ${then}`);
  return world.node("db-0").hostname;
}

async function kept(world: World, text: string): Promise<void> {
  assert.equal(await inside(world, "mountpoint --quiet /mnt/data && cat /mnt/data/note"), text);
}

/** Waits until the service's file has at least `lines` lines, and returns how many it has. */
async function diary(world: World, lines: number): Promise<number> {
  let count = 0;
  await world.eventually(60, `${lines} lines in the diary`, async () => {
    count = Number(await inside(world, "wc -l </mnt/data/diary"));
    assert.ok(count >= lines, `it has ${count}`);
  });
  return count;
}
