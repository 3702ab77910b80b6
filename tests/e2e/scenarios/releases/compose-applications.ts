/** Releases of applications that were written for Compose, on one droplet. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { run } from "../../clients/commands";
import { type DirectStack, onWorker, sideBySide } from "../../clients/direct-stack";
import { provideProxy, PROXY } from "../../clients/https";
import { buildGallery, Gallery } from "../../fixtures/gallery/gallery";
import { DOMAIN, upload } from "../../fixtures/ingress-app/app";
import { Outside } from "../../fixtures/outside";
import { awaiting, loadImage } from "../../fixtures/public-images/images";
import { assertStatus, limit, routed, serving } from "../../fixtures/small-apps";
import { shell, sleeper } from "../../fixtures/workloads";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";
import { lateVolume } from "../data/written-files/copies";
import { workerRecipe } from "../manual/worker-recipe";
import { assetWarnings, lostAssets } from "./cases/assets";
import * as images from "./cases/built-images";
import { brokenSiteDuringJob, lateBackendWithoutDependsOn } from "./cases/draining";
import * as causes from "./cases/failure-causes";
import * as tasks from "./cases/new-tasks";
import * as ready from "./cases/readiness";
import { rollbackOrder, rollbackOrderAfterUpgrade } from "./cases/rollback-order";
import { hangingReleases, layouts, pushLayoutImages } from "./cases/rollbacks";
import * as urls from "./cases/urls";
import { provideVirtualIps } from "./virtual-ips";

/** The long gate runs the cases of `ordinaryReleases` on the tutorial's cluster. */
export const COMPOSE_APPLICATIONS = ofItsOwnCluster(
  "release: ordinary applications release safely",
  async world => {
    await provideProxy(world, /manager/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: DOMAIN }));
    await Outside.with(world, async outside => {
      await world.up({
        managers: managers(1),
        workers: {},
        firewall: { sshFrom: ["198.18.0.0/15"] },
        cloudInit: awaiting(...PROXY) + outside.trust,
        ingress: { domain: DOMAIN, loadBalancer: false, letsEncrypt: outside.letsEncrypt },
      });
      await ordinaryReleases(world, outside);
      await pushLayoutImages(outside);
      await runAndRemove(world, layouts(outside));
      await comparedReleases(world, outside);
    });
    await world.destroy();
    await ask(world, "DELETE", `domains/${DOMAIN}`);
  },
);

/** Runs the cases on a cluster of one droplet, which uses the registry and the authority of `outside`. */
export async function ordinaryReleases(world: World, outside: Outside): Promise<void> {
  await provideVirtualIps(world);
  await world.selection.once("gallery", () => buildGallery(world, outside));
  const ingress = { address: world.output("ingressAddress"), ca: await outside.root() };
  const withGallery = (run: (gallery: Gallery) => Promise<void>) => (stack: DirectStack) =>
    run(new Gallery(stack, outside, { ...ingress, name: `${stack.name}.${DOMAIN}` }));
  const cases = {
    gallery: withGallery(brokenThenGood),
    late: withGallery(lateBackend),
    direct: withGallery(builtDatabase),
    "slow-init": slowInit,
    "quick-init": quickInit,
    "failed-init": failureDuringInit,
    signals: ignoredSignal,
    error: urls.serverError,
    silent: tasks.silentBackend,
    hanging: withGallery(({ stack, site }) => hangingReleases(stack, site)),
    ready: withGallery(({ stack, site }) => ready.oldTaskServes(stack, site)),
    "long-job": withGallery(({ stack, site }) => brokenSiteDuringJob(stack, site, "start-first")),
    "only-worker": withGallery(({ stack, site }) => brokenSiteDuringJob(stack, site, "stop-first")),
    undone: commandRollsBack,
    "new-volume": lateVolume,
  };
  await runAndRemove(world, cases);
}

