/** A stack whose files and placeholder secret version 0.13.0 did not recognize, through an upgrade and the daily work after it. */
import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { command, swarm } from "../../clients/commands";
import { advised } from "../../clients/direct-stack";
import { containerOf, inContainer } from "../../fixtures/data";
import { sleeper } from "../../fixtures/workloads";
import type { World } from "../../runner/world";
import { paste } from "../data/written-files/notes";

/** A little more than `START_SECONDS` in nodes-program/src/files/written.py. */
const START_SECONDS = 185;
const TRACES =
  "mkdir -p /app/log /root; echo visit | tee /app/log/access /app/server.log; echo ls >/root/.ash_history";
const ordering = (order: string) =>
  `${TRACES}; mkdir -p /app/data; echo '["${order}"]' >/app/data/orders.json`;

/** Returns the stack. `web` is public, and writes data. `quiet` writes only disposable files. */
export function shopWithFiles(RELEASE = 1): { compose: string } {
  const web = sleeper({
    command: "httpd -f -p 8000",
    working_dir: "/app",
    environment: { RELEASE, ADMIN_PASSWORD: "change-me" },
    ports: [{ published: 80, target: 8000, mode: "host" }],
    restart: "always",
  });
  const quiet = sleeper({ environment: { RELEASE }, restart: "always" });
  return { compose: JSON.stringify({ services: { web, quiet } }) };
}

async function awaitEndOfStart(world: World, service: string): Promise<void> {
  const { hostname, id } = await containerOf(world, service);
  const { stdout } = await world.lab.exec(hostname, ["docker", "inspect", "-f", "{{.State.StartedAt}}", id]);
  await sleep(Math.max(0, Date.parse(stdout.trim()) + START_SECONDS * 1000 - Date.now()));
}

async function execAfterStart(world: World, service: string, script: string): Promise<void> {
  await awaitEndOfStart(world, service);
  const { exitCode, stderr } = await swarm(world, ["exec", service, "sh", "-c", script]);
  assert.equal(exitCode, 0, stderr);
}

export async function writeBeforeUpgrade(world: World): Promise<void> {
  for (const [service, script] of Object.entries({ shop_web: ordering("first"), shop_quiet: TRACES })) {
    await awaitEndOfStart(world, service);
    await inContainer(world, service, script);
  }
}

/** Gives the upgraded cluster a hotfix, an `exec`, `maintenance` and `replace`. */
export async function keepFilesAfterUpgrade(
  world: World,
  cluster: { readonly stacks: object },
): Promise<void> {
  const withShop = (shop: object) => ({ ...cluster, stacks: { ...cluster.stacks, shop } });
  const disposable = /shop_quiet (has|may be deleted)|\/app\/log|server\.log|ash_history/;

  const hotfix = await world.up(withShop(shopWithFiles(2)));
  assert.equal(await inContainer(world, "shop_web", "echo $RELEASE"), "2");
  assert.match(hotfix.log, /warning: .*ADMIN_PASSWORD/);
  assert.match(hotfix.log, /\/app\/data\/orders\.json.* this release saves the files/);
  assert.doesNotMatch(hotfix.log, disposable);
  const download = advised(hotfix.log, /To download the copy, run `(digitalocean-swarm ssh [^`]*) >/);
  assert.equal(await paste(world, `${download} | tar -xO`), '["first"]');

  await execAfterStart(world, "shop_web", ordering("second"));
  await execAfterStart(world, "shop_quiet", TRACES);
  const refusal = await world.upFails(withShop(shopWithFiles(3)));
  assert.match(refusal, /would drop files[^]*\/app\/data\/orders\.json[^]*`- web-app-data:\/app\/data`/);
  assert.doesNotMatch(refusal, disposable);

  const maintained = {
    ...withShop(shopWithFiles(2)),
    maintenance: "spring",
    dockerMirror: world.lab.dockerMirror,
  };
  assert.doesNotMatch((await world.up(maintained)).log, disposable);

  for (const service of ["shop_web", "shop_quiet"]) await execAfterStart(world, service, TRACES);
  const stays = await command(world, "replace manager-0 --yes", 2);
  assert.doesNotMatch(stays, disposable);
  const move = advised(stays, /move them to your machine, run `([^`]+)`/);
  const archive = advised(move, /&& mv \S+ (\S+)/);
  const orders = await paste(world, `${move} && tar -xOf ${archive} | tar -xOi | sort && rm ${archive}`);
  assert.equal(orders, '["first"]\n["second"]');
  const removals = advised(stays, /To delete the files, run (.*)/);
  for (const [, removal = ""] of removals.matchAll(/`([^`]+)`/g)) await paste(world, removal);

  await command(world, "replace manager-0 --yes");
  assert.equal(await inContainer(world, "shop_web", "echo $RELEASE"), "2");
}
