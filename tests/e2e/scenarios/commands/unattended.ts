/** What happens between two runs of `pulumi up`: alerts and jobs. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { swarm } from "../../clients/commands";
import { DirectStack } from "../../clients/direct-stack";
import { provideProxy, PROXY } from "../../clients/https";
import { findSecrets } from "../../clients/secrets";
import { settled } from "../../clients/swarm";
import { powerOff, powerOn } from "../../faults/disaster";
import { must } from "../../faults/fault";
import { CHECK, type Ping, withHeartbeat } from "../../fixtures/heartbeat";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { removeDroplets } from "../../fixtures/prepared-droplet";
import { awaiting } from "../../fixtures/public-images/images";
import { privateRegistry } from "../../fixtures/registry";
import { Storage } from "../../fixtures/storage";
import { mounting, onNode, sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { inLongGate, ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { JOB_CASES } from "./job-cases";

const job = (script: string, triggers: object, more: object = {}) => ({
  image: "lab/workload:1",
  command: ["sh", "-c", script.replaceAll("$", "$$$$")],
  triggers,
  ...more,
});
const EVERY_MINUTE = { schedule: ["* * * * *"] };

export const UNATTENDED: readonly Scenario[] = [
  ofItsOwnCluster(
    "jobs: no due time starts twice, through releases and the loss of managers, and maintenance gives no alert",
    world => withHeartbeat(world, (url, pings) => jobs(world, url, pings)),
  ),
  JOB_CASES,
  inLongGate(
    ofItsOwnCluster("alerts: each problem is reported within minutes, and hides no other", world =>
      Storage.with(world, storage =>
        withHeartbeat(world, (url, pings) => alerts(world, storage, url, pings)),
      ),
    ),
  ),
];

async function jobs(world: World, url: string, pings: readonly Ping[]): Promise<void> {
  const server = await privateRegistry(world);
  const config = {
    managers: managers(3),
    workers: workers(1),
    alerts: { url },
    daemon: { insecureRegistries: [server] },
  };
  await world.up(config);
  const [stack, login] = [
    new DirectStack(world, "shop"),
    { registries: [{ server, username: "me", password: "lab" }] },
  ];
  const file = (version: string, command = "sleep 100000") =>
    stack.save(
      {
        services: { web: sleeper({ command, environment: { version } }) },
        jobs: {
          tick: job("date +%s >>/data/runs; echo ticked", EVERY_MINUTE, {
            volumes: ["runs:/data"],
            image: `${server}/web:1`,
          }),
          long: job(
            "echo begun; until [ -e /data/go ]; do sleep 1; done; cat /run/secrets/version; echo err >&2; exit $(cat /data/go)",
            { manual: true },
            { volumes: ["runs:/data"], secrets: ["version"] },
          ),
        },
        volumes: { runs: null },
        secrets: { version: { file: "./version" } },
      },
      { version: `${version}\n` },
    );
  const inVolume = (script: string) =>
    must(world, world.node("worker-0"), `cd /var/lib/docker/volumes/shop_runs/_data && ${script}`);
  await stack.deploy(file("one"), login);
  const first = swarm(world, ["run", "long"]);
  await stack.container("long-run-.*");
  await stack.deploy(file("two"), login);
  await stack.fails(file("three", "false"), login);
  assert.match((await swarm(world, ["run", "long"])).stderr, /is running already/);
  await inVolume("echo 0 >go");
  assert.deepEqual(await first, { exitCode: 0, stdout: "begun\none", stderr: "err" });
  assert.equal((await swarm(world, ["run", "long"])).stdout, "begun\ntwo");
  assert.match((await swarm(world, ["logs", "long"])).stdout, /^two$/m);

  const updated = { ...config, managers: managers(3, { daemon: { logOptions: { "max-size": "5m" } } }) };
  assert.match((await world.up(updated)).log, /manager-2: is back/);
  const count = pings.length;
  await world.eventually(180, "another ping", () =>
    Promise.resolve().then(() => assert.ok(pings.length > count)),
  );
  assert.deepEqual(
    pings.filter(({ isFailure }) => isFailure),
    [],
  );

  const minutes = async () =>
    (await inVolume("cat runs")).split("\n").map(time => Math.floor(Number(time) / 60));
  const listed = await world.onControl("docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'");
  const leader = world.nodes.filter(({ hostname }) => listed.includes(`${hostname} Leader`));
  await powerOff(world, leader);
  const before = (await minutes()).length;
  await world.eventually(300, "runs under the next leader", async () =>
    assert.ok((await minutes()).length > before + 1),
  );
  await powerOn(world, leader);
  await settled(world);
  await world.up(updated, { replace: ["swarm-manager-0"] });
  const replaced = (await minutes()).length;
  await world.eventually(300, "runs under the new manager", async () =>
    assert.ok((await minutes()).length > replaced + 1),
  );
  const runs = await minutes();
  say(`       ${runs.length} runs in ${Math.max(...runs) - Math.min(...runs) + 1} minutes`);
  assert.equal(new Set(runs).size, runs.length);
  await inVolume("echo 7 >go");
  assert.equal((await swarm(world, ["run", "long"])).exitCode, 7);
  const { stdout } = await swarm(world, ["status"]);
  say(stdout);
  assert.match(stdout, /shop_tick +\S+Z +succeeded +\S+Z[^]*the job shop_long failed .*exit \(7\)/);
  await removeDroplets(world, ["registry"]);
}

async function alerts(world: World, storage: Storage, url: string, pings: readonly Ping[]): Promise<void> {
  await provideProxy(world, /manager/);
  await ask(world, "POST", "domains", { name: DOMAIN });
  const config = {
    managers: managers(1, { cloudInit: storage.cloudInit(awaiting(...PROXY)) }),
    workers: workers(2),
    cloudInit: storage.cloudInit(),
    ingress: { domain: DOMAIN },
    volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01" },
  };
  const log = await world.upFails({ ...config, alerts: { url: `${url}x` } });
  assert.match(log, /alerts.url does not accept a report \(HTTP Error 404/);
  await world.up({ ...config, alerts: { url } });
  assert.deepEqual(await findSecrets(world, { log }, { url: CHECK }), []);
  const stack = new DirectStack(world, "shop");
  const shared = (script: string, more: object = {}) =>
    mounting("rows:/data", { ...onNode("manager-0"), command: ["sh", "-c", script], ...more });
  const page =
    "#!/bin/sh\n[ -e /data/broken ] && echo 'Status: 500 Error'\necho Content-Type: text/plain\necho\n";
  await stack.deploy({
    services: {
      web: shared("exec httpd -f -h /site", {
        "x-ports": [`shop.${DOMAIN}:80`],
        configs: [{ source: "page", target: "/site/cgi-bin/index.cgi", mode: "0755" }],
      }),
      worker: shared("until sleep 20; [ -e /data/broken ]; do :; done; echo a log line; exit 3"),
    },
    jobs: { report: job("[ ! -e /data/broken ]", EVERY_MINUTE, { volumes: ["rows:/data"] }) },
    configs: { page: { content: page } },
    volumes: { rows: null },
  });
  const heard = async (patterns: readonly RegExp[], since: number) => {
    for (const pattern of patterns)
      await world.eventually(600, String(pattern), () => {
        const ping =
          pings.find(({ time, body }) => time > since && pattern.test(body)) ??
          assert.fail(pings.at(-1)?.body);
        say(`       ${String(pattern)}: after ${Math.round((ping.time - since) / 1000)} s`);
        return Promise.resolve();
      });
  };
  await heard([/Nothing is wrong/], Date.now());

  const [began, volumes] = [Date.now(), "/var/lib/docker/volumes"];
  await stack.exec("web", "touch /data/broken");
  await powerOff(world, [world.node("worker-1")]);
  await must(
    world,
    world.node("worker-0"),
    `mount -t tmpfs -o size=1m none ${volumes} && fallocate -l 1m ${volumes}/full`,
  );
  storage.fault = "read-only";
  await world.onControl("! systemctl start digitalocean-swarm-volume-backups");
  await heard(
    [
      /job shop_report failed/,
      /responds with 500/,
      /shop_worker .* keeps failing/,
      /worker-1 is down/,
      /worker-0 is 100 % full/,
      /backup .* failed: .*403/,
      /another problem follows/,
    ],
    began,
  );
  say(pings.at(-1)?.body ?? "");
  assert.ok(pings.filter(({ time, body }) => time > began && !body.includes("another problem")).length <= 6);
  assert.doesNotMatch(JSON.stringify(pings), /a log line|secret/);

  const repaired = Date.now();
  storage.fault = undefined;
  await stack.exec("web", "rm /data/broken");
  await must(world, world.node("worker-0"), `umount ${volumes}`);
  await powerOn(world, [world.node("worker-1")]);
  await world.eventually(180, "a backup", () =>
    world.onControl("systemctl start digitalocean-swarm-volume-backups"),
  );
  await heard([/Nothing is wrong/], repaired);
  assert.equal(pings.filter(({ time, isFailure }) => time > repaired && !isFailure).length, 1);
  await world.destroy();
  await ask(world, "DELETE", `domains/${DOMAIN}`);
}
