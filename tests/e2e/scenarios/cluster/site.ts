/** The README's promises about a running site, on three managers and a worker behind a load balancer. */
import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { OLDER_DOCKER_IMAGE } from "../../../../lab/api/catalog";
import { ask } from "../../clients/account-api";
import { failuresDuring, labAuthority, pageOf, provideProxy, PROXY, type Site } from "../../clients/https";
import { poll } from "../../clients/poller";
import { members, settled } from "../../clients/swarm";
import { powerOff, powerOn } from "../../faults/disaster";
import { must } from "../../faults/fault";
import { containersOf, hasFile, write } from "../../fixtures/data";
import { DOMAIN, fileOf, server } from "../../fixtures/ingress-app/app";
import { versions } from "../../fixtures/prepared-droplet";
import { awaiting } from "../../fixtures/public-images/images";
import { keeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import { SLOWNESS } from "../../runner/slowness";
import type { World } from "../../runner/world";
import { killedWhen, removeLost } from "../failures/kills";
import { managers, workers } from "./configs";

/** Four times the half minute that the manual gives. */
const LONGEST_OUTAGE_SECONDS = 120 * SLOWNESS;
/** An outage is over when this many requests in a row succeed, which takes them through every proxy to every task. */
const STREAK = 50;

const shop = (VERSION = "1") => {
  const services = {
    web: server([`shop.${DOMAIN}`], { deploy: { replicas: 2 } }),
    db: keeper("rows", { environment: { VERSION } }),
  };
  return { stacks: { shop: { compose: JSON.stringify(fileOf(services, { volumes: { rows: null } })) } } };
};
const cloudInit = awaiting(...PROXY);
/** The worker's engine is upgraded later. The managers have the newest engine, and only reboot. */
const BARE = {
  managers: managers(3, { cloudInit }),
  workers: workers(1, { image: String(OLDER_DOCKER_IMAGE) }),
};
const FIRST = { ...BARE, ingress: { domain: DOMAIN }, ...shop() };
const REPLACED = { ...FIRST, managers: managers(3, { cloudInit, nodes: { 0: { revision: "r2" } } }) };

const siteOf = async (world: World): Promise<Site> => ({
  name: `shop.${DOMAIN}`,
  address: world.output("ingressAddress"),
  ca: await labAuthority(world),
});

/** Returns a scenario that continues with the site of the previous one, or creates the site if there is none. */
function ofSite(
  name: string,
  run: Scenario["run"],
  create = (world: World) => world.ensure(FIRST),
): Scenario {
  return {
    name: `site: ${name}`,
    gate: "long",
    async run(world) {
      if (!world.askedFor) {
        await provideProxy(world, /manager/);
        await ask(world, "POST", "domains", { name: DOMAIN });
        await create(world);
        await write(world, "shop_db");
      }
      await run(world);
      await hasFile(world, "shop_db");
      await world.eventually(120, "the site to be served", async () =>
        assert.match(await pageOf(await siteOf(world)), /^shop_web/),
      );
    },
  };
}

async function createAfterKill(world: World): Promise<void> {
  await world.up({ ...BARE, workers: {} });
  await killedWhen(world, BARE, async () => (await world.lab.droplets()).length > 3);
  await world.driver.cancel();
  await world.up(FIRST);
}

async function previewsAndGuards(world: World): Promise<void> {
  const { log } = await world.driver.preview(world.config({ ...FIRST, ...shop("2") }));
  assert.match(log, /~ db *: \{[^]*VERSION.*1.* => .*2/);
  assert.match(
    await world.upFails({ ...FIRST, workers: workers(0) }),
    /worker-0: error: stays in the swarm, as it has data[^]*shop_rows/,
  );
  await provideProxy(world, /manager-0-r2/);
  const clusterId = world.output("clusterId");
  await world.up(REPLACED);
  assert.equal(
    await world.onControl("docker info --format '{{.Swarm.Cluster.ID}} {{.Name}}'"),
    `${clusterId} ${world.node("manager-0-r2").hostname}`,
  );
}

async function updatesNodeByNode(world: World): Promise<void> {
  const { newest } = await versions(world);
  // A reboot empties /run.
  for (const node of world.nodes) await must(world, node, "touch /run/since-boot /run/reboot-required");
  const drained = new Set<string>();
  world.pollers.push(
    poll(3000, async () => {
      const names = (await members(world))
        .filter(node => node.availability === "drain")
        .map(node => node.hostname);
      if (names.length > 0) drained.add(names.join(" and "));
    }),
  );
  await world.up({
    ...world.askedFor,
    dockerVersion: newest,
    dockerMirror: world.lab.dockerMirror,
    maintenance: "spring",
  });
  assert.deepEqual(drained, new Set(world.nodes.map(({ hostname }) => hostname)));
  await settled(world);
  for (const { version } of await members(world)) assert.ok(version.startsWith(newest), version);
  for (const node of world.nodes) await must(world, node, "test ! -e /run/since-boot");
}

async function survivesPowerLoss(world: World): Promise<void> {
  const site = await siteOf(world);
  /** Returns the time from which all requests have succeeded. */
  const servedSince = async () => {
    let since = 0;
    await world.eventually(LONGEST_OUTAGE_SECONDS + 30, "every request to be answered", async () => {
      since = Date.now();
      for (let i = 0; i < STREAK; i++) await Promise.all([pageOf(site), sleep(200)]);
    });
    return since;
  };
  await servedSince();
  const hosts = (await containersOf(world, "shop_web")).map(({ hostname }) => hostname);
  const all = world.nodes.filter(({ name }) => name.startsWith("manager"));
  const lost =
    all.find(({ hostname }) => hosts.includes(hostname)) ?? assert.fail("no manager runs the site");
  await failuresDuring(site, "a manager without power", async () => {
    const start = Date.now();
    await powerOff(world, [lost]);
    const seconds = ((await servedSince()) - start) / 1000;
    say(`       all requests succeed again after ${seconds} s`);
    assert.ok(seconds <= LONGEST_OUTAGE_SECONDS, `requests failed for ${seconds} s`);
  });
  for (const node of all.filter(other => other !== lost))
    await world.eventually(60, "the other managers to have a leader", () =>
      must(world, node, "docker node ls"),
    );
  await powerOn(world, [lost]);
}

export const SITE: readonly Scenario[] = [
  ofSite(
    "up killed during droplet creation, then up again; the lost droplet is named",
    removeLost,
    createAfterKill,
  ),
  ofSite(
    "a preview shows an edit, a node with data stays, and the first manager is replaced",
    previewsAndGuards,
  ),
  ofSite("a Docker upgrade and a reboot go node by node, each after a drain", updatesNodeByNode),
  { ...ofSite("the outage after a manager's power loss is short", survivesPowerLoss), alone: true },
];
