import * as assert from "node:assert/strict";

import { ask } from "../account-api";
import { command, hasFile, keeper, pulumi, write } from "../data";
import { failuresDuring, labAuthority, pageOf, provideProxy, PROXY } from "../https";
import { awaiting } from "../images/images";
import { DOMAIN, fileOf, server } from "../ingress/app";
import { ofItsOwnCluster, type Scenario } from "../scenario";
import { lose } from "../swarm";
import type { World } from "../world";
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

export const DELETION_PROTECTION: Scenario = {
  ...ofItsOwnCluster(
    "with `deletionProtection`, destroy fails and the site stays up, while edits and recovery work",
    world =>
      run(world).catch(async (error: unknown) => {
        // The cleanup after a failure must be able to destroy the cluster.
        await pulumi(world, ["state", "unprotect", "--all", "--yes"]);
        throw error;
      }),
  ),
  alone: true,
};
