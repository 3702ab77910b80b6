/** A page whose scripts and styles loaded before a release must load them after the release. */
import * as assert from "node:assert/strict";

import { run, swarm } from "../../../clients/commands";
import type { DirectStack } from "../../../clients/direct-stack";
import { READY, routed } from "../../../fixtures/small-apps";
import { shell } from "../../../fixtures/workloads";

const WARNING = /warning: \S+ fails to load 2 of 2 scripts and styles/;

/** As with a bundler, each version's page names other files. */
function fileOf(stack: DirectStack, version: number, hasAssets: boolean, deploy: object = {}): object {
  const script = `mkdir /site; cd /site
    echo '<script src=/${version}.js></script><link rel=stylesheet href=/${version}.css>' >index.html
    ${hasAssets ? `touch ${version}.js ${version}.css` : ""}
    exec httpd -f -p 8000`;
  return { services: { web: shell(script, { ...routed(stack), deploy }) } };
}

export async function lostAssets(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf(stack, 1, true), READY);

  const log = await stack.fails(fileOf(stack, 2, false), READY);
  assert.match(log, /stack was rolled back[^]*fails to load 2 of 2 .*2.js responds with 404[^]*allow-5xx/);
  assert.doesNotMatch(log, /After the rollback/);
  assert.match(await stack.exec("web", "ls /site"), /1.js/);

  assert.doesNotMatch(await stack.deploy(fileOf(stack, 3, true, { replicas: 2 }), READY), /fails to load/);

  const labels = { "digitalocean-swarm.allow-5xx": /allow-5xx: "(.*?)"/.exec(log)?.[1] };
  assert.doesNotMatch(await stack.deploy(fileOf(stack, 4, false, { labels }), READY), /fails to load/);
}

export async function assetWarnings(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  await stack.deploy(fileOf(stack, 1, true));
  assert.match(await stack.deploy(fileOf(stack, 2, false)), WARNING);

  const { exitCode, stdout } = await swarm(world, ["status"]);
  assert.equal(exitCode, 1);
  assert.match(stdout, new RegExp(`//${name}\\.\\S+ fails to load 2 of 2`));

  await stack.deploy(fileOf(stack, 3, true), READY);
  assert.match(await run(world, `rollback ${name} --yes`), WARNING);
  assert.match(await run(world, `restart ${name}_web`), WARNING);
}