/** Runs further cases on the same cluster, in which a release is compared with the one before it. */
export async function comparedReleases(world: World, outside: Outside): Promise<void> {
  await runAndRemove(world, {
    "slow-start": ready.slowServer,
    "no-shell": ready.imageWithoutShell,
    writers: ready.oneWriter,
    "open-port": ready.portBeforeApplication,
    pages: urls.brokenPages,
    filtered: urls.addressFilter,
    twins: causes.crashOfBoth,
    dying: causes.crashBeforeListening,
    unhealthy: causes.cleanExitAfterHealthCheck,
    memory: causes.lackOfMemory,
    recycling: causes.recyclingWorker,
    stopped: urls.stoppedBackend,
    code: urls.codeInVolume,
    cache: urls.cacheInVolume,
    downtime: urls.reportedDowntime,
    assets: lostAssets,
    "asset-warnings": assetWarnings,
    order: rollbackOrder,
    upgraded: rollbackOrderAfterUpgrade,
    allowed: urls.allowedError,
    login: urls.errorBehindLogin,
    checked: tasks.checkedBackend,
    address: tasks.wrongAddress,
    crash: tasks.lateCrash,
    waiting: tasks.slowDependency,
    busy: tasks.busyWorker,
    "late-api": lateBackendWithoutDependsOn,
    celery: workerRecipe,
    digest: stack => images.sameDigest(stack, outside),
    hidden: stack => images.hiddenFiles(stack, outside),
    pulled: stack => images.pulledImages(stack, outside),
    "pulled-global": stack => images.pulledImages(stack, outside, { mode: "global" }),
    foreign: stack => images.foreignProgram(stack, outside),
    "long-init": images.longInit,
  });
  await sideBySide(world, {
    later: async stack => tasks.laterFailures(stack, await outside.visitorEnvironment()),
  });
}

/** The cases that depend on what a container's node can see. They need a cluster with an ingress. */
export const RELEASES_ON_WORKER = onWorker({
  error: urls.serverError,
  silent: tasks.silentBackend,
  address: tasks.wrongAddress,
  crash: tasks.lateCrash,
  unhealthy: causes.cleanExitAfterHealthCheck,
  memory: causes.lackOfMemory,
  signals: ignoredSignal,
  undone: commandRollsBack,
  init: async stack => {
    await loadImage(stack.world, "postgres", "17", [stack.node]);
    await failureDuringInit(stack);
  },
});

async function runAndRemove(world: World, cases: Parameters<typeof sideBySide>[1]): Promise<void> {
  await sideBySide(world, cases);
  const stacks = Object.keys(cases);
  // `status` would report a partial rollback from the records.
  await world.onControl(`docker service ls --format '{{.Name}}' | grep -E '^(${stacks.join("|")})_' | xargs -r docker service rm
    for stack in ${stacks.join(" ")}; do
      docker config ls --quiet --filter label=digitalocean-swarm.release --filter label=com.docker.stack.namespace=$stack
    done | xargs -r docker config rm`);
}

const startSeconds = (stack: DirectStack) => limit(stack).seconds;

/** Returns a release whose backend runs, but never listens. */
const mistyped = (stack: DirectStack) => ({ databaseHost: "database", timeoutSeconds: startSeconds(stack) });

async function brokenThenGood(gallery: Gallery): Promise<void> {
  const { stack, site } = gallery;
  await stack.deploy(...gallery.release(1));
  await gallery.serves("1");
  assert.equal(await upload(site, 1), "200 1 upload");

  const failure = await stack.fails(...gallery.release(2, mistyped(stack)));
  assert.doesNotMatch(failure, /keeps its new version|nothing listens on the port/);
  assert.match(failure, /rolled back[^]*gallery_web[^]*\| The database is unavailable/);
  await gallery.serves("1 upload");
  await gallery.serves("x".repeat(1000), "/uploads/upload");

  const log = await stack.deploy(...gallery.release(2));
  await gallery.serves("2 upload");
  assert.doesNotMatch(log, /no named volume protects|did not get|cannot (read|write)/);
  for (const text of ["interrupt", "start-first", "healthcheck", "embedded database"])
    assert.match(log, new RegExp(`warning: .*${text}`));
}

async function lateBackend(gallery: Gallery): Promise<void> {
  await gallery.stack.deploy(...gallery.release(1));
  const log = await gallery.stack.deploy(...gallery.release(2, { migrationSeconds: 80 }));
  assert.match(log, /waits for late_web .*does not listen/);
  // The backend must already listen when the deployment ends.
  await gallery.stack.exec(
    "web",
    `python3 -c 'import socket; socket.create_connection(("127.0.0.1", 8000))'`,
  );
  await gallery.serves("2");
}

