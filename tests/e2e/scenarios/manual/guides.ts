/** Pastes the commands of all guides into the tutorial's project. */
import * as assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import * as path from "node:path";

import { MANIFEST } from "../../../../commands/common/package";
import type { BackupList } from "../../../../commands/verbs/volumes/backups";
import { STATE_FORMAT } from "../../../../components/last-state/format";
import { pack } from "../../../package/consumer";
import { commitOf, isBefore, RELEASED, type Version } from "../../../upgrade/released-program";
import { pageOf, provideProxy } from "../../clients/https";
import { blockOf, runnableIn, VALUE } from "../../clients/reader";
import { FIRST_PASSWORD } from "../../fixtures/first-example";
import { provide } from "../../fixtures/public-images/images";
import { addToCompose, REPOSITORY, type Tutorial, withTutorial } from "../../fixtures/tutorial";
import type { Scenario } from "../../runner/scenario";
import { SWARM_PAGE } from "./plain-swarm";
import {
  databasePassword,
  deletedRows,
  existingDump,
  fullDisk,
  hasBooks,
  largerDroplet,
  leavingColleague,
  managedDatabase,
  moreReplicas,
  moveState,
  newLaptop,
  nextMajorVersion,
  redirectWww,
  refusesOldKey,
  secondRepository,
  sendLogs,
  staging,
} from "./recipes";

const UPGRADE = ["docs/projects.md", "Upgrade"] as const;

type Step = (tutorial: Tutorial) => Promise<void>;

const follow =
  (page: string, heading?: string): Step =>
  ({ reader }) =>
    reader.follow(`docs/${page}.md`, heading);

/** `--from` takes these names. */
const STEPS: Readonly<Record<string, Step>> = {
  firstSite: follow("first-site"),
  https: follow("https"),
  alerts: ({ reader, url }) => reader.follow("docs/alerts.md", undefined, [[VALUE, url]]),
  serviceAndJob,
  variables,
  logs,
  moreReplicas,
  fullDisk,
  commands: follow("commands"),
  configure: follow("configure"),
  networking: follow("networking"),
  backups: follow("backups"),
  slowSite: follow("recipes", "A slow site"),
  pastOutage: follow("recipes", "An outage that is over"),
  existingDump,
  deletedRows,
  sendLogs,
  managedDatabase,
  redirectWww,
  databasePassword,
  moveState,
  secondRepository,
  newLaptop,
  largerDroplet,
  moreNodes: follow("recipes", "More nodes"),
  data: follow("data"),
  staging,
  leavingColleague,
  operate: follow("operate"),
  refusesOldKey,
  recovery: follow("recovery"),
  security: follow("security"),
  nextMajorVersion,
  ci: follow("projects", "Run `pulumi up` from CI"),
  ownProgram,
  stillWorks,
};

export const GUIDES: readonly Scenario[] = [
  {
    name: "docs: the commands of all guides and recipes work in the tutorial's project",
    alone: true,
    run: world =>
      withTutorial(world, { registry: "available" }, async tutorial => {
        await prepareForWorkers(tutorial);
        if (world.selection.skipsSetup) await installEditedPackage(tutorial);
        await world.selection.runSteps(STEPS, step => step(tutorial));
        nothingIsLeft(tutorial);
      }),
  },
];

/** The first release with `init` is 0.6.0. */
export const PROJECT_UPGRADES = RELEASED.filter(version => !isBefore(version, "0.6.0")).map(upgradeOf);

function upgradeOf(version: Version): Scenario {
  return {
    name: `docs: a project of ${version}'s init is upgraded without a restart, and its backups, job and alerts go on`,
    release: version,
    gate: version === RELEASED.at(-1) ? "long" : undefined,
    run: world =>
      withTutorial(
        world,
        { source: `${REPOSITORY}#${commitOf(version)}`, version, registry: "chosen" },
        tutorial => upgrade(tutorial, version),
      ),
  };
}

/** Lifts the account's limit, and gives workers the stand-ins for public images too. */
async function prepareForWorkers({ world }: Tutorial): Promise<void> {
  await world.lab.behaveAsUsual();
  await provideProxy(world, /worker/);
  await provide(world, "postgres", "17", /worker/);
}

