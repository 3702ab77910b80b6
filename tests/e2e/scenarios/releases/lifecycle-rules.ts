import * as assert from "node:assert/strict";

import { advised, type DirectStack, onThreeNodes, sideBySide } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import {
  addOrder,
  deriveImage,
  FOREVER,
  healthcheck,
  mounting,
  onNode,
  orders,
  postgres,
  providePostgres,
  script,
  sleeper,
  sql,
} from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";

/** The node that has the images of these scenarios. */
const NODE = "worker-0";
const POSTGRES_DATA = ["data:/var/lib/postgresql/data"];
const COMPLETED = { condition: "service_completed_successfully" };
const HEALTHY = { condition: "service_healthy" };
/** The shortest timeout within which containers start on a busy machine. */
const SHORT_TIMEOUT = { seconds: 60 };
/** A service without tasks, by which a test sees that a deployment has made its plan and begun. */
const MARKER = { marker: sleeper({ deploy: { replicas: 0 } }) };

const markerCreated = ({ world, name }: DirectStack) =>
  world.eventually(300, "the deployment to begin", () =>
    world.onControl(`docker service inspect ${name}_marker`),
  );
const withData = (services: object, more: object = {}) => ({ services, volumes: { data: null }, ...more });
const logEvent = (event: string) => `echo ${event} >>/data/events`;
const untilReleased = "until [ -e /data/release ]; do sleep 1; done";
const events = async (stack: DirectStack, service: string) =>
  (await stack.exec(service, "cat /data/events")).split("\n");