async function builtDatabase(gallery: Gallery): Promise<void> {
  const { stack } = gallery;
  await stack.deploy(...gallery.release(1, { isDirect: true }));
  const log = await stack.fails(...gallery.release(2, { isDirect: true, ...mistyped(stack) }));
  assert.match(log, /direct_db keeps its new version/);
  assert.equal(await stack.exec("db", "echo $VERSION"), "2");
  await gallery.serves("1");
}

async function commandRollsBack(stack: DirectStack): Promise<void> {
  for (const status of [200, 202])
    await stack.deploy({ services: { web: shell(serving(status), routed(stack)) } });
  assert.match(await run(stack.world, `rollback ${stack.name}`, 2), /add `--yes`/);
  await assertStatus(stack, "web", 202);

  assert.match(await run(stack.world, `rollback ${stack.name} --yes`), /is rolled back to release 1/);
  await assertStatus(stack, "web", 200);
}

/** Like Node.js, the program catches SIGTERM only to raise it again, which process 1 ignores. */
async function ignoredSignal(stack: DirectStack): Promise<void> {
  const release = (version: number) => {
    const service = (more: object) =>
      shell(`trap 'trap - TERM; kill $$' TERM; while sleep 1; do :; done`, {
        stop_signal: undefined,
        environment: { VERSION: version },
        ...more,
      });
    const services = {
      ignoring: service({}),
      advised: service({ init: true }),
      fixed: service({ init: version > 1 }),
      killed: service({ stop_signal: "SIGKILL" }),
    };
    return stack.deploy({ services });
  };
  await release(1);
  const log = await release(2);
  assert.deepEqual(log.match(/(?<=an old task of )\S+/g), [`${stack.name}_ignoring`]);
  assert.match(
    log,
    /warning: .* killed 10 s after SIGTERM.* If the program has no handler .* give the service `init: true`/,
  );
}

/** Saves a stack whose database passes its health check while its init script still runs. */
function seeded(stack: DirectStack, scriptSeconds: number, intervalSeconds: number): string {
  const services = {
    db: {
      image: "postgres:17",
      environment: { POSTGRES_PASSWORD: "a-long-password" },
      volumes: ["rows:/var/lib/postgresql/data", "./seed.sql:/docker-entrypoint-initdb.d/seed.sql:ro"],
      healthcheck: { test: "pg_isready -U postgres", interval: `${intervalSeconds}s`, retries: 30 },
      // Without IPVS, only the manager has virtual IPs.
      deploy: stack.tiedTo ? { endpoint_mode: "dnsrr" } : {},
    },
    migrate: {
      image: "postgres:17",
      command: ["psql", "postgres://postgres:a-long-password@db", "-c", "SELECT 1"],
      depends_on: { db: { condition: "service_healthy" } },
    },
    web: sleeper({ depends_on: { migrate: { condition: "service_completed_successfully" } } }),
  };
  const seed = `CREATE TABLE first_table (); SELECT pg_sleep(${scriptSeconds}); CREATE TABLE last_table ();`;
  return stack.save({ services, volumes: { rows: null } }, { "seed.sql": seed });
}

async function hasBothTables(stack: DirectStack): Promise<void> {
  await stack.exec("db", "psql -h 127.0.0.1 -U postgres -c 'SELECT FROM first_table, last_table'");
}

async function quickInit(stack: DirectStack): Promise<void> {
  await stack.deploy(seeded(stack, 10, 10 + startSeconds(stack)));
  await hasBothTables(stack);
}

async function slowInit(stack: DirectStack): Promise<void> {
  const file = seeded(stack, 25, 10);
  const { code } = await stack.attempt(file);
  if (code !== 0) await stack.deploy(file);
  await hasBothTables(stack);
}

async function failureDuringInit(stack: DirectStack): Promise<void> {
  const seconds = startSeconds(stack);
  const file = seeded(stack, seconds + 15, 10);
  assert.match(await stack.fails(file, { seconds }), /_db is new, and keeps running/);
  await stack.deploy(file);
  await hasBothTables(stack);
}