/** Replaces the command and the project's package. The next `pulumi up` brings their scripts to the managers. */
async function installEditedPackage({ world, reader }: Tutorial): Promise<void> {
  const { file } = await pack(world.dir);
  await reader.run(`npm install --global ${file} && cp ${file} . && npm install ./${path.basename(file)}`);
}

async function serviceAndJob({ reader, outside, swarm }: Tutorial): Promise<void> {
  // `redeploy` pulls the base image, so that must be in a registry.
  const base = `${outside.repository}:base`;
  await reader.run(`docker tag debian:trixie-slim ${base} && docker push ${base}`);
  await reader.run(`sed -i '1c FROM ${base}' ../Dockerfile`);
  await reader.run("mkdir -p ../bin");
  await reader.save("../bin/work", "#!/bin/sh\necho working\nexec sleep infinity\n");
  await reader.save("../bin/send-invoices", "#!/bin/sh\necho sent\n");
  await reader.run("chmod +x ../bin/*");
  for (const page of ["docs/services.md", "docs/jobs.md"]) {
    await addToCompose(reader, blockOf(page, "command: bin/"));
    await reader.follow(page);
  }
  assert.match(await swarm("logs invoices queue"), /sent[^]*working/);
}

/** The page's own `printenv` fails unless the container has the added value. */
async function variables({ reader }: Tutorial): Promise<void> {
  await reader.follow("docs/variables.md");
  assert.equal(await reader.run("digitalocean-swarm exec web sh -c 'echo ${MAIL_KEY-removed}'"), "removed");
}

async function logs({ reader, swarm }: Tutorial): Promise<void> {
  assert.equal(await reader.run("pulumi config get --path logRetention.days"), "14");
  await reader.follow("docs/logs.md");
  // Only the database's first task has printed this, and the tutorial's restore has replaced that task.
  assert.match(await swarm("logs shop --since 7d"), /shop_db\..*waiting for server to start/);
}

async function ownProgram({ reader }: Tutorial): Promise<void> {
  await reader.run("pulumi config rm deletionProtection && pulumi up --yes --skip-preview");
  await reader.save("index.js", blockOf("docs/program.md", "swarmFromConfig"));
  // The lab has no uptime checks.
  assert.match(
    await reader.run("pulumi preview --diff"),
    /target *: "https:\/\/shop\.example\.org"[^]*\+ 2 to create/,
  );
}

async function stillWorks(tutorial: Tutorial): Promise<void> {
  const { world, site, swarm } = tutorial;
  await hasBooks(tutorial);
  await pageOf(site);
  await world.eventually(120, "a healthy cluster", () => swarm("status"));
}

function nothingIsLeft({ reader }: Tutorial): void {
  const pages = readdirSync(path.join(__dirname, "../../../../docs")).filter(name => name.endsWith(".md"));
  const left = pages
    .map(name => `docs/${name}`)
    // That page does not continue from the tutorial, and its own scenario makes this check.
    .filter(page => page !== SWARM_PAGE)
    .flatMap(page =>
      runnableIn(page)
        .filter(({ line }) => !reader.followed.has(`${page}:${line}`))
        .map(({ heading }) => [page, heading]),
    );
  assert.deepEqual(left, [UPGRADE]);
}

