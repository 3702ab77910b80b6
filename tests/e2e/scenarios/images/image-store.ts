/** Built images without a registry. */
import * as assert from "node:assert/strict";

import { command } from "../../clients/commands";
import { advised } from "../../clients/direct-stack";
import { gone } from "../../clients/swarm";
import { must } from "../../faults/fault";
import { makeBastion } from "../../fixtures/bastion";
import { BuiltApp, STORE_FOLDER } from "../../fixtures/built-app";
import { hasFile, inContainer, on, write } from "../../fixtures/data";
import { Outside } from "../../fixtures/outside";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const WEB = { build: "web", restart: "always" };
/** Its image is not that of `web`, so no container keeps it. */
const JOB = {
  build: { context: "web", labels: ["job=1"] },
  command: "cat /src/version",
  triggers: { manual: true },
};
const NO_ENGINE = { DOCKER_HOST: "unix:///nonexistent" };

export const IMAGE_STORE: readonly Scenario[] = [
  ofItsOwnCluster(
    "image store: one droplet moves from a registry and back, and keeps its images through a prune, a replacement and its loss",
    world =>
      Outside.with(world, async outside => {
        const cloudInit = `#!/bin/sh\n${outside.trust}`;
        const app = new BuiltApp(world, outside, { managers: managers(1), workers: {}, cloudInit });
        app.compose({
          services: { web: { ...WEB, volumes: ["data:/data"] } },
          jobs: { report: JOB },
          volumes: { data: null },
        });
        await fromRegistry(app);
        await interruptedUpload(app);
        await cleanedAndPruned(app);
        await fullDisk(app);
        await replacedAndLost(app);
        await backToRegistry(app);
      }),
  ),
  ofItsOwnCluster(
    "image store: behind a bastion, a cluster grows, a worker misses a release, and the first manager is lost",
    async world => {
      const bastion = await makeBastion(world);
      const { host, hostKey, privateKey } = bastion.target;
      world.bastion = bastion.target;
      await Outside.with(world, async outside => {
        const app = new BuiltApp(world, outside, {
          managers: managers(1),
          workers: {},
          firewall: { sshFrom: [`${host}/32`] },
          ssh: { user: "deploy", proxy: { host, hostKey, privateKey } },
        });
        app.env = await outside.engineWith("containerd");
        app.compose({ services: { web: WEB } });
        await app.up();
        await app.servesLatest();
        await grown(app);
        await missedRelease(app);
        await lostFirstManager(app);
      });
      await world.destroy();
      await bastion.remove();
    },
  ),
];

const sentMegabytes = (log: string) =>
  Number(advised(log, /services.web.build: built \S+ and sent (\S+) MB/));
const imageOfWeb = (world: World) =>
  world.onControl("docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' shop_web");

async function hasNoStore(world: World): Promise<void> {
  const traces = await world.onControl("ls /etc/systemd/system /var/lib; ss -ltn; nft list tables");
  assert.doesNotMatch(traces, /swarm-store|swarm-images$|:7948/m);
}

async function fromRegistry(app: BuiltApp): Promise<void> {
  const { world, outside } = app;
  app.fill("packages", 4);
  app.repository = outside.repository;
  await app.up();
  await write(world, "shop_web");
  await hasNoStore(world);

  app.repository = "cluster";
  app.env = await outside.engineWith("classic");
  assert.ok(sentMegabytes(await app.up()) > 2);
  await isClosed(world);
  app.edit();
  assert.equal(sentMegabytes(await app.up()), 0.1);
  await app.servesLatest();
}

/** Asserts that the manager listens on no public address, and that only the host of `web` can read from it. */
async function isClosed(world: World, host = "manager-0"): Promise<void> {
  const { privateAddress } = world.node("manager-0");
  const listening = await world.onControl("ss -Hltn sport 7948 | awk '{ print $4 }'");
  assert.deepEqual(listening.split("\n").sort(), [`${privateAddress}:7948`, "127.0.0.1:7948"].sort());

  const url = `http://${privateAddress}:7948/blobs/${advised(await imageOfWeb(world), /@(.*)/)}`;
  assert.match(await must(world, world.node(host), `curl -fsS ${url}`), /schemaVersion/);
  assert.equal(await inContainer(world, "shop_web", `timeout 3 wget -qO- ${url} || echo closed`), "closed");
}

async function interruptedUpload(app: BuiltApp): Promise<void> {
  const { world, outside } = app;
  app.env = await outside.engineWith("containerd");
  app.fill("packages", 20);
  app.edit();
  // Of about 11 MB, 8 arrive.
  const cut = `#!/bin/sh
    case "$*" in *images.receive) stdbuf -o0 head -c 8000000 | /usr/bin/python3 "$@" ;; *) exec /usr/bin/python3 "$@" ;; esac`;
  await world.onControl("install /dev/stdin /usr/local/bin/python3", cut);
  assert.match(await app.upFails(), /could not be sent .* the stack was not changed/);
  await world.onControl("rm /usr/local/bin/python3");

  const log = await app.up();
  assert.match(log, /sending web: [\d.]+ MB of [\d.]+ MB/);
  assert.ok(sentMegabytes(log) < 6, log);
  await app.servesLatest();
}