export const LIFECYCLE_RULES: readonly Scenario[] = [
  onThreeNodes(
    "lifecycle rules: a database with `restart: on-failure` outlives a restart of its engine",
    async world => {
      const node = world.node(NODE);
      await providePostgres(world, node, { "postgres:17": ["ENV PG_MAJOR=17", "STOPSIGNAL SIGINT"] });
      const file = (more: object) =>
        withData({ db: postgres("postgres:17", NODE, { volumes: POSTGRES_DATA, ...more }) });
      const usual = file({ restart: "on-failure" });
      const explicit = file(onNode(NODE, { restart_policy: { condition: "on-failure" } }));
      await sideBySide(
        world,
        {
          "on-failure": async stack => {
            await stack.deploy(usual);
            await addOrder(stack);
          },
          "explicit-policy": async stack => {
            await stack.deploy(explicit);
            await addOrder(stack);
          },
        },
        { continues: true },
      );
      await must(world, node, "systemctl restart docker");
      await sideBySide(world, {
        "on-failure": stack =>
          world.eventually(180, "the database to be back", async () =>
            assert.equal(await orders(stack), "book"),
          ),
        "explicit-policy": async stack => {
          await world.eventually(120, "the swarm to learn that the task has exited", async () =>
            assert.match(
              await world.onControl(`docker service ps ${stack.name}_db`),
              /Shutdown +(Complete|Failed)/,
            ),
          );
          assert.match(
            await stack.deploy(explicit),
            /warning: services.db is a server, and with its `deploy.restart_policy`/,
          );
          assert.equal(await orders(stack), "book");
        },
      });
    },
  ),
  onThreeNodes(
    "lifecycle rules: a server must run, and a one-off runs once for each version",
    async world => {
      await sideBySide(world, {
        "server-exits": stack => rollsBackServer(stack, 8082, "exit 0"),
        "server-unhealthy": stack => rollsBackServer(stack, 8083, "trap 'exit 0' TERM; sleep 100000 & wait"),
        "scaled-from-zero": runsStepsWhenScaledUp,
        "plain-script": stack => runsOnce(stack, {}),
        "seed-with-check": stack => runsOnce(stack, { healthcheck: healthcheck("test -e /tmp/ready") }),
        "seed-on-failure": stack =>
          runsOnce(stack, { healthcheck: healthcheck("test -e /tmp/ready"), restart: "on-failure" }),
        "starting-database": waitsForStartingDatabase,
      });
    },
  ),
  onThreeNodes("lifecycle rules: neither a health check nor the timeout cuts work short", async world => {
    await sideBySide(world, {
      "slow-to-stop": neverWritesTwice,
      "step-succeeds": stack => adoptsMigration(stack, "pre_start", 0, "before"),
      "step-fails": stack => adoptsMigration(stack, "pre_start", 3, "during"),
      "awaited-succeeds": stack => adoptsMigration(stack, "depends_on", 0, "during"),
      "awaited-fails": stack => adoptsMigration(stack, "depends_on", 3, "before"),
      "image-check": outlivesImageHealthCheck,
    });
  }),
  onThreeNodes("lifecycle rules: a rollback does not downgrade a database", async world => {
    const node = world.node(NODE);
    await providePostgres(world, node, {
      "postgres:15": ["ENV PG_MAJOR=15", "STOPSIGNAL SIGINT"],
      "postgres:17": ["ENV PG_MAJOR=17", "STOPSIGNAL SIGINT"],
      "postgres:broken": ['ENTRYPOINT ["false"]'],
    });
    await deriveImage(world, node, "lab/workload:1", "app:2", ["ENV VERSION=2"]);
    await sideBySide(world, {
      "web-fails": async stack => {
        const log = await failedRelease(stack, { image: "postgres:17" }, { command: "false" });
        assert.match(log, /Only part of the stack was rolled back[^]*web-fails_db keeps its new version/);
        assert.equal(await majorVersion(stack), "17");
        assert.equal(await orders(stack), "book");
      },
      "db-fails": async stack => {
        assert.match(await failedRelease(stack, { image: "postgres:broken" }), /The stack was rolled back/);
        assert.equal(await majorVersion(stack), "15");
        assert.equal(await orders(stack), "book");
      },
      "both-fail": async stack => {
        // PostgreSQL reads its options after the image has upgraded the files.
        const log = await failedRelease(stack, { image: "postgres:17", command: "postgres -c typo=1" });
        assert.match(
          log,
          /database files are incompatible with server[^]*both-fail_db has its new version again/,
        );
        const image = "--format '{{.Spec.TaskTemplate.ContainerSpec.Image}}'";
        assert.equal(await world.onControl(`docker service inspect ${image} both-fail_db`), "postgres:17");
        await stack.deploy(release({ image: "postgres:17" }));
        assert.equal(await orders(stack), "book");
      },
      // Nothing shows whether this pulled image is a database.
      uploads: async stack => {
        const app = (more: object) => mounting("data:/data", { ...onNode(NODE), ...more });
        await stack.deploy(withData({ app: app({}) }));
        await stack.exec("app", logEvent("upload"));
        const worker = sleeper({ command: "false" });
        assert.match(
          await stack.fails(withData({ app: app({ image: "app:2" }), worker })),
          /Only part of the stack was rolled back[^]*_app keeps its new version/,
        );
        assert.equal(await stack.exec("app", "echo ${VERSION:-1} $(cat /data/events)"), "2 upload");
      },
    });
  }),
];

/** @param broken - A script that exits with 0, by itself or when it is stopped, and never passes the health check. */
async function rollsBackServer(stack: DirectStack, port: number, broken: string): Promise<void> {
  const file = (text: string, check: object) =>
    withData({
      web: script(text, {
        restart: "on-failure",
        stop_signal: "SIGTERM",
        init: true,
        ports: [`${port}:80`],
        healthcheck: check,
      }),
    });
  const bad = file(broken, { test: "test -e /tmp/ready", interval: "2s", retries: 2 });
  await stack.deploy(file(`touch /tmp/ready; ${FOREVER}`, healthcheck("test -e /tmp/ready")));
  assert.match(await stack.fails(bad), /The stack was rolled back[^]*_web (failed in its update|has exited)/);
  assert.equal(await stack.exec("web", "ls /tmp"), "ready");
}

