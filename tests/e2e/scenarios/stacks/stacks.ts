import * as assert from "node:assert/strict";

import { execa } from "execa";

import { swarm } from "../../clients/commands";
import { poll } from "../../clients/poller";
import { members } from "../../clients/swarm";
import { AppStack, newPassword, scenariosOfApps } from "../../fixtures/app-stack";
import { provideBusybox } from "../../fixtures/public-images/images";
import { sleeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const CLUSTER = { managers: managers(3), workers: workers(1) };
const QUICKLY = { restart_policy: { delay: "1s" } };
const crashing = (more: object = {}) =>
  sleeper({
    command: ["sh", "-c", "echo no database; cat /run/secrets/* 2>&-; exit 3"],
    deploy: QUICKLY,
    ...more,
  });

/** Returns a compose file whose web service serves its config and its secret. It has keys that `docker stack deploy` refuses. */
const shop = (page: string, web: object = {}, others: object = { db: sleeper() }) => ({
  name: "ignored",
  services: {
    web: sleeper({
      image: "${IMAGE}",
      command: "httpd -f -p 80 -h /run",
      ports: [{ target: 80, published: "80", mode: "host" }],
      mem_limit: "64m",
      environment: ["PRICE=5$$ 🛒"],
      configs: [{ source: "page", target: "/run/index.html" }],
      secrets: ["password"],
      deploy: { placement: { constraints: ["node.labels.tier == web"] } },
      ...web,
    }),
    ...others,
  },
  configs: { page: { content: page } },
  secrets: { password: { environment: "PASSWORD" } },
});
const page = async (world: World, path = "") =>
  (await fetch(`http://${world.node("worker-0").publicAddress}/${path}`)).text();

const withApp = scenariosOfApps("services", CLUSTER);

/** Scenarios of `SwarmStack`, from a compose file to a served page. */
export const STACKS: readonly Scenario[] = [
  withApp(
    "it serves when `up` ends; an image, a config and a secret change, a service goes, and no secret shows",
    async (app, world) => {
      provideBusybox(world);
      const processes = new Set<string>();
      const watched = poll(
        200,
        async () => void processes.add((await execa("ps", ["-eww", "-o", "args"])).stdout),
      );
      world.pollers.push(watched);
      const login = { server: "registry.example.com", username: "ci", password: newPassword() };
      const args = { registries: [login] };
      const { outputs, secretOutputs } = await app.up(shop("first"), args);
      assert.deepEqual([await page(world), await page(world, "secrets/password")], ["first", app.password]);
      assert.deepEqual(outputs.services, [
        { name: "shop_db", image: "lab/workload:1", replicas: 1, ports: [], urls: [] },
        { name: "shop_web", image: "lab/workload:1", replicas: 1, ports: ["80/tcp"], urls: [] },
      ]);
      assert.deepEqual(secretOutputs, []);
      assert.match(
        await world.onControl("docker service inspect shop_web"),
        /"PRICE=5\$ 🛒"[^]*"MemoryBytes": 67108864/,
      );
      const { changes } = await app.up(shop("first"), args);
      assert.equal(changes.create + changes.update + changes.replace + changes.delete, 0);
      assert.match((await swarm(world, ["status"])).stdout, /^shop_web +shop +1\/1 /m);
      assert.match((await swarm(world, ["topology"])).stdout, /shop_web<br\/>stack shop/);

      const db = await app.tasks("db");
      const web = { image: "busybox:1.37" };
      await app.up(shop("first", web), args);
      assert.equal(await app.tasks("web", "Image"), "busybox:1.37");
      assert.equal(await app.tasks("db"), db, "a service restarted that had not changed");

      const secrets = [login.password, app.password, (app.password = newPassword())];
      await app.up(shop("second", web, {}), args);
      assert.deepEqual([await page(world), await page(world, "secrets/password")], ["second", app.password]);
      for (const kind of ["service", "secret"]) assert.equal((await app.names(kind)).length, 1, kind);
      assert.equal((await app.ownConfigs()).length, 2, "the earlier page stays for `rollback`");

      assert.deepEqual(await watched.stop(), []);
      const needles = [...secrets, ...[...secrets, `ci:${login.password}`].map(one => btoa(one))];
      const seen = [app.log, await app.driver.storedState(), ...processes].join();
      assert.deepEqual(
        needles.filter(one => seen.includes(one)),
        [],
      );
      // A task has its secrets in a file system in memory, which -xdev leaves out.
      const files = "find /root /home /etc /tmp /run /dev/shm /var /var/lib/docker -xdev -type f -print0";
      for (const node of world.nodes) {
        const { stdout } = await world.inside(
          node,
          `${files} | xargs -0 grep -lsF -e ${needles.join(" -e ")}`,
        );
        assert.equal(stdout, "", node.name);
      }
      await app.destroy();
    },
  ),
  withApp("if one service fails, all go back, and `up` fails with its last words", async (app, world) => {
    // `destroy` also removes a first deployment that has failed.
    await app.upFails(shop("first", {}, { db: crashing() }), { rollback: false });
    assert.equal((await app.names("secret")).length, 1);
    await app.destroy();

    await app.up(shop("first", {}, { db: sleeper(), old: sleeper({ ports: ["8080:80"] }) }));
    const renamed = sleeper({ ports: ["8080:80"] });
    const log = await app.upFails(shop("second", {}, { db: crashing({ secrets: ["password"] }), renamed }));
    assert.match(
      log,
      /The stack was rolled back[^]*shop_db (failed in its update|has exited \d times): task: non-zero exit \(3\)\s+\| no database\s+\| \[secret\]/,
    );
    assert.ok(!log.includes(app.password));
    assert.equal(await page(world), "first");
    assert.deepEqual(await app.names("service"), ["shop_db", "shop_old", "shop_web"]);
    assert.match(await world.onControl("docker service ls --filter name=shop_old"), /1\/1.*8080/);
    assert.equal((await app.ownConfigs()).length, 1);

    const good = shop("first", {}, { db: sleeper(), renamed });
    await app.up(good);
    await app.upFails(shop("first", {}, { db: crashing() }), { rollback: false });
    // The program is the same as in the last successful `up`, but the swarm has changed since.
    await app.up(good);
    assert.match(await app.tasks("db", "CurrentState"), /^Running/);
    await app.destroy();
  }),
  withApp(
    "jobs have ended when `up` does, a preview shows what changes, and volumes stay unless asked for",
    async (app, world) => {
      provideBusybox(world);
      const file = (word: string) => {
        const writes = (to: string, deploy: object) =>
          sleeper({
            command: ["sh", "-c", `echo ${word} >/data/${to}`],
            volumes: ["data:/data"],
            deploy: { ...deploy, placement: { constraints: ["node.role==worker"] } },
          });
        const services = {
          job: writes("job", { mode: "replicated-job" }),
          everywhere: writes("everywhere", { mode: "global-job" }),
          once: writes("once", {}),
          main: sleeper({
            depends_on: { once: { condition: "service_completed_successfully" } },
            deploy: { mode: "global" },
          }),
          none: sleeper({ scale: 0 }),
        };
        return { services, volumes: { data: null } };
      };
      const data = async () =>
        (await world.inside(world.node("worker-0"), "cat /var/lib/docker/volumes/shop_data/_data/*")).stdout;
      await app.up(file("a"));
      assert.equal(await data(), "a\na\na\n");
      const { log } = await app.driver.preview(app.config(file("b")));
      world.report(log);
      assert.match(log, /~ once *: \{\s+~ command[^}]*echo a >.* => .*echo b >/);
      await app.up(file("b"));
      await app.up(file("b"), { redeploy: "again" });
      await app.destroy();
      assert.equal(await data(), "b\nb\nb\n");
      await app.up({ services: { main: sleeper() } }, { removeVolumes: true });
      await app.destroy();
      assert.equal(await data(), "");
    },
  ),
  withApp(
    "it takes over from a Command without a restart, and no other project deploys over it",
    async (app, world) => {
      const file = { services: { one: sleeper() } };
      await app.up(file, { byHand: true });
      const task = await app.tasks("one");
      await app.up(file, { formerCommand: "by-hand" });
      const staging = new AppStack(world, "staging");
      assert.match(await staging.upFails(file), /shop_one belongs to urn:pulumi:/);
      await staging.driver.destroy();
      assert.match(
        await app.upFails({ ...file, networks: { default: { internal: true } } }),
        /a swarm cannot change a network/,
      );
      await app.up({ services: { two: sleeper() } }, { prune: false });
      assert.equal(await app.tasks("one"), task);
      await app.destroy();
    },
  ),
  withApp(
    "after Ctrl-C the next file takes over, and a rollback is to the last healthy version",
    async app => {
      const file = (more: object = {}) => ({ services: { api: sleeper(more) } });
      await app.up(file());
      const kill = new AbortController();
      const onOutput = (text: string) => text.includes("waits for shop_api") && kill.abort();
      await app.upFails(
        file({ healthcheck: { test: "false", interval: "10m" } }),
        {},
        { kill: kill.signal, onOutput },
      );
      await app.driver.cancel();
      const log = await app.upFails(file({ command: "false" }));
      assert.match(log, /takes over from an earlier deployment[^]*The stack was rolled back/);
      assert.match(await app.tasks("api", "CurrentState"), /^Running/);
      await app.destroy();
    },
  ),
  withApp(
    "it goes on after a killed `up`, a manager that dies meanwhile, and a replaced one; then the cluster is gone",
    async (app, world) => {
      /** Returns options with which `up` does something once, when the swarm has the new stack. */
      const meanwhile = (act: () => unknown) => {
        let done = false;
        return {
          onOutput(text: string) {
            if (done || !text.includes("waits for shop_")) return;
            done = true;
            act();
          },
        };
      };
      const web = (text: string) => shop(text, {}, {});
      const kill = new AbortController();
      await app.upFails(web("first"), {}, { kill: kill.signal, ...meanwhile(() => kill.abort()) });
      await app.driver.cancel();
      await app.up(web("second"));
      assert.equal(await page(world), "second");

      const { hostname } = world.node("manager-1");
      let off: Promise<void> | undefined;
      await app.up(
        web("third"),
        {},
        meanwhile(() => (off = world.lab.act(hostname, "power_off"))),
      );
      assert.ok(off);
      await off;
      assert.equal(await page(world), "third");
      await world.lab.act(hostname, "power_on");
      await world.eventually(120, "the manager to be back", async () =>
        assert.equal((await members(world)).filter(one => one.reachability === "reachable").length, 3),
      );

      // Now the manager that runs the deployment dies. Its successor has no copy of the scripts.
      await app.upFails(
        web("fourth"),
        {},
        meanwhile(() => (off = world.lab.act(world.node("manager-0").hostname, "power_off"))),
      );
      await off;
      await world.up(CLUSTER, { replace: ["swarm-manager-0"] });
      await app.up(web("fourth"));
      assert.equal(await page(world), "fourth");

      await world.destroy();
      assert.match(await app.upFails(web("fourth")), /has no cluster: that stack was destroyed/);
      const [, advice] =
        /If it is gone for good, run `(.*?)`/.exec(await failing("destroy", app.driver.destroy())) ?? [];
      assert.ok(advice);
      await execa("bash", ["-c", `${advice} --yes`], app.driver.place);
      await app.driver.destroy();
    },
  ),
];