async function cleanedAndPruned(app: BuiltApp): Promise<void> {
  const { world } = app;
  const tags = () => world.onControl(`ls ${STORE_FOLDER}/names | grep -c ^shop`);
  assert.equal(await tags(), "6");
  await world.onControl("docker container prune --force");
  await app.cleanUp(world.node("manager-0"));
  assert.equal(await tags(), "6", "the records of the releases protect their images");
  await world.onControl("docker config rm release-2-shop");
  await app.cleanUp(world.node("manager-0"));
  assert.equal(await tags(), "4");
  assert.equal(await world.onControl("docker images --digests | grep -c ^127.0.0.1:7948"), "1");

  await command(world, "run report");
  await world.onControl("docker system prune --all --force");
  assert.match(await command(world, "run report"), new RegExp(`^${app.version}`, "m"));
}

async function fullDisk(app: BuiltApp): Promise<void> {
  const { world } = app;
  // The store is empty on this small disk, as if its files were lost.
  await world.onControl(
    `mount -t tmpfs -o size=530m small ${STORE_FOLDER} && mkdir ${STORE_FOLDER}/{blobs,names,partial}`,
  );
  assert.match(
    await command(world, "status", 1),
    /no reachable manager has the image of shop_web[^]*redeploy/,
  );
  app.edit();
  assert.match(await app.upFails(), /disk has \d+ MiB free, and would need/);
  await world.onControl(`umount --lazy ${STORE_FOLDER}`);
  await app.up();
}

async function replacedAndLost(app: BuiltApp): Promise<void> {
  const { world } = app;
  await command(world, "replace manager-0 --yes", 0, { env: { ...app.env, ...NO_ENGINE } });
  await hasFile(world, "shop_web");
  await app.servesLatest();
  await command(world, "run report");

  const { hostname } =
    (await world.lab.droplets()).find(droplet => droplet.hostname.includes("manager")) ?? assert.fail();
  await world.lab.deleteDroplet(hostname);
  await gone(world, hostname);
  await app.up({ swarm: { generation: 1 }, deleteData: ["shop_data"] }, { refresh: true });
  await app.servesLatest();
}

async function backToRegistry(app: BuiltApp): Promise<void> {
  const { world, outside } = app;
  app.repository = outside.repository;
  app.env = outside.env;
  assert.match(
    await app.upFails({ imageStore: false }),
    /still has the images of shop, and nothing was changed/,
  );
  await app.up({ imageStore: undefined });
  assert.ok((await imageOfWeb(world)).startsWith(outside.repository));
  await app.up({ imageStore: false });
  await hasNoStore(world);
  await app.servesLatest();
}

async function grown(app: BuiltApp): Promise<void> {
  const { world } = app;
  app.compose({ services: { web: { ...WEB, ...on("node.role==worker") } } });
  const log = await app.up(
    { managers: managers(3), workers: workers(1) },
    { env: { ...app.env, ...NO_ENGINE } },
  );
  assert.doesNotMatch(log, /only the first manager has/);
  await isClosed(world, "worker-0");
}

async function missedRelease(app: BuiltApp): Promise<void> {
  const { world } = app;
  const worker = world.node("worker-0");
  const onOthers = async (line: string) => {
    for (const name of ["manager-1", "manager-2"]) await must(world, world.node(name), line);
  };
  await world.lab.act(worker.hostname, "power_off");
  await onOthers("systemctl stop digitalocean-swarm-store-members.{socket,service}");
  app.compose({ services: { web: WEB } });
  app.edit();
  assert.match(await app.up(), /warning: only the first manager has shop:/);

  // Without the timer, only the deployment's request makes them copy the image.
  await onOthers(
    "systemctl start digitalocean-swarm-store-members.socket; systemctl stop digitalocean-swarm-store-sync.timer",
  );
  app.edit();
  assert.doesNotMatch(await app.up(), /only the first manager has/);
}

async function lostFirstManager(app: BuiltApp): Promise<void> {
  const { world } = app;
  const worker = world.node("worker-0");
  await world.lab.deleteDroplet(world.node("manager-0").hostname);
  await world.lab.act(worker.hostname, "power_on");
  await world.eventually(120, "a new leader", () =>
    must(
      world,
      world.node("manager-1"),
      "docker service update --detach --constraint-add node.role==worker shop_web",
    ),
  );
  await world.eventually(180, "the worker to run the release that it has missed", async () =>
    assert.equal(
      await must(world, worker, "docker exec $(docker ps --quiet) cat /src/version"),
      String(app.version),
    ),
  );

  await app.up({}, { refresh: true, env: { ...app.env, ...NO_ENGINE } });
  await world.onControl(`sudo test -e ${STORE_FOLDER}/blobs/${advised(await imageOfWeb(world), /@(.*)/)}`);
  assert.match(await command(world, "status"), /Nothing is wrong/);
}
