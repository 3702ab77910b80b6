/** Pastes the manual's procedures that move or delete data. */
import * as assert from "node:assert/strict";

import { quote } from "../../../../components/common/quote";
import { ask } from "../../clients/account-api";
import { blockOf, VALUE } from "../../clients/reader";
import { containerOf } from "../../fixtures/data";
import { FIRST_PASSWORD } from "../../fixtures/first-example";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import { composeFile, OrderBook } from "./order-book";

/** `--from` takes these names. */
const STEPS = { newRegion, emptyVolume, lostPassphrase, blockVolume, plainRestic, unusedVolume };

export const PROCEDURES: Scenario = {
  name: "docs: the procedures that move a site, empty a volume and follow a lost passphrase work as they are printed",
  async run(world) {
    await OrderBook.with(world, book =>
      world.selection.runSteps(STEPS, async step => {
        await step(book);
        assert.match(await book.reader.swarm("status"), /Nothing is wrong/);
        say(`       ${step.name} has passed`);
      }),
    );
    // No Pulumi stack can delete the cluster whose passphrase is lost.
    await world.deleteResources();
  },
};

/** Pastes the first block of a page that has this text. */
async function paste({ reader }: OrderBook, page: string, text: string): Promise<void> {
  await reader.paste(reader.adapted(blockOf(`docs/${page}.md`, text)));
  say(`       docs/${page}.md: ${text}`);
}

/** Follows steps 4 and 5 of "Move to a new cluster". The lab's API stands in for the control panel. */
async function importAndStart(book: OrderBook, oldDroplet: string): Promise<void> {
  const { world } = book;
  await paste(book, "migrating", "volumes import");
  // A user takes minutes to power the droplet off, and the old site must not accept an order meanwhile.
  const { stdout: services } = await world.lab.exec(oldDroplet, [
    "docker",
    "service",
    "ls",
    "--format={{.Name}}",
  ]);
  assert.match(services, /^ingress_traefik$/m);
  assert.doesNotMatch(services, /^shop_/m);

  await world.lab.act(oldDroplet, "power_off");
  for (const { id } of await book.records()) await ask(world, "DELETE", `domains/${DOMAIN}/records/${id}`);
  await paste(book, "migrating", "mv complete.yaml");
  assert.equal(
    await book.reader.run("digitalocean-swarm exec db sh -c 'echo $POSTGRES_PASSWORD'"),
    FIRST_PASSWORD,
  );
}

async function newRegion(book: OrderBook): Promise<void> {
  const { world, reader } = book;
  const { hostname } = await containerOf(world, "shop_db");
  await book.losesNoOrder(async () => {
    await paste(book, "migrating", "pulumi stack rename");
    await paste(book, "migrating", "pulumi config set name");
    await paste(book, "migrating", "volumes export");
    await importAndStart(book, hostname);
    await reader.swarm("volumes backup");
    await paste(book, "migrating", "pulumi destroy");
  });

  const { droplets } = await ask<{ droplets: { name: string; region: { slug: string } }[] }>(
    world,
    "GET",
    "droplets?per_page=200",
  );
  const regions = droplets
    .filter(({ name }) => /^swarm2?-manager/.test(name))
    .map(({ region }) => region.slug);
  assert.deepEqual(regions, ["ams3"]);
  assert.doesNotMatch(await reader.run("pulumi stack ls && ls"), /prod-old|complete/);
}

async function emptyVolume(book: OrderBook): Promise<void> {
  const { reader } = book;
  await book.order();
  // A deployment waits for a missing volume that has a backup, unless the user has deleted that volume.
  await reader.swarm("volumes backup");
  assert.match(await reader.swarm("volumes remove --yes shop_data", 2), /"Start again with an empty volume"/);
  const before = await book.orders();

  await paste(book, "data", "volumes remove");
  await book.order();
  assert.deepEqual(
    (await book.orders()).filter(order => before.includes(order)),
    [],
  );
}

