/** Runs the less common commands once on the README's example, so that a version's run finds a broken command. */
import * as assert from "node:assert/strict";

import { pageOf } from "../../clients/https";
import { type Example, FIRST_PASSWORD } from "../../fixtures/first-example";

/** The cluster must have a volume backup. The commands leave the cluster and its configuration as they were. */
export async function occasionalCommands(example: Example): Promise<void> {
  await editValues(example);
  await operate(example);
  await copyVolume(example);
  await admitAddress(example);
  await addStaging(example);
  await example.reader.run("pulumi preview --expect-no-changes");
}

async function editValues({ reader, swarm }: Example): Promise<void> {
  await reader.run("cp Pulumi.prod.yaml before.yaml");
  assert.match(await swarm("env list"), /POSTGRES_PASSWORD/);
  assert.equal(await reader.run("digitalocean-swarm env get POSTGRES_PASSWORD"), FIRST_PASSWORD);

  await reader.run("echo first | digitalocean-swarm env set GREETING --service web");
  await reader.paste("VISUAL='sed -i s/first/second/' digitalocean-swarm env edit");
  assert.equal(await reader.run("digitalocean-swarm env get GREETING"), "second");
  await swarm("env unset GREETING");
  assert.doesNotMatch(await swarm("env list"), /GREETING/);
  await reader.run("mv before.yaml Pulumi.prod.yaml");
}

async function operate({ world, site, swarm }: Example): Promise<void> {
  assert.match(await swarm("releases"), /\blive\b/);
  assert.match(await swarm("run web ls"), /page\.sh/);

  await swarm("maintenance-page on");
  await assert.rejects(pageOf(site), /503/);
  await swarm("maintenance-page off");
  await world.eventually(60, "the site's own page", () => pageOf(site));
}

async function copyVolume({ reader, swarm }: Example): Promise<void> {
  assert.match(await swarm("volumes backups"), /shop_data/);
  await reader.run("tar --create index.js | digitalocean-swarm volumes import spare manager-0");
  assert.equal(
    await reader.run("digitalocean-swarm volumes export spare | tar --list | grep -c index.js"),
    "1",
  );
  await swarm("volumes remove spare --yes");
  assert.doesNotMatch(await swarm("volumes"), /spare/);
}

async function admitAddress({ swarm }: Example): Promise<void> {
  await swarm("access allow 192.0.2.7");
  assert.match(await swarm("status"), /SSH is open to 192\.0\.2\.7/);
  await swarm("access revoke");
  assert.doesNotMatch(await swarm("status"), /192\.0\.2\.7/);
}

async function addStaging({ world, reader }: Example): Promise<void> {
  await reader.run(`DIGITALOCEAN_TOKEN=${world.lab.token} digitalocean-swarm staging --yes`);
  const password = await reader.run("digitalocean-swarm env get --stack staging POSTGRES_PASSWORD");
  assert.ok(![FIRST_PASSWORD, ""].includes(password), "staging has no password of its own");
  await reader.run("pulumi stack rm --yes staging && pulumi stack select prod");
}
