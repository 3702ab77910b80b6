import * as assert from "node:assert/strict";

import { newPassword, scenariosOfApps, sleeper } from "../app-stack";
import { must } from "../faults/fault";
import type { Scenario } from "../scenario";
import { managers, workers } from "./configs";

const withApp = scenariosOfApps("release", { managers: managers(1), workers: workers(1) });
const script = (text: string, more: object = {}) => sleeper({ command: ["sh", "-c", text], ...more });
const version = (V: number, more: object = {}) => sleeper({ environment: { V }, ...more });
const FOREVER = "exec sleep 100000";

/** Whose failure it is, and what comes of it. */
export const RELEASE_FAILURES: readonly Scenario[] = [
  withApp("a database and an app that exits without it get a new password together", async app => {
    const secrets = ["password"];
    const file = {
      services: {
        // The database needs 8 s before it listens.
        db: script("sleep 8; exec httpd -f -p 80 -h /run/secrets", {
          secrets,
          deploy: { endpoint_mode: "dnsrr" },
        }),
        app: script(`wget -qO- -T 2 db/password | cmp - /run/secrets/password && ${FOREVER}`, {
          secrets,
          deploy: { replicas: 2 },
        }),
      },
      secrets: { password: { environment: "PASSWORD" } },
    };
    await app.up(file);
    app.password = newPassword();
    await app.up(file);
    assert.match(await app.tasks("app", "CurrentState"), /^Running.*\nRunning.*$/);
    assert.equal((await app.names("secret")).length, 1);
    await app.destroy();
  }),
  withApp("a job that has failed is stopped, and the error says how often it has run", async app => {
    const file = (status: number) => ({
      services: { job: script(`exit ${status}`, { deploy: { mode: "replicated-job" } }), api: sleeper() },
    });
    await app.up(file(0));
    const log = await app.upFails(file(1));
    assert.deepEqual(await app.names("service"), ["shop_api"]);
    assert.match(log, /shop_job has run 5 times, and is removed/);
    await app.destroy();
  }),
  withApp(
    "a failure that is certain is not waited out, and after Ctrl-C the mended file takes over",
    async app => {
      const file = (more: object, others: object = {}) => ({
        services: { api: version(1, more), ...others },
      });
      const patient = { timeoutSeconds: 200 };
      await app.up(file({}), patient);
      const task = await app.tasks("api");
      assert.match(
        await app.upFails(file({ mem_reservation: "64g" }), patient),
        /services.api: it reserves more memory/,
      );
      assert.equal(await app.tasks("api"), task);
      const own = {
        ports: [{ target: 80, published: 80, mode: "host" }],
        deploy: { mode: "global", update_config: { order: "start-first" } },
      };
      await app.up(file({}, { proxy: version(1, own) }), patient);
      assert.match(
        await app.upFails(file({}, { proxy: version(2, own) }), patient),
        /shop_proxy finds no node: .*host-mode port already in use/,
      );

      const kill = new AbortController();
      const onOutput = (text: string) => text.includes("waits for shop_api") && kill.abort();
      await app.upFails(file({ healthcheck: { test: "false", interval: "10m" } }), patient, {
        kill: kill.signal,
        onOutput,
      });
      await app.driver.cancel();
      // The next file fails, too: the rollback is to the last version that was healthy.
      const log = await app.upFails(file({ command: "false" }), patient);
      assert.match(log, /takes over from an earlier deployment[^]*The stack was rolled back/);
      assert.match(await app.tasks("api", "CurrentState"), /^Running/);
      await app.destroy();
    },
  ),
  withApp("a service that was failing before takes no other one back", async (app, world) => {
    const file = (V: number) => ({
      services: {
        feed: script("while [ ! -e /outside/down ]; do sleep 1; done; exit 1", {
          volumes: ["/tmp:/outside:ro"],
        }),
        api: version(V),
      },
    });
    await app.up(file(1));
    for (const node of world.nodes) await must(world, node, "touch /tmp/down");
    await world.eventually(60, "the feed to fail", async () =>
      assert.match(await world.onControl("docker service ps shop_feed"), /Failed/),
    );
    assert.match((await app.up(file(2))).log, /warning: shop_feed is unchanged, and fails as it did before/);
    assert.match(await world.onControl("docker service inspect shop_api --format '{{json .Spec}}'"), /V=2/);
    await app.destroy();

    // A service that has never been healthy is no such bystander.
    for (const attempt of [1, 2])
      assert.match(await app.upFails(file(attempt), { rollback: false }), /shop_feed has exited 5 times/);
    await app.destroy();
  }),
  withApp("a proxy without `depends_on` may end until its upstream of a later stage is there", async app => {
    const dnsrr = { deploy: { endpoint_mode: "dnsrr" } };
    const services = {
      proxy: script(`wget -qO- -T 2 web/hostname && ${FOREVER}`, {
        deploy: { restart_policy: { delay: "1s" } },
      }),
      // This one is slow, as the migration of a large table is.
      migrate: script("sleep 20"),
      web: script("exec httpd -f -p 80 -h /etc", {
        ...dnsrr,
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      }),
    };
    await app.up({ services });
    await app.destroy();
  }),
];