async function runsStepsWhenScaledUp(stack: DirectStack): Promise<void> {
  const file = (VERSION: number, replicas: number) =>
    withData({
      web: script(`${logEvent("web-$VERSION")}; ${FOREVER}`, {
        environment: { VERSION },
        deploy: { replicas },
        pre_start: [{ command: ["sh", "-c", logEvent("migrate-$$VERSION")] }],
      }),
    });
  for (const [version, replicas] of [
    [1, 1],
    [2, 0],
    [2, 1],
    [2, 0],
    [2, 1],
  ] as const)
    await stack.deploy(file(version, replicas));
  assert.deepEqual(await events(stack, "web"), ["migrate-1", "web-1", "migrate-2", "web-2", "web-2"]);
}

async function runsOnce(stack: DirectStack, more: object): Promise<void> {
  const file = (seed: number, VERSION: number) =>
    withData({
      seed: script(logEvent(`seed-${seed}`), more),
      app: mounting("data:/data", { environment: { VERSION } }),
    });
  await stack.deploy(file(1, 1));
  await stack.deploy(file(1, 2));
  assert.deepEqual(await events(stack, "app"), ["seed-1"]);
  await stack.deploy(file(2, 2));
  assert.deepEqual(await events(stack, "app"), ["seed-1", "seed-2"]);
}

async function waitsForStartingDatabase(stack: DirectStack): Promise<void> {
  const file = (version: number, more: object = {}) =>
    withData({
      db: script(`while [ -e /data/recovering ]; do sleep 1; done; touch /tmp/ready; ${FOREVER}`, {
        healthcheck: healthcheck("test -e /tmp/ready"),
      }),
      migrate: script(`${logEvent(`migrate-${version}`)}; test ! -e /data/recovering`, {
        depends_on: { db: HEALTHY },
      }),
      web: sleeper({ depends_on: { migrate: COMPLETED } }),
      ...more,
    });
  await stack.deploy(file(1));
  await stack.exec("db", "touch /data/recovering");
  const { hostname, id } = await stack.container("db");
  assert.equal((await stack.world.lab.exec(hostname, ["docker", "kill", id])).code, 0);
  await stack.world.eventually(120, "the database to start again", async () =>
    assert.notEqual((await stack.container("db")).id, id),
  );
  await Promise.all([
    stack.deploy(file(2, MARKER)),
    markerCreated(stack).then(() => stack.exec("db", `${logEvent("recovered")}; rm /data/recovering`)),
  ]);
  assert.deepEqual(await events(stack, "db"), ["migrate-1", "recovered", "migrate-2"]);
}

/** The old task ignores SIGTERM for longer than both the timeout and the minute for which the swarm waits. */
async function neverWritesTwice(stack: DirectStack): Promise<void> {
  const slow = { stop_signal: "SIGTERM", stop_grace_period: "80s" };
  await stack.deploy(
    withData({ db: writer(1, slow), web: writer(1, { ...slow, volumes: [], tmpfs: ["/data"] }) }),
  );
  await stack.deploy(withData({ db: writer(2), web: sleeper() }), SHORT_TIMEOUT);
  assert.equal(await stack.exec("db", "uniq /data/events"), "1\n2");
}

const writer = (version: number, more: object = {}) =>
  script(`while :; do ${logEvent(String(version))}; sleep 1; done`, more);

