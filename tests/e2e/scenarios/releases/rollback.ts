/** The commands `releases` and `rollback`. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import type { Release } from "../../../../commands/inspect/releases";
import { save } from "../../../unit/helpers/compose/folder";
import { run, swarm as runCommand } from "../../clients/commands";
import { failuresDuring, pageOf } from "../../clients/https";
import { PASSPHRASE } from "../../clients/reader";
import { pageAt } from "../../clients/traffic";
import { inContainer } from "../../fixtures/data";
import type { Example } from "../../fixtures/first-example";
import { withTutorial } from "../../fixtures/tutorial";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";
import { provideVirtualIps } from "./virtual-ips";

const READ_RECORDS = `docker config inspect $(docker config ls --quiet --filter label=digitalocean-swarm.release) | python3 -c '
import base64, json, sys, zlib
for config in json.load(sys.stdin): print(config["Spec"]["Labels"], zlib.decompress(base64.b64decode(config["Spec"]["Data"])))'`;

export const ROLLBACK: readonly Scenario[] = [
  {
    name: "rollback: the README's example goes back without a failed request, and stays there through routine work, a restore and a new manager",
    alone: true,
    run: world =>
      withTutorial(world, { registry: "available" }, async example => {
        await provideVirtualIps(world);
        await world.selection.once("git", () =>
          example.reader.run(`cd .. && git init --quiet && echo db.env >>.gitignore
          sed -i /compose.yaml/d .dockerignore
          git config user.name Ada && git config user.email ada@example.org`),
        );
        const steps = { underLoad, afterMigration, routineWork, restore, afterReplacement, fromRegistry };
        await world.selection.runSteps(steps, async step => {
          world.adopt(await example.reader.run("pulumi stack output --json --show-secrets"));
          await step(example);
        });
      }),
  },
  ofItsOwnCluster(
    "rollback: without an ingress or root, it is undone if a URL fails, outlasts Ctrl-C, takes over, and holds until a fix",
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

const MIGRATIONS = {
  old: "CREATE TABLE IF NOT EXISTS orders AS SELECT generate_series(1, 100) AS id",
  new: "DELETE FROM orders WHERE id > 10",
};

/** Adds a migration, a job, a `pre_start` step, a secret, a secret variable, a plain one, and a service that stops first. */
async function extend({ reader, compose }: Example, version: keyof typeof MIGRATIONS): Promise<void> {
  const added = `replicas: 2 }
    environment: { PLAIN: ${version}, KEY: "\${KEY}" }
    secrets: [key]
    pre_start: [{ command: "true" }]
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate:
    image: postgres:17
    env_file: db.env
    environment: { KEY: "\${KEY}" }
    command: [sh, -c, 'PGPASSWORD=$$POSTGRES_PASSWORD psql -h db -U postgres -c "${MIGRATIONS[version]}"']
  queue: { build: ., restart: always }`;
  await reader.save(
    "../compose.yaml",
    `${compose.replace("replicas: 2 }", () => added)}\njobs: { files: { build: ., command: ls, triggers: { manual: true } } }\nsecrets: { key: { environment: KEY } }\n`,
  );
  await reader.run(`pulumi config set --secret --path stacks.shop.variables.KEY payment-${version}`);
}

async function afterMigration(example: Example): Promise<void> {
  for (const version of ["old", "new"] as const) {
    if (version === "new") await example.swarm("volumes backup");
    await extend(example, version);
    await release(example, version);
  }

  const printed = await rollBack(example, "a rollback after a migration");
  assert.match(printed, /current \$KEY, secret \S*key[^]*of shop_migrate[^]*`pre_start` of shop_web/);
}

/** Runs commands, and then a deployment that must keep the rollback. */
async function keepsHold(example: Example, commands: string): Promise<void> {
  const log = await example.reader.run(`${commands}\npulumi up --yes --skip-preview 2>&1`);
  assert.match(log, /keeps the rollback of shop to release 4/);
  assert.doesNotMatch(log, /plan: run /);
  await serves(example, "old");
}

