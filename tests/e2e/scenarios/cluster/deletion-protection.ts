import * as assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import { releasedProgram } from "../../../upgrade/released-program";
import { ask } from "../../clients/account-api";
import { command, pulumi } from "../../clients/commands";
import { failuresDuring, labAuthority, pageOf, provideProxy, PROXY } from "../../clients/https";
import { lose } from "../../clients/swarm";
import { containerOf, hasFile, write } from "../../fixtures/data";
import { DOMAIN, fileOf, server } from "../../fixtures/ingress-app/app";
import { awaiting, provideBusybox } from "../../fixtures/public-images/images";
import { keeper } from "../../fixtures/workloads";
import { needsRelease, ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "./configs";

const stackOf = (services: object, volumes = {}) => ({
  compose: JSON.stringify(fileOf(services, { volumes })),
});
const shop = (more: object = {}) =>
  stackOf({ web: server([`shop.${DOMAIN}`], more), db: keeper("rows") }, { rows: null });
const CONFIG = {
  managers: managers(1),
  workers: {},
  cloudInit: awaiting(...PROXY),
  ingress: { domain: DOMAIN },
  stacks: { shop: shop() },
  deletionProtection: true,
};

/** Asserts that `destroy` fails with and without a preview, deletes nothing in the account, and fails no request. */
async function survivesDestroy(world: World): Promise<void> {
  const site = {
    name: `shop.${DOMAIN}`,
    address: world.output("ingressAddress"),
    ca: await labAuthority(world),
  };
  await world.eventually(90, "the shop's page", () => pageOf(site));
  const before = await world.lab.leftovers();
  const destroy = (...flags: string[]) => pulumi(world, ["destroy", "--yes", ...flags]);
  const failures = await failuresDuring(site, "destroy", async () => {
    await assert.rejects(destroy(), /preview failed/i);
    await assert.rejects(destroy("--skip-preview"), /swarm-deletionProtection" cannot be deleted/);
    await command(world, "volumes");
  });
  assert.deepEqual([failures, await world.lab.leftovers()], [[], before]);
}

async function run(world: World): Promise<void> {
  await provideProxy(world);
  await ask(world, "POST", "domains", { name: DOMAIN });
  const blog = stackOf({ web: server([`blog.${DOMAIN}`]) });
  const larger = {
    ...CONFIG,
    workers: workers(1, { availability: "drain" }),
    stacks: { ...CONFIG.stacks, blog },
  };
  await world.up(larger);
  await write(world, "shop_db");
  await survivesDestroy(world);
  const { steps } = await world.driver.preview(world.config(larger));
  // Nothing depends on an empty component or on the built-in provider. Both exist only in the state.
  const changed = steps.filter(
    ({ op, urn }) => op !== "same" && !/:(DockerApi|providers:pulumi)::/.test(urn),
  );
  assert.deepEqual(changed, []);

  // One edit makes a release, scales in, and removes a stack.
  await world.up({ ...CONFIG, stacks: { shop: shop({ labels: { release: "2" } }) } });
  assert.equal(await world.onControl("docker stack ls --format '{{.Name}}'"), "ingress\nshop");
  assert.equal((await world.lab.droplets()).length, 1);
  await command(world, "replace manager-0 --yes");
  await world.up(CONFIG);
  await hasFile(world, "shop_db");
  await world.upFails({ ...CONFIG, stacks: { shop: { ...shop({ command: "false" }), timeoutSeconds: 60 } } });
  await survivesDestroy(world);

  await lose(world, "manager-0");
  const recovered = { ...CONFIG, swarm: { generation: 1 }, deleteData: ["shop_rows"] };
  await world.up(recovered, { refresh: true });
  await survivesDestroy(world);

  await world.up({ ...recovered, deletionProtection: undefined });
  await world.destroy();
  await ask(world, "DELETE", `domains/${DOMAIN}`);
}

async function protectedRemoval(world: World): Promise<void> {
  needsRelease("0.7.0");
  provideBusybox(world);
  const stack = (more: object = {}) => ({
    compose: JSON.stringify({ services: { db: keeper("pages", more) }, volumes: { pages: null } }),
    removeVolumes: true,
  });
  const open = { managers: managers(1), workers: {}, stacks: { wiki: stack(), blog: stack() } };
  const removed = { ...open, deletionProtection: true, stacks: { blog: stack() } };
  const listed = (kind: string) => world.onControl(`docker ${kind} ls --format '{{.Name}}'`);

  const dir = path.join(world.dir, "released");
  await world.upgrade(releasedProgram("0.7.0", dir), open).finally(() => rm(dir, { recursive: true }));
  await write(world, "wiki_db");
  const container = await containerOf(world, "wiki_db");
  assert.match(await world.upFails(removed), /an earlier version of this package deployed wiki/);
  await world.up(open);

  // The first attempt turns the protection on, and the second only repeats it.
  for (let i = 0; i < 2; i++) assert.match(await world.upFails(removed), /would delete "wiki_pages", but/);
  assert.equal(await listed("service"), "blog_db\nwiki_db");
  await world.up({ ...removed, stacks: { wiki: { ...stack(), removeVolumes: false }, blog: stack() } });
  assert.deepEqual(await containerOf(world, "wiki_db"), container);
  await hasFile(world, "wiki_db");
  // These runs leave the marker alone, which is no failure.
  await pulumi(world, ["up", "--yes", "--skip-preview", "--target", "**Firewall::swarm"]);
  await pulumi(world, ["up", "--yes", "--exclude", "**SwarmStack::blog", "--exclude-dependents"]);
  await pulumi(world, ["refresh", "--yes", "--skip-preview", "--run-program"]);
  await pulumi(world, ["up", "--yes", "--skip-preview", "--refresh", "--run-program"]);

  await world.upFails({ ...removed, stacks: { blog: stack({ command: "false" }) } });
  // One stack fails while another is removed. The state must stay valid, and protected.
  await assert.rejects(
    pulumi(world, ["up", "--yes", "--skip-preview", "--continue-on-error"]),
    /stack blog: error[^]*an update that has failed deletes nothing/,
  );
  await assert.rejects(pulumi(world, ["destroy", "--yes"]), /swarm-deletionProtection" cannot be deleted/);

  await world.up({ ...removed, stacks: {}, deleteData: ["blog_pages"] });
  assert.deepEqual([await listed("service"), await listed("volume")], ["", "wiki_pages"]);
  await world.up({ ...open, stacks: {} });
}

function withProtection(name: string, steps: Scenario["run"]): Scenario {
  return ofItsOwnCluster(name, world =>
    steps(world).catch(async (error: unknown) => {
      // The cleanup after a failure must be able to destroy the cluster.
      if (world.hasRun) await pulumi(world, ["state", "unprotect", "--all", "--yes"]);
      throw error;
    }),
  );
}

export const DELETION_PROTECTION: Scenario = {
  ...withProtection(
    "with `deletionProtection`, destroy fails and the site stays up, while edits and recovery work",
    run,
  ),
  alone: true,
};

export const PROTECTED_REMOVAL = withProtection(
  "protected removal: `removeVolumes` deletes only what `deleteData` names",
  protectedRemoval,
);
