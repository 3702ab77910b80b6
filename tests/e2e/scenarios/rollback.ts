/** The commands `releases` and `rollback`. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import type { Release } from "../../../commands/inspect/releases";
import { save } from "../../compose/folder";
import { run, swarm as runCommand } from "../commands";
import { inContainer } from "../data";
import { type Example, FIRST_PASSWORD, withFirstExample } from "../first-example";
import { failuresDuring, pageOf } from "../https";
import { say } from "../make-world";
import { ofItsOwnCluster, type Scenario } from "../scenario";
import { pageAt } from "../traffic";
import type { World } from "../world";
import { managers } from "./configs";

const READ_RECORDS = `docker config inspect $(docker config ls --quiet --filter label=digitalocean-swarm.release) | python3 -c '
import base64, json, sys, zlib
for config in json.load(sys.stdin): print(config["Spec"]["Labels"], zlib.decompress(base64.b64decode(config["Spec"]["Data"])))'`;

export const ROLLBACK: readonly Scenario[] = [
  {
    name: "rollback: the README's example goes back without a failed request, and keeps its data and secrets",
    alone: true,
    run: world =>
      withFirstExample(world, { registry: "available" }, async example => {
        await example.reader.run(`cd .. && git init --quiet && echo db.env >>.gitignore
          git config user.name Ada && git config user.email ada@example.org`);
        const failures: string[] = [];
        for (const check of [underLoad, afterMigration, afterReplacement, fromRegistry]) {
          world.adopt(await example.reader.run("pulumi stack output --json --show-secrets"));
          await check(example).catch((error: unknown) => {
            failures.push(check.name);
            say(`     ${check.name}: ${world.explain(error)}`);
          });
        }
        assert.deepEqual(failures, []);
      }),
  },
  ofItsOwnCluster(
    "rollback: without an ingress or root, it outlasts Ctrl-C, and is undone if a URL fails",
    withoutIngress,
  ),
];

const up = ({ reader }: Example) => reader.run("pulumi up --yes --skip-preview 2>&1");
const tasksOf = (world: World, services: string) =>
  world.onControl(`docker service ps --quiet ${services} | sort`);

async function liveRelease(world: World): Promise<Release> {
  const { stdout, stderr } = await runCommand(world, ["releases", "--json"]);
  assert.ok(stdout, stderr);
  return (JSON.parse(stdout) as Release[]).find(({ live }) => live) ?? assert.fail(stdout);
}

/** Commits and releases an image whose page names `version`. */
async function release(example: Example, version: string): Promise<void> {
  await example.reader.run(
    `cd .. && rm -f version-* && touch version-${version} && git add --all && git commit --quiet --message 'Ship ${version}'`,
  );
  await up(example);
}

async function serves({ site }: Example, version?: string): Promise<void> {
  assert.equal(/^version-(.*)/m.exec(await pageOf(site))?.[1], version);
}

async function rollBack({ site, swarm }: Example, title: string): Promise<string> {
  let printed = "";
  const failures = await failuresDuring(site, title, async () => (printed = await swarm("rollback --yes")));
  say(printed);
  assert.deepEqual(failures, []);
  return printed;
}

async function underLoad(example: Example): Promise<void> {
  const { swarm } = example;
  await release(example, "cart");
  assert.match(await swarm("status"), /^shop +2 \(live\) .* [\da-f]{8} +Ship cart$/m);
  assert.match(await swarm("rollback </dev/null", 2), /shop_web: image[^]*add `--yes`/);
  await serves(example, "cart");

  await rollBack(example, "a rollback from the image store");
  await serves(example);
  assert.match(await swarm("status"), /shop is rolled back to release 1.* --to 2/);
  say(await swarm("releases"));
}

/** Adds a migration, a `pre_start` step, a secret, a secret variable, a plain one, and a service that stops first. */
async function extend({ reader, compose }: Example, version: string): Promise<void> {
  const added = `replicas: 2 }
    environment: { PLAIN: ${version}, KEY: "\${KEY}" }
    secrets: [key]
    pre_start: [{ command: "true" }]
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate: { build: ., command: "true" }
  queue: { build: ., restart: always }`;
  await reader.save(
    "../compose.yaml",
    `${compose.replace("replicas: 2 }", added)}\nsecrets: { key: { environment: KEY } }\n`,
  );
  await reader.run(`pulumi config set --secret --path stacks.shop.variables.KEY payment-${version}`);
}

