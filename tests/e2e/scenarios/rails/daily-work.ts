/** The daily work of a team with a real Rails and a real Sidekiq, and the recipes that such a team follows. */
import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { parse, parseDocument } from "yaml";

import { pageOf } from "../../clients/https";
import { poll } from "../../clients/poller";
import { blockOf } from "../../clients/reader";
import { visit } from "../../fixtures/ingress-app/app";
import { startManagedDatabase } from "../../fixtures/managed-database";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import { Ledger, RELEASE_SECONDS } from "./ledger";

const PAGE = "docs/recipes.md";
const OVERRIDE = "compose.swarm.yaml";
/** Sidekiq's default timeout is 25 seconds. */
const BEYOND_TIMEOUT_MS = 35_000;

/** `--from` takes these names. */
const STEPS: Readonly<Record<string, (ledger: Ledger) => Promise<void>>> = {
  jobSurvives,
  railsRecipe,
  assets,
  brokenPage,
  oneOff,
  maintenancePage,
  idleWorker,
  managedDatabase,
};

export const RAILS: Scenario = {
  name: "rails: jobs, assets and commands survive releases, and a broken page does not wait for a job",
  alone: true,
  run: world => Ledger.with(world, ledger => world.selection.runSteps(STEPS, step => step(ledger))),
};

/** Edits a YAML file. A key is a path such as `services.web.image`, and `undefined` deletes a key. */
async function change(
  { reader }: Ledger,
  file: string,
  values: Readonly<Record<string, unknown>>,
): Promise<void> {
  const document = parseDocument(await reader.run(`cat ${file}`));
  for (const [key, value] of Object.entries(values)) {
    const keys = key.split(/\.(?!assets)/);
    if (value !== undefined) document.setIn(keys, value);
    else if (document.hasIn(keys)) document.deleteIn(keys);
  }
  await reader.save(file, document.toString());
}

/** Returns the values of a tree by their paths. */
const leavesOf = (tree: unknown, at: readonly string[] = []): [string, unknown][] =>
  tree?.constructor === Object
    ? Object.entries(tree).flatMap(([key, value]) => leavesOf(value, [...at, key]))
    : [[at.join("."), tree]];

const awaited = (isMet: boolean): Promise<void> =>
  isMet ? Promise.resolve() : Promise.reject(new Error("not yet"));

/** Starts a deployment whose failure is reported when it is awaited. */
function startDeploy({ reader }: Ledger, status = 0): Promise<string> {
  const deployment = reader.swarm("deploy --yes", status);
  deployment.catch(() => undefined);
  return deployment;
}

/** The project has only the proposals of `init`. */
async function jobSurvives(ledger: Ledger): Promise<void> {
  const { world, reader } = ledger;
  let deployment: Promise<string> | undefined;
  await ledger.edit();
  await ledger.duringJob("export", 0, async () => {
    deployment = startDeploy(ledger);
    await world.eventually(RELEASE_SECONDS, "Sidekiq to get its signal", async () =>
      assert.match(await reader.swarm("logs worker"), /Shutting down/),
    );
    await sleep(BEYOND_TIMEOUT_MS);
  });
  await deployment;
}

async function railsRecipe(ledger: Ledger): Promise<void> {
  const recipe = Object.fromEntries(leavesOf(parse(blockOf(PAGE, "bundle exec sidekiq"))));
  await change(ledger, OVERRIDE, { ...recipe, "services.web.deploy.replicas": 2 });
  await ledger.reader.swarm("deploy --yes");
  await ledger.browse();
}

async function assets(ledger: Ledger): Promise<void> {
  const { reader } = ledger;
  const [old, next] = [await ledger.browse(), await ledger.edit()];
  const visitor = poll(250, async () => {
    await ledger.browse();
  });
  const seen = [];
  try {
    for (const command of ["deploy --yes", "rollback --yes"]) {
      await reader.swarm(command);
      seen.push(await ledger.browse());
    }
  } finally {
    assert.deepEqual(await visitor.stop(), []);
  }
  assert.deepEqual(seen, [next, old]);
}