async function routineWork(example: Example): Promise<void> {
  const { reader, swarm } = example;
  await keepsHold(example, "pulumi config set --secret --path stacks.shop.variables.KEY payment-rotated");
  assert.match(await swarm("exec web printenv KEY"), /payment-rotated/);

  // The compose file is in the image.
  await keepsHold(example, "sed -i 's/replicas: 2/replicas: 3/' ../compose.yaml");
  assert.match(await swarm("status"), /shop_web .*3\/3/);

  await reader.paste(`export PULUMI_CONFIG_PASSPHRASE="${PASSPHRASE}"`);
  await reader.follow("docs/recipes.md", "A colleague leaves");
  await serves(example, "old");

  await reader.run(`echo 'CMD ["false"]' >>../Dockerfile; ! pulumi up --yes --skip-preview`);
  await keepsHold(example, "git checkout ../Dockerfile");
  assert.match(await swarm("run files"), /version-old/);
}

async function restore(example: Example): Promise<void> {
  const { world, swarm } = example;
  const hasRows = (count: number) =>
    world.eventually(60, `${count} rows`, async () =>
      assert.ok((await swarm("exec db psql -U postgres -c 'TABLE orders'")).includes(`(${count} rows)`)),
    );
  await hasRows(10);
  assert.doesNotMatch(await swarm("volumes restore shop_data --yes"), /run shop_migrate|pre_start/);
  assert.match(await swarm("run migrate", 2), /was rolled back/);
  await keepsHold(example, "pulumi config set --secret --path stacks.shop.variables.KEY payment-again");
  await hasRows(100);
  assert.match(await swarm("run migrate --force"), /DELETE 90/);
}

async function afterReplacement(example: Example): Promise<void> {
  const { world, swarm, site } = example;
  await swarm("replace manager-0 --yes");
  await world.eventually(120, "the site", () => pageOf(site));
  await keepsHold(example, "pulumi config set --path stacks.shop.timeoutSeconds 700");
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
  await takeover(world);
}

async function failedCheck(world: World): Promise<void> {
  // A new manager lacks that folder too.
  await world.onControl("sudo touch /srv/first && rm -r swarm-stacks");
  const failed = await run(world, "rollback --yes", 1);
  assert.match(failed, /runs as before[^]*responds with 500[^]*not shown[^]*release 1 of shop has failed/);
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
  assert.match(await world.onControl("docker config inspect attempt-shop"), /shop_other:1/);
  assert.equal(await world.onControl("find swarm-stacks -user root -o -name begun-steps"), "");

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
  await previewSays(changed, /keeps the rollback of shop to release 1 .*shop_web: configs, \$PLAIN/);
  assert.match((await world.up(changed)).log, /warning: this deployment keeps the rollback/);
  await runs(world, "first");
}

/** A fix hangs, once with a `pulumi up` that goes on waiting, and once with one that is killed. */
async function takeover(world: World): Promise<void> {
  const hangs = { overrides: [JSON.stringify({ services: { web: { command: "sleep 9999" } } })] };
  for (const version of ["waiting", "killed"]) {
    const kill = new AbortController();
    const up = world.upFails(checkOut(world, version, hangs), { kill: kill.signal });
    await world.eventually(300, "the hanging task", () => world.onControl("docker ps | grep 'sleep 9999'"));
    if (version === "killed") {
      kill.abort();
      await up;
      await world.driver.cancel();
    }

    const start = Date.now();
    const served = world
      .eventually(120, "the old version", () => runs(world, "first"))
      .then(() => Date.now() - start);
    const [printed, ms] = await Promise.all([run(world, "rollback --yes"), served]);
    say(`${printed}\n     the old version serves after ${ms} ms`);
    if (version === "waiting") assert.match(await up, /has stopped this deployment with/);
  }
  assert.match((await world.up(checkOut(world, "second-fixed"))).log, /this release ends the rollback/);
}
