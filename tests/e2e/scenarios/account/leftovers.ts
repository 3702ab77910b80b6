/** What clusters share with the rest of their account, and what they leave there. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { CliDriver } from "../../../../lab/drivers/cli";
import { ask } from "../../clients/account-api";
import { swarm } from "../../clients/commands";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const GPU = { size: "gpu-4000adax1-20gb" };
const SSH_FROM = ["198.18.0.0/15"];

export const LEFTOVERS = ofItsOwnCluster(
  "leftovers: new tags can be selected, a repeated destroy succeeds, and orphans tells two clusters apart",
  async world => {
    await world.use(path.join(__dirname, "selected-pool-program.ts"));
    await world.up({ managers: managers(1, GPU), workers: {} });
    assert.match((await run(world, "status")).stdout, /Nothing is wrong/);
    await selectNewTags(world);

    // The other cluster has the same name. DigitalOcean creates its first droplet twice.
    const other = await world.beside("other");
    await world.lab.setFault({ method: "POST", path: "^/v2/droplets$", status: 504, executed: true });
    await other.up({ managers: managers(1), workers: {} });
    await other.up({ managers: managers(1), workers: workers(1, { volumes: { data: { size: 1 } } }) });
    const found = await run(other, "orphans", "other");
    assert.equal(found.exitCode, 1);
    assert.equal(found.stdout.match(/curl -X DELETE/g)?.length, 1);
    assert.equal((await run(world, "orphans")).exitCode, 0);

    await destroyUntilDone(world);
    const { exitCode, stdout } = await run(world, "orphans");
    assert.equal(exitCode, 0);
    assert.doesNotMatch(stdout, /swarm-|curl|Possibly ours/);

    // The duplicate droplet has lost the cluster's tag, and is still reported.
    await other.destroy({ refresh: true });
    const [duplicate, ...further] = await world.lab.droplets();
    assert.deepEqual(further, []);
    assert.ok(
      (await run(other, "orphans", "other")).stdout.includes(
        `droplet ${duplicate?.hostname} (${duplicate?.id})`,
      ),
    );

    await ask(world, "DELETE", `droplets/${duplicate?.id}`);
    // These requests fail if `destroy` has deleted a tag.
    for (const tag of ["app", "web", "Shared"]) await ask(world, "DELETE", `tags/${tag}`);
  },
);

/** Adds tags to a running pool, and selects them in the same update. */
async function selectNewTags(world: World): Promise<void> {
  await ask(world, "POST", "tags", { name: "Shared" });
  const config = {
    managers: managers(1, { ...GPU, tags: ["app", "web", "shared"] }),
    workers: {},
    firewall: { sshFrom: SSH_FROM, inbound: [{ ports: "5432/tcp", tags: ["app", "shared"] }] },
  };
  await world.driver.preview(world.config(config));
  const { changes } = await world.up(config);
  assert.equal(changes.replace, 0);
  assert.deepEqual(world.outputs.tags, { app: "app", web: "web", shared: "Shared" });

  const firewalls = JSON.stringify(await ask(world, "GET", "firewalls"));
  assert.match(firewalls, /"5432","sources":\{[^}]*"tags":\[("app","Shared"|"Shared","app")\]/);
  assert.match(firewalls, /"tags":\["web"\]/);
  await world.unchanged(config);
}

/** Removes the cluster as the manual says, while DigitalOcean is slow to delete a droplet and to release an IP. */
async function destroyUntilDone(world: World): Promise<void> {
  await world.lab.behave({ removalMs: 80_000, releaseLagMs: 30_000 });
  const errors: string[] = [];
  await world.eventually(600, "`pulumi destroy --refresh` to succeed", () =>
    world.destroy({ refresh: true }).catch((error: unknown) => {
      errors.push(String(error));
      throw error;
    }),
  );
  assert.notDeepEqual(errors, []);
  say(`       destroy --refresh has succeeded at attempt ${errors.length + 1}`);
  await world.lab.behave({ removalMs: 0, releaseLagMs: 0 });
}

async function run(world: World, verb: string, stack = "lab"): ReturnType<typeof swarm> {
  assert.ok(world.driver instanceof CliDriver);
  const result = await swarm(world, ["--stack", stack, verb], world.driver.place);
  say(`$ ${verb} (${stack})\n${result.stdout}${result.stderr}`.replaceAll(/^/gm, "       "));
  return result;
}