async function brokenPage(ledger: Ledger): Promise<void> {
  const { world, site } = ledger;
  const failures: number[] = [];
  const visitor = poll(250, async () => {
    if (!(await visit(site)).startsWith("200 ")) failures.push(performance.now());
  });
  let deployment: Promise<string> | undefined;
  await ledger.edit();
  await ledger.withTypo(async () => {
    await ledger.duringJob("report", 170, async () => {
      deployment = startDeploy(ledger, 1);
      await world.eventually(RELEASE_SECONDS, "the broken page", () => awaited(failures.length > 0));
      // The job cannot end yet, and the worker's grace period is longer than this limit.
      await world.eventually(240, "the restored page", () =>
        awaited(performance.now() - Math.max(...failures) > 15_000),
      );
    });
    assert.match((await deployment) ?? "", /rolled back[^]*bdoy|bdoy[^]*rolled back/);
  });
  await visitor.stop();
  say(
    `       the page was broken for ${((Math.max(...failures) - Math.min(...failures)) / 1000).toFixed(1)} s`,
  );
}

async function oneOff(ledger: Ledger): Promise<void> {
  const { reader } = ledger;
  assert.match(await reader.swarm("run web bin/rails db:migrate:status"), /up +20270101000000/);

  const backfill = reader.swarm(`run web bin/rails runner 'ExportJob.perform_now("backfill", 0); exit 7'`, 7);
  await Promise.race([backfill, ledger.awaitNote("backfill started")]);
  await ledger.edit();
  await reader.swarm("deploy --yes");
  await ledger.addNote("backfill may end");
  await backfill;
  assert.equal(await ledger.count("backfill finished"), 1);
}

async function maintenancePage({ world, reader, site }: Ledger): Promise<void> {
  const sql = (text: string) =>
    reader.swarm(`exec db psql --username ledger_user postgres --command "${text}"`);
  await sql("ALTER DATABASE ledger_production ALLOW_CONNECTIONS false");
  try {
    await sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'ledger_production'");
    await reader.swarm("maintenance-page on");
    assert.match(await visit(site), /^503 /);
  } finally {
    await sql("ALTER DATABASE ledger_production ALLOW_CONNECTIONS true");
  }
  await reader.swarm("maintenance-page off");
  await world.eventually(60, "the page", () => pageOf(site));
}

async function idleWorker({ reader }: Ledger): Promise<void> {
  const asked = async (command: string, answer: string) =>
    (await reader.paste(command, [[/Continue\? \(yes\/no\)/, answer]])).split("(yes/no)")[0] ?? "";
  await reader.configure(
    { "workers.worker": { count: 1, size: "s-1vcpu-2gb", image: "ubuntu-24-04-x64" } },
    "prod",
  );
  const preview = await asked("digitalocean-swarm deploy", "yes");
  assert.match(preview, /worker-0 will stay idle/);
  assert.match(preview, /Your droplets will cost \$12 more a month/);

  const move = "! digitalocean-swarm volumes move ledger_app-storage worker-0";
  assert.match(await asked(move, "no"), /This stops ledger_web, ledger_worker/);
}

async function managedDatabase(ledger: Ledger): Promise<void> {
  const { world, reader, outside } = ledger;
  const database = await startManagedDatabase(world, outside, reader);
  reader.substitutes.set("--username postgres postgres", "--username ledger_user ledger_production");
  await ledger.addNote("before the move");

  await change(ledger, OVERRIDE, { "services.web.deploy.replicas": 0, "services.worker.deploy.replicas": 0 });
  await reader.paste(reader.adapted(blockOf(PAGE, "user=doadmin")), database.answers);

  const edits = Object.fromEntries(leavesOf(parse(blockOf(PAGE, "DATABASE_URL: ${DATABASE_URL}"))));
  await change(ledger, OVERRIDE, {
    ...edits,
    "services.web.deploy.replicas": 2,
    "services.worker.deploy.replicas": 1,
    "services.db": undefined,
  });
  await change(ledger, "../compose.yml", {
    "services.db": undefined,
    "services.web.depends_on.db": undefined,
    "services.worker.depends_on.db": undefined,
  });
  await reader.paste(blockOf(PAGE, "env set DATABASE_URL"), database.answers);

  assert.equal(await ledger.count("before the move"), 1);
  await ledger.duringJob("moved", 0, () => Promise.resolve());
  assert.equal(await database.sql("SELECT count(*) FROM notes WHERE body = 'moved finished'"), "1");
  assert.match(await reader.swarm("volumes"), /ledger_postgres-data/);
}
