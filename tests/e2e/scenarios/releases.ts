import * as assert from "node:assert/strict";

import { AppStack, newPassword, scenariosOfApps, sleeper } from "../app-stack";
import { containerOf, containersOf, inContainer } from "../data";
import { awaiting, provide } from "../images/images";
import { say } from "../make-world";
import { onRegistry, privateRegistry } from "../registry";
import { lastOfItsCluster, type Scenario } from "../scenario";
import { GET, shop } from "../shop";
import type { World } from "../world";
import { managers, workers } from "./configs";

const withApp = scenariosOfApps("release", { managers: managers(1), workers: workers(1) });

/** Returns a service that adds a line to a file of its node, and then runs `rest`. */
const noting = (line: string, rest: string, more: object = {}) =>
  sleeper({ command: ["sh", "-c", `echo ${line} >>/log/events; ${rest}`], volumes: ["log:/log"], ...more });
const events = async (world: World, service: string) =>
  (await inContainer(world, service, "cat /log/events; : >/log/events")).split("\n");
const FOREVER = "exec sleep 100000";

/** A stack goes out in the order that its file names. */
export const RELEASES: readonly Scenario[] = [
  withApp("a migration that ends at once is deployed twice, and runs once each time", async (app, world) => {
    const file = (version: number) => ({
      services: {
        migrate: noting(`migrate-${version}`, "true", { restart: "on-failure" }),
        api: noting("api", FOREVER),
      },
      volumes: { log: { name: "r1" } },
    });
    await app.up(file(1));
    await app.up(file(2));
    assert.deepEqual((await events(world, "shop_api")).sort(), ["api", "migrate-1", "migrate-2"]);
    await app.destroy();
  }),
  withApp("a service starts when the migration that it waits for has ended", async (app, world) => {
    const file = (version: number) => ({
      services: {
        // This one is slow, as the migration of a large table is.
        migrate: noting(`begins-${version}`, `sleep 12; echo ends-${version} >>/log/events`),
        api: noting(`api-${version}`, FOREVER, {
          depends_on: { migrate: { condition: "service_completed_successfully" } },
        }),
      },
      volumes: { log: { name: "r2" } },
    });
    for (const version of [1, 2]) {
      await app.up(file(version));
      assert.deepEqual(
        await events(world, "shop_api"),
        ["begins", "ends", "api"].map(what => `${what}-${version}`),
      );
    }
    await app.destroy();
  }),
  withApp("the steps of `pre_start` run once before a service that changes", async (app, world) => {
    const step = (name: string, rest = "true") => ({
      command: ["sh", "-c", `echo ${name}-$$V-$$(cat /run/secrets/password | wc -c) >>/log/events; ${rest}`],
    });
    const file = (V: number, second = "true", others = {}) => ({
      services: {
        api: noting("api-$$V", FOREVER, {
          environment: { V },
          secrets: ["password"],
          pre_start: [step("one"), step("two", second)],
        }),
        ...others,
      },
      volumes: { log: { name: "steps" } },
      secrets: { password: { environment: "PASSWORD" } },
    });
    await app.up(file(1));
    assert.deepEqual(await events(world, "shop_api"), ["one-1-24", "two-1-24", "api-1"]);
    await app.up(file(1, "true", { other: sleeper() }));
    const log = await app.upFails(file(2, "echo no table; exit 4"));
    assert.match(log, /shop_api-pre-start-2 has failed: task: non-zero exit \(4\)\s+\| no table/);
    assert.deepEqual(await events(world, "shop_api"), ["one-2-24", "two-2-24"]);
    assert.deepEqual(await app.names("service"), ["shop_api", "shop_other"]);
    await app.up(file(3));
    assert.deepEqual(await events(world, "shop_api"), ["one-3-24", "two-3-24", "api-3"]);
    assert.deepEqual(await app.names("service"), ["shop_api"]);
    await app.destroy();
  }),
  withApp(
    "braces stay text, a scale that was set by hand stays, and `up` waits for `monitor` and for tasks to stop",
    async (app, world) => {
      const environment = { TEXT: "{{ .Title }} a{{b {{{", SLOT: "{{.Task.Slot}} {{x}}" };
      const slow = { stop_signal: "SIGTERM", stop_grace_period: "6s" };
      const file = (more: object = {}) => ({ services: { api: sleeper({ environment, ...slow, ...more }) } });
      await app.up(file());
      assert.equal(await inContainer(world, "shop_api", 'echo "$TEXT|$SLOT"'), `${environment.TEXT}|1 {{x}}`);
      await world.onControl("docker service scale --detach shop_api=2");
      const replicas = async (...args: Parameters<AppStack["up"]>) =>
        ((await app.up(...args)).outputs.services as { replicas: number }[])[0]?.replicas;
      assert.equal(await replicas(file({ labels: { a: "b" } })), 2);
      assert.equal(await replicas(file({ labels: { a: "b" }, scale: 0 })), 0);
      assert.deepEqual(await containersOf(world, "shop_api"), []);
      assert.equal(await replicas(file()), 1);
      await app.up({ services: { other: sleeper() } });
      assert.deepEqual(await containersOf(world, "shop_api"), []);
      const late = sleeper({
        command: "sh -c 'sleep 8; exit 3'",
        restart: "no",
        deploy: { update_config: { monitor: "30s" } },
      });
      assert.match(
        await app.upFails({ services: { late } }),
        /shop_late has failed, and is not started again/,
      );
      await app.destroy();
    },
  ),
  lastOfItsCluster({
    name: "release: a new registry password restarts nothing, and `redeploy` changes nothing while the registry is down",
    async run(world) {
      await world.destroy();
      const server = await privateRegistry(world);
      await world.up({
        managers: managers(1),
        workers: workers(1),
        daemon: { insecureRegistries: [server] },
      });
      const app = new AppStack(world);
      const image = `${server}/web:1`;
      const file = (more: object = {}) => ({
        services: {
          web: sleeper({ image, ...more }),
          once: sleeper({ image, command: "true", restart: "no" }),
        },
      });
      const login = (username: string, more: object = {}) => ({
        registries: [{ server, username, password: username === "me" ? "lab" : "other" }],
        ...more,
      });
      const tasks = () => world.onControl("docker service ps --quiet shop_web shop_once | sort");
      await app.up(file(), login("me"));
      assert.match(await app.tasks("web", "Image"), /web:1$/);
      const before = await tasks();
      await app.up(file(), login("you"));
      await app.up(file(), login("you", { redeploy: "1" }));
      assert.equal(await tasks(), before);

      await onRegistry(world, "docker stop registry");
      assert.match(
        await app.upFails(file(), login("you", { redeploy: "2" })),
        /nothing was changed:\s+- services.web.image: its registry has not given/,
      );
      assert.equal(await tasks(), before);
      await onRegistry(world, "docker start registry");
      await world.eventually(30, "a push", () =>
        onRegistry(
          world,
          "docker tag localhost:5000/web:2 localhost:5000/web:1 && docker push localhost:5000/web:1",
        ),
      );
      await app.up(file({ pull_policy: "always" }), login("me", { redeploy: "1" }));
      const { hostname, id } = await containerOf(world, "shop_web");
      assert.equal(
        (await world.lab.exec(hostname, ["docker", "inspect", "--format", "{{.Config.Labels.version}}", id]))
          .stdout,
        "2\n",
      );
      await app.destroy();
      await world.lab.deleteDroplet("registry");
    },
  }),
  lastOfItsCluster({
    name: "release: five versions of an application with PostgreSQL and migrations",
    async run(world) {
      await world.destroy();
      await provide(world, "postgres", "17");
      await provide(world, "shop", "1");
      await world.up({
        managers: managers(1),
        workers: workers(2),
        cloudInit: awaiting("postgres:17", "shop:1"),
      });
      const app = new AppStack(world);
      app.password = newPassword();
      const sql = (text: string) => inContainer(world, "shop_postgres", `psql -U postgres -Atq -c "${text}"`);
      const expect = async (title: string, log: string, happened: string[], page: string) => {
        const lines = (
          await sql("WITH gone AS (DELETE FROM events RETURNING *) SELECT what FROM gone ORDER BY id")
        ).split("\n");
        const printed = log
          .slice(log.indexOf("Diagnostics:"))
          .split("\n")
          .filter(line => /shop_|^ +(\||The |Nothing)/.test(line));
        const progress = log.match(/(?<=creating.* )stack shop: (deploys|rolls).*/g) ?? [];
        say(
          `     ${title}: ${lines.join("; ")}\n${[...progress, ...printed.slice(0, 20)].map(line => `       ${line.trim()}`).join("\n")}`,
        );
        assert.deepEqual(lines, happened);
        assert.equal(await inContainer(world, "shop_web", GET), page);
      };
      await expect(
        "plain",
        (await app.up(shop("1", 1))).log,
        ["migrate to 1", "web 1 starts on schema 1"],
        "1 ('Swarm',)",
      );
      await expect(
        "a migration",
        (await app.up(shop("2", 2))).log,
        ["migrate to 2", "web 2 starts on schema 2"],
        "2 ('Swarm', 5)",
      );

      const badMigration = await app.upFails(shop("3", 3, "migrate"));
      assert.match(
        badMigration,
        /shop_migrate has failed: .*[^]*relation "boks" does not exist[^]*shop_migrate has run once, and is removed/,
      );
      await expect("a migration that fails", badMigration, ["migrate to 3"], "2 ('Swarm', 5)");

      const badWeb = await app.upFails(shop("4", 3, "web"));
      assert.match(
        badWeb,
        /shop_web failed in its update[^]*a template is missing\s+shop_migrate has run once, and is not run again.*\s+The stack was rolled back/,
      );
      await expect(
        "a web service that fails",
        badWeb,
        ["migrate to 3", "web 4 starts on schema 3"],
        "2 ('Swarm', 5, 9)",
      );

      app.password = newPassword();
      await sql(`ALTER USER postgres PASSWORD '${app.password}'`);
      await expect(
        "another password",
        (await app.up(shop("5", 3))).log,
        ["migrate to 3", "web 5 starts on schema 3"],
        "5 ('Swarm', 5, 9)",
      );
      await app.destroy();
    },
  }),
];
