/** Compares releases through the cluster's image store with releases through a registry. */
import * as assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";

import { BuiltApp, STORE_FOLDER } from "../../tests/e2e/fixtures/built-app";
import { Outside } from "../../tests/e2e/fixtures/outside";
import { say, speedUpPulumi, withWorlds } from "../../tests/e2e/runner/make-world";
import { needs } from "../../tests/e2e/runner/scenario";
import { timed } from "./application/site";
import { markdownTable, median, spread } from "./table";

const ROUNDS = 3;
/** Counts the bytes that arrive at a port, with their packets' headers. */
const counterFor = (port: number, match: string) =>
  `nft 'table inet bench { counter bytes-in {}; chain in { type filter hook input priority 0; tcp dport ${port} ${match} counter name bytes-in; }; }'`;
const READ_COUNTER = "nft reset counter inet bench bytes-in | grep -oP 'bytes \\K\\d+'";
/** Marks the packets of the upload, to tell them from those of Pulumi's own SSH connections. */
const markingSsh = (ssh: string) => `#!/bin/sh\nexec ${ssh} -o IPQoS=af13 "$@"\n`;

export function measureImages(): Promise<string> {
  speedUpPulumi();
  return withWorlds("bench", 1, {}, async ([world = assert.fail()]) => {
    const tables: string[] = [];
    await Outside.with(world, async outside => {
      const app = new BuiltApp(world, outside, {
        managers: { count: 1 },
        workers: {},
        cloudInit: `#!/bin/sh\n${outside.trust}`,
      });
      app.compose({ services: { web: { build: "web", restart: "always" } } });
      app.fill("packages", 300);
      app.fill("src/code", 2);
      await outside.run(counterFor(5000, "iif lo"));
      const [ssh = ""] = needs("ssh");
      await writeFile(`${outside.env.DOCKER_CONFIG}/ssh`, markingSsh(ssh), { mode: 0o755 });
      const rows = [...(await compare(app, "containerd")), ...(await compare(app, "classic"))];
      tables.push(markdownTable(["built on, sent to", "bytes", "ratio", "release, s", "ratio"], rows));
      tables.push(await diskUse(app));
    }).finally(() => world.tidy());
    return tables.join("\n");
  });
}

async function compare(app: BuiltApp, store: "classic" | "containerd"): Promise<string[][]> {
  app.env = await app.outside.engineWith(store);
  const registry = await releases(app, app.outside.repository);
  const cluster = await releases(app, "cluster");
  const ratio = (key: "bytes" | "seconds") => (median(cluster[key]) / median(registry[key])).toFixed(2);
  const rows = [
    [`${store}, a registry`, String(median(registry.bytes)), "", spread(registry.seconds), ""],
    [
      `${store}, the cluster`,
      String(median(cluster.bytes)),
      ratio("bytes"),
      spread(cluster.seconds),
      ratio("seconds"),
    ],
  ];
  say(rows.join("\n"));
  return rows;
}

/** The first release sends the whole image, and is not counted. */
async function releases(app: BuiltApp, repository: string): Promise<Record<"bytes" | "seconds", number[]>> {
  const received = async () =>
    Number(
      await (repository === "cluster" ? app.world.onControl(READ_COUNTER) : app.outside.run(READ_COUNTER)),
    );
  app.repository = repository;
  app.edit();
  await app.up();
  await app.world.onControl(`nft list table inet bench || ${counterFor(22, "ip dscp af13")}`);

  const bytes = [];
  const seconds = [];
  for (let round = 0; round < ROUNDS; round++) {
    app.edit();
    await received();
    seconds.push(await timed(() => app.up()));
    bytes.push(await received());
    await app.servesLatest();
  }
  return { bytes, seconds };
}

/** Continues to 20 releases through the store, with a clean-up after three of them. */
async function diskUse(app: BuiltApp): Promise<string> {
  const { world } = app;
  const size = (folders: string) => world.onControl(`du -smxc ${folders} 2>/dev/null | tail -n 1 | cut -f 1`);
  app.env = await app.outside.engineWith("containerd");
  const rows = [];
  for (let release = 2 * (ROUNDS + 1) + 1; release <= 20; release++) {
    app.edit();
    await app.up();
    if (![14, 17, 20].includes(release)) continue;
    await app.cleanUp(world.node("manager-0"));
    rows.push([
      release,
      await size(STORE_FOLDER),
      await size("/var/lib/docker/overlay2 /var/lib/containerd"),
    ]);
  }
  return markdownTable(["releases", "store, MiB", "engine, MiB"], rows);
}
