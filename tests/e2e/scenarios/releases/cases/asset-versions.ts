/** With the label `assets`, no page misses a file while two versions run on two nodes. */
import * as assert from "node:assert/strict";

import { run, swarm } from "../../../clients/commands";
import type { DirectStack } from "../../../clients/direct-stack";
import { labAuthority, type Site } from "../../../clients/https";
import { pageAt, startTraffic } from "../../../clients/traffic";
import { must } from "../../../faults/fault";
import { DOMAIN } from "../../../fixtures/ingress-app/app";
import { onRegistry } from "../../../fixtures/registry";
import { READY, routed } from "../../../fixtures/small-apps";
import { onNode, shell, sleeper } from "../../../fixtures/workloads";
import type { World } from "../../../runner/world";

const NODES = ["manager-0", "worker-0"];
const LABELS = { "digitalocean-swarm.assets": "/site/assets" };

/** Propshaft's manifest has a fixed name, and Sprockets' manifest has a random name. */
const compile = (version: number) => `mkdir -p /site/assets && cd /site/assets &&
  echo ${version} | tee /version app-${version}.css app-${version}.js robots.txt &&
  echo app-${version}.css >.manifest.json &&
  echo app-${version}.js >.sprockets-manifest-$(head -c 16 /dev/urandom | md5sum | cut -c -32).json`;

/** Reads the manifests at its start, as Rails does. Sprockets takes any one, so the page names all of them. */
const SERVER = `cd /site
  echo $(cat /version assets/.manifest.json assets/.sprockets-manifest-*.json) >index.html
  exec httpd -f -p 8000`;

async function push(world: World, version: number): Promise<void> {
  const image = `localhost:5000/assets:${version}`;
  await onRegistry(
    world,
    `docker run --name assets lab/workload:1 sh -c '${compile(version)}' &&
      docker commit assets ${image} && docker rm assets && docker push ${image}`,
  );
}

/** Returns a visitor, who loads the page and its files, and also the files of the page that was open before. */
function visitorOf({ name, address, ca }: Site): () => Promise<string> {
  const get = async (path: string) =>
    (
      await pageAt(`https://${address}/${path}`, 10, { servername: name, ca, headers: { host: name } })
    ).trim();
  const seen: string[] = [];

  return async () => {
    const [version = "", ...files] = (await get("")).split(" ");
    assert.deepEqual(files, [`app-${version}.css`, `app-${version}.js`], "the page names other files");
    if (seen.at(-1) !== version) seen.push(version);

    for (const open of seen.slice(-2))
      for (const suffix of ["css", "js"]) assert.equal(await get(`assets/app-${open}.${suffix}`), open);
    return version;
  };
}

/** Asserts that both tasks run a version, and have exactly the files of these other versions. */
async function assertFiles(stack: DirectStack, version: number, others: readonly number[]): Promise<void> {
  const styles = [version, ...others].sort().map(number => `app-${number}.css`);
  const expected = `${version} app-${version}.css app-${version}.js ${styles.join(" ")}`;
  const listing = "cd /site/assets; echo $(cat robots.txt .manifest.json .sprockets-*) *.css";
  // A rollback does not wait until the replaced tasks have stopped.
  await stack.world.eventually(60, "two tasks", async () =>
    assert.equal((await stack.containers("web")).length, 2),
  );
  assert.deepEqual(await stack.execInAll("web", listing), [expected, expected]);
}

async function assertOnBothNodes(stack: DirectStack): Promise<void> {
  const hosts = (await stack.containers("web")).map(({ hostname }) => hostname);
  assert.equal(new Set(hosts).size, NODES.length);
}

/** @param server - The address of a registry that needs a login. */
export async function assetVersions(stack: DirectStack, server: string): Promise<void> {
  const { world, name } = stack;
  const site = {
    name: `${name}.${DOMAIN}`,
    address: world.output("ingressAddress"),
    ca: await labAuthority(world),
  };
  const args = { ...READY, registries: [{ server, username: "me", password: "lab" }] };
  const file = (version: number, deploy: object = { replicas: 2 }, others: object = {}) => ({
    services: {
      web: shell(SERVER, {
        image: `${server}/assets:${version}`,
        ...routed(stack),
        deploy: { labels: LABELS, ...deploy },
      }),
      ...others,
    },
  });
  const visited = async (title: string, change: () => Promise<string>) => {
    const traffic = startTraffic(title, visitorOf(site));
    const log = await change().finally(() => traffic.stop());
    assert.deepEqual(await traffic.stop(), []);
    assert.doesNotMatch(log, /warning|digitalocean-swarm-assets/);
  };
  for (const version of [1, 2, 3, 4, 5]) await push(world, version);

  // No deployment prepares the worker, which is therefore like a new node.
  const { deploy: onManager } = onNode("manager-0");
  await stack.deploy(file(1, onManager), args);
  await world.onControl(
    `docker service update --quiet --replicas 2 --constraint-rm '${onManager.placement.constraints[0]}' ${name}_web`,
  );
  await assertFiles(stack, 1, []);
  await assertOnBothNodes(stack);
  await world.eventually(90, "the site", visitorOf(site));

  await visited("a release", () => stack.deploy(file(2), args));
  await assertFiles(stack, 2, [1]);
  await assertOnBothNodes(stack);

  const broken = { worker: sleeper({ command: "false", restart: "always", depends_on: ["web"] }) };
  await visited("a failed release", () => stack.fails(file(3, undefined, broken), args));
  await assertFiles(stack, 2, [1, 3]);

  await visited("a rollback", () => run(world, `rollback ${name} --yes`));
  await assertFiles(stack, 1, [2]);

  // The swarm deletes a stopped container only after several more releases.
  const onNodes = (script: string) => Promise.all(NODES.map(node => must(world, world.node(node), script)));
  await onNodes(`docker container prune --force --filter label=com.docker.stack.namespace=${name}`);
  await visited("the next release", () => stack.deploy(file(4), args));
  await assertFiles(stack, 4, [1, 2]);
  const counts = await onNodes(`docker volume ls --quiet | grep -c ${name}_web`);
  assert.deepEqual(counts.map(Number), [2, 2]);

  // A tab outlives several releases, although the volumes of its version are gone.
  await visited("a further release", () => stack.deploy(file(5), args));
  await assertFiles(stack, 5, [1, 2, 4]);

  for (const command of ["volumes", "status"])
    assert.doesNotMatch((await swarm(world, [command])).stdout, /digitalocean-swarm-assets/);
}
