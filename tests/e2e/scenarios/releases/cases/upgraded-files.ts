/** Both rollbacks keep a database that has upgraded its files, although those files are not data on one node. */
import * as assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { quote } from "../../../../../components/common/quote";
import { run } from "../../../clients/commands";
import type { DirectStack } from "../../../clients/direct-stack";
import { deriveImage, FOREVER, healthcheck, onNode, shell } from "../../../fixtures/workloads";

const DRIVER = "folders";
/** Upgrades the files to the image's version, and refuses the files of a newer version. */
const DATABASE = `[ 0$(cat /data/format) -le $VERSION ] && echo $VERSION >/data/format && ${FOREVER}`;

interface Storage {
  /** The database's `deploy` settings. */
  readonly deploy?: object;
  readonly volume?: object;
}

async function keepsUpgradedDatabase(stack: DirectStack, storage: Storage): Promise<void> {
  const { world, name } = stack;
  const imageOf = (version: number) => `127.0.0.1:5104/${name}:${version}`;
  for (const version of [1, 2, 3])
    await deriveImage(world, stack.node, "lab/workload:1", imageOf(version), [`ENV VERSION=${version}`]);

  const file = (version: number, web = FOREVER) => ({
    services: {
      db: shell(DATABASE, {
        image: imageOf(version),
        volumes: ["rows:/data"],
        healthcheck: healthcheck("grep -qx $$VERSION /data/format"),
        ...onNode("manager-0", storage.deploy),
      }),
      web: shell(web, { environment: { VERSION: version }, depends_on: ["db"] }),
    },
    volumes: { rows: storage.volume ?? null },
  });
  const running = () => Promise.all(["db", "web"].map(key => stack.exec(key, "echo $VERSION")));

  await stack.deploy(file(1));
  const log = await stack.fails(file(2, "exit 1"));
  assert.match(log, /Only part of the stack was rolled back[^]*_db keeps its new version/);
  assert.deepEqual(await running(), ["2", "1"]);

  await stack.deploy(file(3));
  world.report(await run(world, `rollback ${name} --yes`));
  assert.deepEqual(await running(), ["3", "1"]);
}

/** Starts a volume plugin on the stack's node, and waits until the swarm's scheduler knows that plugin. */
async function provideDriver(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const script = await readFile(path.join(__dirname, "volume-driver.py"), "utf8");
  await stack.onHost(
    `systemctl is-active --quiet ${DRIVER} || { printf %s ${quote(script)} >/opt/volume-driver.py &&
      systemd-run --unit ${DRIVER} python3 /opt/volume-driver.py ${DRIVER}; }`,
  );
  await world.eventually(120, "the node to report the volume driver", async () => {
    // The engine loads a plugin only when it first needs that plugin.
    await stack.onHost("docker volume ls");
    const plugins = await stack.onHost("docker node inspect self --format '{{.Description.Engine.Plugins}}'");
    assert.ok(plugins.includes(DRIVER), plugins);
  });
}

export const UPGRADED_FILES: Readonly<Record<string, (stack: DirectStack) => Promise<void>>> = {
  "global-db": stack => keepsUpgradedDatabase(stack, { deploy: { mode: "global" } }),
  "driver-db": async stack => {
    await provideDriver(stack);
    await keepsUpgradedDatabase(stack, { volume: { driver: DRIVER } });
  },
};
