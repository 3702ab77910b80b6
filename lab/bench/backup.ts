/** Compares the backup and the restore of a volume with `cp -a` and restic alone, on one droplet. */
import * as assert from "node:assert/strict";

import { quote } from "../../components/common/quote";
import { swarm } from "../../tests/e2e/clients/commands";
import { DirectStack } from "../../tests/e2e/clients/direct-stack";
import { Storage } from "../../tests/e2e/fixtures/storage";
import { mounting } from "../../tests/e2e/fixtures/workloads";
import { withWorlds } from "../../tests/e2e/runner/make-world";
import type { World } from "../../tests/e2e/runner/world";
import { timed } from "./application/site";
import { markdownTable } from "./table";

const FILE_MB = 20;
const UNIT = "digitalocean-swarm-volume-backups";
const [DATA, SCRATCH] = ["/var/lib/docker/volumes/shop_rows/_data", "/var/lib/docker/scratch"];
/** Prints the resident memory of the backup's processes twice a second, in KiB, until /run/done exists. */
const SAMPLE =
  "until rm /run/done 2>/dev/null; do ps -o rss= -C restic,python3,cp | awk '{ n += $1 } END { print n }'; sleep 0.5; done";

export function measureBackup(sizes: readonly number[]): Promise<string> {
  return withWorlds("bench", 1, {}, ([world = assert.fail()]) =>
    Storage.with(world, async storage => {
      const volumeBackups = { ...storage.forVolumes, schedule: "2099-01-01" };
      await world.up({ managers: { count: 1 }, workers: {}, cloudInit: storage.cloudInit(), volumeBackups });
      await new DirectStack(world, "shop").deploy({
        services: { db: mounting("rows:/data") },
        volumes: { rows: null },
      });
      const rows = [];
      for (const size of sizes) rows.push([size, ...(await measure(world, storage, size))]);
      return markdownTable(
        [
          "MB",
          "pause, s",
          "`cp -a`, s",
          "backup, s",
          "`restic backup`, s",
          "restore, s",
          "`restic restore --verify`, s",
          "memory, MB",
        ],
        rows,
      );
    }),
  );
}

async function measure(world: World, storage: Storage, size: number): Promise<string[]> {
  const run = async (script: string): Promise<string> => {
    const { code, stdout, stderr } = await world.lab.exec(
      world.node("manager-0").hostname,
      ["bash", "-ec", script],
      1200,
    );
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const command = async (line: string): Promise<void> => {
    const { exitCode, stderr } = await swarm(world, line.split(" "));
    assert.equal(exitCode, 0, stderr);
  };
  const { endpoint, bucket, accessKeyId, secretAccessKey, password } = storage.forVolumes;
  const restic = `HOME=/root AWS_ACCESS_KEY_ID=${accessKeyId} AWS_SECRET_ACCESS_KEY=${secretAccessKey} RESTIC_PASSWORD=${quote(password)} restic --quiet --repo s3:${endpoint}/${bucket}/bare-${size}`;
  await run(
    `for i in $(seq ${size / FILE_MB}); do head -c ${FILE_MB}MB /dev/urandom >${DATA}/$i; done; ${restic} init; sync`,
  );
  const bare = async (script: string): Promise<number> => {
    const seconds = await timed(() => run(script));
    await run(`rm -rf ${SCRATCH}; sync`);
    return seconds;
  };
  const copy = await bare(`cp -a ${DATA} ${SCRATCH}`);
  const bareBackup = await bare(`${restic} backup ${DATA}`);
  const bareRestore = await bare(`${restic} restore latest --verify --target ${SCRATCH}; sync`);
  const samples = run(SAMPLE);
  const backup = await bare(`systemctl start ${UNIT}`);
  const restore = await timed(() => command("volumes restore shop_rows --as restored"));
  await run("touch /run/done");
  await command("volumes remove --yes restored");
  const pause = Number((await run(`journalctl --unit ${UNIT}`)).match(/(?<=paused for )[\d.]+/g)?.at(-1));
  const memory = (Math.max(...(await samples).split("\n").map(Number)) * 1024) / 1e6;
  return [
    ...[pause, copy, backup, bareBackup, restore, bareRestore].map(seconds => seconds.toFixed(1)),
    memory.toFixed(0),
  ];
}