async function upgrade(tutorial: Tutorial, version: Version): Promise<void> {
  const { world, reader, storage, swarm, pings } = tutorial;
  const onHost = (command: string) => reader.run(`digitalocean-swarm ssh manager-0 ${command}`);
  // The upgrade to 0.13.0 restarts Traefik, which gets new flags.
  const proxy = isBefore(version, "0.13.0") ? "ingress_filter" : "ingress_";
  const containers = () => onHost(`docker ps --quiet -f name=shop_web -f name=shop_db -f name=${proxy}`);
  const backups = async () =>
    (JSON.parse(await reader.run("digitalocean-swarm volumes backups --json")) as BackupList).backups
      .map(({ time }) => time)
      .sort();
  const outputs = async () =>
    Object.keys(JSON.parse(await reader.run("pulumi stack output --json")) as object);
  // Version 0.6.0 does not retry such a write.
  if (version === "0.6.0") storage.limitsWrites = false;
  // This backup lacks the table, as the automatic first one may. The restore must not choose it.
  await swarm("volumes backup");
  await reader.follow("docs/first-site.md", "Look around");
  await addToCompose(
    reader,
    'jobs: { clock: { build: ., command: date +%s, triggers: { schedule: ["* * * * *"] } } }',
  );
  const hasStoredFile = !isBefore(version, "0.8.0");
  const hasOutrankedLine = version === "0.8.0";
  if (hasOutrankedLine) await outrankPassword(tutorial);
  await reader.paste(
    "pulumi config set --path volumeBackups.schedule '*:0/2' && pulumi up && digitalocean-swarm volumes backup",
  );
  assert.equal(await reader.run("digitalocean-swarm --version"), version);
  const [before, oldBackups, oldOutputs] = [await containers(), await backups(), await outputs()];

  const [install = ""] = blockOf("README.md", "digitalocean-swarm init").split("\n");
  const { file: tarball } = await pack(world.dir);
  await reader.paste(install.replace("SOURCE", tarball));
  await reader.follow(...UPGRADE);
  await reader.assertInstalled(tarball);
  const upgraded = Date.now();
  assert.equal(await reader.run("digitalocean-swarm --version"), MANIFEST.version);
  assert.equal(await reader.run("pulumi stack output stateFormat"), String(STATE_FORMAT));
  const newOutputs = await outputs();
  assert.deepEqual(
    oldOutputs.filter(name => !newOutputs.includes(name)),
    [],
  );
  if (hasOutrankedLine) await storePasswordOnce(tutorial);
  await onHost("systemctl start digitalocean-swarm-minute.service");
  await world.eventually(240, "two heartbeats", () => {
    assert.ok(pings.filter(({ time }) => time > upgraded).length >= 2);
    return Promise.resolve();
  });
  await world.eventually(240, "a run of the job, and a scheduled backup", async () => {
    assert.ok(Number(/\b\d{10}$/m.exec(await swarm("logs clock"))?.[0]) * 1000 > upgraded);
    assert.ok((await backups()).some(time => Date.parse(time) > upgraded));
  });
  assert.deepEqual([await containers(), pings.filter(({ isFailure }) => isFailure)], [before, []]);
  await swarm("status");
  await world.eventually(60, "the database between two backups", () =>
    swarm("exec db psql --username postgres --command 'DROP TABLE books'"),
  );
  await swarm(`volumes restore shop_data --yes --at ${oldBackups.at(-1)}`);
  await hasBooks(tutorial);
  if (!hasStoredFile) return;

  // A backup would pause the database in the middle of the recipe.
  await reader.run("pulumi config rm --path volumeBackups.schedule");
  await variables(tutorial);
  await databasePassword(tutorial);
}

/** Leaves the configuration as 0.8.0's `init` does when it replaces a sample password. */
async function outrankPassword({ reader }: Tutorial): Promise<void> {
  await reader.run(`echo ${FIRST_PASSWORD} | pulumi config set --secret --path stacks.shop.variables.POSTGRES_PASSWORD
    echo POSTGRES_PASSWORD=outranked | pulumi config set --secret --path 'stacks.shop.storedFiles["../db.env"]'`);
}

async function storePasswordOnce({ world, reader }: Tutorial): Promise<void> {
  assert.match(
    await reader.run("pulumi preview 2>&1"),
    /lines of POSTGRES_PASSWORD have no effect.*env edit/,
  );
  assert.match(
    await reader.paste("VISUAL=true digitalocean-swarm env edit"),
    /No value in effect has changed/,
  );
  assert.doesNotMatch(await reader.run("pulumi config get stacks"), /outranked|variables/);
  assert.doesNotMatch(await reader.paste("digitalocean-swarm deploy"), /no effect|POSTGRES_PASSWORD/);
  await world.eventually(60, "the password between two backups", async () =>
    assert.equal(await reader.run("digitalocean-swarm exec db printenv POSTGRES_PASSWORD"), FIRST_PASSWORD),
  );
}