async function afterMigration(example: Example): Promise<void> {
  const { world, reader } = example;
  for (const version of ["old", "new"]) {
    await extend(example, version);
    await release(example, version);
  }
  const tasks = await tasksOf(world, "shop_db shop_migrate");
  const values = () => inContainer(world, "shop_web", "echo $PLAIN $KEY $(cat /run/secrets/key)");

  const printed = await rollBack(example, "a rollback after a migration");
  assert.match(
    printed,
    /shop_db, which[^]*current \$KEY, secret \S*key[^]*of shop_migrate[^]*`pre_start` of shop_web/,
  );
  assert.equal(await values(), "old payment-new payment-new");
  const records = await world.onControl(READ_RECORDS);
  assert.match(records, /"\$PLAIN": "old"/);
  assert.doesNotMatch(records + printed, new RegExp(`payment-|${FIRST_PASSWORD}`));

  await reader.run("git commit --quiet --allow-empty --message Nothing");
  say(await reader.run("pulumi up --yes --skip-preview --expect-no-changes 2>&1 | tail -n 40"));
  await serves(example, "old");

  await reader.run("pulumi config set --path stacks.shop.timeoutSeconds 500");
  const changed = await up(example);
  say(changed.slice(changed.indexOf("Diagnostics:")));
  assert.doesNotMatch(changed, /pre-start/);
  await serves(example, "new");
  assert.equal(await values(), "new payment-new payment-new");
  assert.equal(await tasksOf(world, "shop_db shop_migrate"), tasks);
}

async function afterReplacement(example: Example): Promise<void> {
  const { world, swarm, site } = example;
  await swarm("replace manager-0 --yes");
  await world.eventually(120, "the site", () => pageOf(site));
  // No service's previous spec has this image.
  say(await swarm("rollback shop --to 2 --yes"));
  await serves(example, "cart");
}

async function fromRegistry(example: Example): Promise<void> {
  const { world, reader, outside } = example;
  await reader.run(`pulumi config set --path stacks.shop.build.repository ${outside.repository}
    pulumi config set --secret --path stacks.shop.dockerConfig '${outside.dockerConfig()}'`);
  for (const version of ["pushed", "faulty"]) await release(example, version);
  await world.onControl("docker container prune --force");
  assert.match(await world.onControl("docker image prune --all --force"), /team\/shop/);

  assert.match(
    await rollBack(example, "a rollback from a private registry"),
    /pulls the image of shop_queue/,
  );
  await serves(example, "pushed");
}

/** The page is a config. It fails while the host has a file with its version's name. */
function siteOf(version: string): object {
  const content = `#!/bin/sh
    [ -e /host/${version} ] && printf 'Status: 500 Error\\r\\n'
    printf 'Content-Type: text/plain\\r\\n\\r\\n${version}'`;
  const web = {
    image: "lab/workload:1",
    init: true,
    command: ["sh", "-c", "echo $$PIN; exec httpd -f -h /www"],
    env_file: "web.env",
    ports: [{ target: 80, published: 80, mode: "host" }],
    volumes: ["/srv:/host:ro"],
    configs: [{ source: "page", target: "/www/cgi-bin/index.cgi", mode: "0555" }],
  };
  return { services: { web }, configs: { page: { content } } };
}

async function withoutIngress(world: World): Promise<void> {
  const page = () => pageAt(`http://${world.node("manager-0").publicAddress}/`);
  const deploy = (version: string) => {
    const files = { "compose.yaml": JSON.stringify(siteOf(version)), "web.env": "PIN=Z~q\n" };
    const compose = path.join(save(path.join(world.dir, "site"), files), "compose.yaml");
    return world.up({
      managers: managers(1),
      workers: {},
      ssh: { user: "deploy" },
      stacks: { shop: { compose } },
    });
  };
  await deploy("first");
  await deploy("second");

  // A new manager lacks that folder too.
  await world.onControl("sudo touch /srv/first && rm -r swarm-stacks");
  const failed = await run(world, "rollback --yes", 1);
  assert.match(failed, /responds with 500[^]*not shown[^]*runs as before[^]*release 1 of shop has failed/);
  assert.doesNotMatch(failed + (await world.onControl(READ_RECORDS)), /Z~q/);
  assert.deepEqual([await page(), (await liveRelease(world)).number], ["second", 2]);

  await world.onControl("sudo rm /srv/first && echo shop_other:1 >swarm-stacks/shop/begun-steps");
  const interrupted = await runCommand(world, ["rollback", "--yes"], { interruptAt: /deploys shop_web/ });
  assert.equal(interrupted.exitCode, 130, interrupted.stderr);
  await world.onControl("flock swarm-stacks/shop true");
  assert.deepEqual([await page(), (await liveRelease(world)).restores], ["first", 1]);
  assert.equal(
    await world.onControl("cat swarm-stacks/shop/begun-steps; find swarm-stacks -user root"),
    "shop_other:1",
  );

  assert.match(await run(world, "rollback --yes", 2), /no earlier release/);
  assert.match(await run(world, "rollback shop --to 2 --yes"), /shop runs release 2 again/);
  assert.equal(await page(), "second");
  await deploy("third");
  assert.equal(await page(), "third");
}