/** A migration outlasts the timeout, and exits with `status` before or during the next deployment. */
async function adoptsMigration(
  stack: DirectStack,
  kind: "pre_start" | "depends_on",
  status: number,
  exits: "before" | "during",
): Promise<void> {
  const file = (VERSION: number, more: object = {}) => {
    const end = `${logEvent("ends-$(cat /run/secrets/password)")}; exit ${status}`;
    const migrate = script(VERSION === 1 ? "true" : `${logEvent("begins")}; ${untilReleased}; ${end}`);
    const common = { environment: { VERSION }, secrets: ["password"], depends_on: { db: HEALTHY } };
    const web = mounting("data:/data", common);
    const services =
      kind === "pre_start"
        ? { web: { ...web, pre_start: [{ command: migrate.command }] } }
        : { migrate: { ...migrate, ...common }, web: { ...web, depends_on: { migrate: COMPLETED } } };
    const db = mounting("data:/data", { environment: { VERSION }, healthcheck: healthcheck("true") });
    return withData(
      { db, ...services, ...more },
      { secrets: { password: { content: `password-${VERSION}` } } },
    );
  };
  const migration = kind === "pre_start" ? "web-pre-start-1" : "migrate";
  await stack.deploy(file(1));
  const log = await stack.fails(file(2), SHORT_TIMEOUT);
  assert.match(log, /has not finished after 60 s[^]*is still running, and is left alone/);
  assert.equal(advised(log, /run 'docker service rm (\S+)' on a manager/), `${stack.name}_${migration}`);
  await stack.container(migration);
  assert.equal(await stack.exec("db", "echo $VERSION"), "2");
  assert.equal(await stack.exec("web", "echo $VERSION"), "1");
  const db = await stack.container("db");

  const letExit = () => stack.exec("db", "touch /data/release");
  if (exits === "before") {
    await letExit();
    await stack.world.eventually(120, "the migration to exit", async () =>
      assert.deepEqual(await stack.containers(migration), []),
    );
  }
  const next = file(2, MARKER);
  const [outcome] = await Promise.all([
    status === 0 ? stack.deploy(next) : stack.fails(next),
    exits === "during" && markerCreated(stack).then(letExit),
  ]);
  assert.match(outcome, status === 0 ? /plan: wait for / : /has failed: task: non-zero exit \(3\)/);
  assert.deepEqual(await events(stack, "db"), ["begins", "ends-password-2"]);
  assert.equal(await stack.exec("web", "echo $VERSION"), status === 0 ? "2" : "1");
  assert.deepEqual(await stack.container("db"), db);
}

/** A plain container of the same image, started after the migration, shows when the check would have killed it. */
async function outlivesImageHealthCheck(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const node = world.node(NODE);
  const check = "HEALTHCHECK --interval=2s --retries=3 CMD false";
  await deriveImage(world, node, "lab/workload:1", "checked:1", [check]);
  const migrate = script(`${logEvent("begins")}; ${untilReleased}; ${logEvent("ends")}`, {
    image: "checked:1",
    ...onNode(NODE),
  });
  const releaseWhenUnhealthy = async () => {
    await stack.container("migrate");
    await must(world, node, "docker run --detach --name witness checked:1");
    await world.eventually(120, "the image's health check to fail", async () =>
      assert.equal(
        await must(world, node, "docker inspect --format '{{.State.Health.Status}}' witness"),
        "unhealthy",
      ),
    );
    await must(
      world,
      node,
      `docker rm --force witness && touch /var/lib/docker/volumes/${stack.name}_data/_data/release`,
    );
  };
  const web = mounting("data:/data", { depends_on: { migrate: COMPLETED } });
  await Promise.all([stack.deploy(withData({ migrate, web })), releaseWhenUnhealthy()]);
  assert.deepEqual(await events(stack, "web"), ["begins", "ends"]);
}

function release(db: object, web: object = {}): object {
  return withData({
    db: postgres("postgres:15", NODE, { volumes: POSTGRES_DATA, ...db }),
    web: sleeper({ depends_on: { db: HEALTHY }, ...web }),
  });
}

/** Deploys PostgreSQL 15 with an order, and then a release that must fail. Returns the log of that one. */
async function failedRelease(stack: DirectStack, db: object, web: object = {}): Promise<string> {
  await stack.deploy(release({}));
  await addOrder(stack);
  const log = await stack.fails(release(db, web));
  assert.equal(await stack.exec("web", "tr '\\0' ' ' </proc/1/cmdline"), "sleep 100000");
  return log;
}

const majorVersion = async (stack: DirectStack) => (await sql(stack, "SHOW server_version")).slice(0, 2);