async function lostPassphrase(book: OrderBook): Promise<void> {
  const { world, reader } = book;
  const { hostname } = await containerOf(world, "shop_db");
  reader.substitutes.set("name swarm2", "name swarm3");
  reader.substitutes.set("shop/prod/swarm", `shop/prod/${hostname.replace(/-manager.*/, "")}`);
  const orderInBackup = await book.order();
  await reader.swarm("volumes backup");
  await reader.swarm("context shop");
  await reader.run("echo forgotten | pulumi stack change-secrets-provider passphrase");
  assert.match(await reader.swarm("status", 2), /passphrase/);

  await book.losesNoOrder(async () => {
    await paste(book, "recovery", "pulumi stack rename");
    await setSecretsAgain(book);
    await paste(book, "migrating", "pulumi config set name");

    // First the way without an SSH key, whose result is then discarded.
    await paste(book, "recovery", "volumes restore --prefix");
    const restored = await reader.run("digitalocean-swarm volumes export shop_data | tar -xO");
    assert.ok(restored.includes(orderInBackup));
    await reader.swarm("volumes remove --yes shop_data");

    await paste(book, "migrating", "ssh shop-manager-0");
    await importAndStart(book, hostname);
    await world.lab.deleteDroplet(hostname);
  });
}

async function setSecretsAgain({ reader, secrets }: OrderBook): Promise<void> {
  for (const line of blockOf("docs/recovery.md", "--secret digitalocean:token").trim().split("\n")) {
    const secret = secrets[line.split(" ").at(-1) ?? ""];
    await reader.paste(line, [secret ? [VALUE, secret] : [/POSTGRES_PASSWORD.*: /, FIRST_PASSWORD, "once"]]);
  }
  assert.doesNotMatch(await reader.run("cat Pulumi.prod.yaml"), /# unset/);
}

async function blockVolume(book: OrderBook): Promise<void> {
  await book.losesNoOrder(() => paste(book, "data", "volumes.data.docker"));

  const order = await book.order();
  await book.reader.swarm(`ssh db-0 grep ${order} /mnt/data/docker-volumes/shop_data/_data/orders`);
}

/** Runs the command on the manager, because this machine may lack restic. */
async function plainRestic(book: OrderBook): Promise<void> {
  const { world, reader, secrets } = book;
  const order = await book.order();
  await reader.swarm("volumes backup");

  const setting = (key: string) => reader.run(`pulumi config get --path volumeBackups.${key}`);
  const { hostname } = await containerOf(world, "shop_db");
  const prefix = `shop/prod/${hostname.replace(/-.*/, "")}`;
  const restore = blockOf("docs/backups.md", "restic --repo").replace(
    "ENDPOINT/BUCKET/PREFIX",
    [await setting("endpoint"), await setting("bucket"), prefix].join("/"),
  );
  const script = `export AWS_ACCESS_KEY_ID=${await setting("accessKeyId")}
    export AWS_SECRET_ACCESS_KEY=${secrets["volumeBackups.secretAccessKey"]}
    export RESTIC_PASSWORD=${secrets["volumeBackups.password"]}
    set -e
    ${restore}
    grep ${order} restored/_data/orders`;
  await reader.swarm(`ssh manager-0 ${quote(script)}`);
}

/** Follows the other advice of `volumes remove`, for a volume that the service no longer needs. */
async function unusedVolume({ reader }: OrderBook): Promise<void> {
  const refusal = await reader.swarm("volumes remove --yes shop_data", 2);
  const [, label = "", value] = /add the label `(\S+): (\S+)`/.exec(refusal) ?? assert.fail(refusal);
  await reader.save("../compose.yaml", composeFile({ volumes: [], deploy: { labels: { [label]: value } } }));
  // The scenario ends with a destroy.
  await reader.run("pulumi config rm deletionProtection");

  await reader.swarm("deploy --yes");
  assert.match(await reader.swarm("volumes remove --yes shop_data"), /shop_data is removed/);
}
