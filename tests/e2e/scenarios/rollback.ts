/** The commands `releases` and `rollback`. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import type { Release } from "../../../commands/inspect/releases";
import { save } from "../../compose/folder";
import { run, swarm as runCommand } from "../commands";
import { inContainer } from "../data";
import { type Example, withFirstExample } from "../first-example";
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
    name: "rollback: the README's example goes back without a failed request, also after a migration and on a new manager",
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
    "rollback: without an ingress or root, it is undone if a URL fails, outlasts Ctrl-C, and holds until the next change",
    withoutIngress,
  ),
];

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
  await example.reader.run("pulumi up --yes --skip-preview 2>&1");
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
  for (const version of ["old", "new"]) {
    await extend(example, version);
    await release(example, version);
  }

  const printed = await rollBack(example, "a rollback after a migration");
  assert.match(
    printed,
    /shop_db, which[^]*current \$KEY, secret \S*key[^]*of shop_migrate[^]*`pre_start` of shop_web/,
  );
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
    environment: { PLAIN: version },
    secrets: ["key"],
    pre_start: [{ command: "true" }],
    depends_on: { migrate: { condition: "service_completed_successfully" } },
    ports: [{ target: 80, published: 80, mode: "host" }],
    volumes: ["/srv:/host:ro"],
    configs: [{ source: "page", target: "/www/cgi-bin/index.cgi", mode: "0555" }],
  };
  const migrate = { image: "lab/workload:1", command: `echo ${version}` };
  return { services: { web, migrate }, configs: { page: { content } }, secrets: { key: { file: "key" } } };
}

/** Writes a version's files, with its own secrets, and returns the configuration. */
function checkOut(world: World, version: string, settings: object = {}): Record<string, unknown> {
  const folder = save(path.join(world.dir, "site"), {
    "compose.yaml": JSON.stringify(siteOf(version)),
    "web.env": `PIN=Z~${version.charAt(0)}\n`,
    key: `key-${version}`,
  });
  const shop = { compose: path.join(folder, "compose.yaml"), ...settings };
  return { managers: managers(1), workers: {}, ssh: { user: "deploy" }, stacks: { shop } };
}

/** Asserts which version runs. Its secrets are always the second one's. */
async function runs(world: World, version: string): Promise<void> {
  assert.equal(await pageAt(`http://${world.node("manager-0").publicAddress}/`), version);
  assert.equal(
    await inContainer(world, "shop_web", "echo $PLAIN $PIN $(cat /run/secrets/key)"),
    `${version} Z~s key-second`,
  );
}

async function withoutIngress(world: World): Promise<void> {
  for (const version of ["first", "second"]) await world.up(checkOut(world, version));
  const migrations = () => world.onControl("docker service ps --quiet shop_migrate");
  const before = await migrations();
  await failedCheck(world);
  await interruption(world);
  await nextDeployments(world);
  assert.equal(await migrations(), before);
}

async function failedCheck(world: World): Promise<void> {
  // A new manager lacks that folder too.
  await world.onControl("sudo touch /srv/first && rm -r swarm-stacks");
  const failed = await run(world, "rollback --yes", 1);
  assert.match(failed, /responds with 500[^]*not shown[^]*runs as before[^]*release 1 of shop has failed/);
  assert.doesNotMatch(failed + (await world.onControl(READ_RECORDS)), /Z~|key-(first|second)/);
  assert.equal((await liveRelease(world)).number, 2);
  await runs(world, "second");
}

async function interruption(world: World): Promise<void> {
  await world.onControl("sudo rm /srv/first && echo shop_other:1 >swarm-stacks/shop/begun-steps");
  const interrupted = await runCommand(world, ["rollback", "--yes"], { interruptAt: /deploys shop_web/ });
  assert.equal(interrupted.exitCode, 130, interrupted.stderr);
  await world.onControl("flock swarm-stacks/shop true");
  assert.equal((await liveRelease(world)).restores, 1);
  await runs(world, "first");
  assert.equal(
    await world.onControl("cat swarm-stacks/shop/begun-steps; find swarm-stacks -user root"),
    "shop_other:1",
  );

  assert.match(await run(world, "rollback --yes", 2), /no earlier release/);
  assert.match(await run(world, "rollback shop --to 2 --yes"), /shop runs release 2 again/);
  await runs(world, "second");
}

async function nextDeployments(world: World): Promise<void> {
  // On a busy machine, the manager may miss the preview's time limit.
  const previewSays = (config: Record<string, unknown>, text: RegExp) =>
    world.eventually(300, "the manager to respond to a preview", async () =>
      assert.match((await world.driver.preview(world.config(config))).log, text),
    );
  await run(world, "rollback --yes");

  const same = checkOut(world, "second");
  await previewSays(same, /shop stays rolled back to release 1/);
  await world.unchanged(same);
  await runs(world, "first");

  const changed = checkOut(world, "second", { timeoutSeconds: 500 });
  await previewSays(changed, /ends the rollback of shop to release 1/);
  assert.doesNotMatch((await world.up(changed)).log, /pre-start/);
  await runs(world, "second");
}
