/** The short gate: the README's daily work, on one cluster that the last release has created. */
import * as assert from "node:assert/strict";

import { ask } from "../clients/account-api";
import { must } from "../faults/fault";
import { DOMAIN } from "../fixtures/ingress-app/app";
import { needsRelease, type Scenario } from "../runner/scenario";
import type { World } from "../runner/world";
import { DAILY_WORK } from "./daily-work";
import { Parts } from "./parts";
import { LAST_RELEASE, Shop } from "./shop";
import { fileCases, releaseCases } from "./stack-cases";

export const SHORT_GATE: Scenario = {
  name: "gate: the daily work of the README succeeds on a cluster that the last release has created",
  gate: "short",
  async run(world) {
    needsRelease(LAST_RELEASE);
    const parts = await Parts.begin(world);

    await Shop.with(world, async shop => {
      const withoutCluster = await world.selection.once("account", () => world.lab.leftovers());
      if (world.selection.skipsSetup) await installEdits(shop);
      await parts.end("preparation");
      await parts.setUp("init", () => shop.initWithLastRelease());
      await parts.setUp("create", () => create(shop));
      await parts.setUp("upgrade", () => upgrade(shop));
      await stopBackupTimers(world);

      await parts.runEach(DAILY_WORK, shop);
      await releaseCases(world);
      await parts.end("release cases");
      await fileCases(world);
      await parts.end("file cases");

      if (world.selection.options.case) throw world.selection.notFound();
      await destroy(shop, withoutCluster);
      await parts.end("destroy");
    });
  },
};

async function create(shop: Shop): Promise<void> {
  const { world, reader } = shop;
  await shop.swarm("deploy --yes");
  world.adopt(await reader.run("pulumi stack output --json --show-secrets"));
  await world.eventually(120, "the site's certificate", () => shop.page());

  // The release cases have hosts of their own.
  const wildcard = { type: "A", name: "*", data: world.output("ingressAddress") };
  await ask(world, "POST", `domains/${DOMAIN}/records`, wildcard);
}

/** The current package takes the cluster over. It replaces no droplet, changes no token, restarts no task, and runs no migration. */
async function upgrade(shop: Shop): Promise<void> {
  const { world, reader } = shop;
  const identity = async () => ({
    droplets: (await world.lab.droplets()).map(({ id }) => id),
    tasks: await shop.tasks(
      "$(docker service ls --format '{{.Name}}' --filter label=com.docker.stack.namespace)",
    ),
    tokens: await world.onControl(
      "set -e; for role in worker manager; do token=$(docker swarm join-token --quiet $role); echo $token | sha256sum; done",
    ),
    tokenOutputs: await reader.run(
      "for role in worker manager; do pulumi stack output --show-secrets ${role}Token | sha256sum; done",
    ),
    page: await shop.page(),
  });
  const before = await identity();
  assert.equal(before.tokenOutputs, before.tokens);

  await shop.installCurrentPackage();
  // Another time limit makes the current scripts deploy the stack, although its services are unchanged.
  await reader.configure({ "stacks.shop.timeoutSeconds": 601 }, "prod");
  const printed = await shop.swarm("deploy --yes");
  assert.doesNotMatch(printed, /the proxy restarts|record-placement|record-protection|read-tokens/);
  assert.deepEqual(await identity(), before);
}

/** Brings the working tree to a kept cluster, with a version of the application that works. */
async function installEdits(shop: Shop): Promise<void> {
  await shop.installCurrentPackage();
  await shop.release();
}

/** A backup pauses containers, so the gate itself decides when a backup starts. */
async function stopBackupTimers(world: World): Promise<void> {
  for (const node of world.nodes)
    await must(world, node, "systemctl stop digitalocean-swarm-{first,volume}-backups.timer");
}

async function destroy({ world, reader }: Shop, withoutCluster: readonly string[]): Promise<void> {
  await reader.run("pulumi destroy --yes --skip-preview");
  await world.eventually(60, "nothing of the cluster to be left", async () =>
    assert.deepEqual(await world.lab.leftovers(), withoutCluster),
  );
}
