/** `logs` through releases and reboots, and `logRetention`. The steps build on each other. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { SCRIPTS } from "../../../../components/common/scripts-folder";
import { run, swarm } from "../../clients/commands";
import { DirectStack } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { FOREVER, onNode, shell } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { COUNTER, numbersByTask } from "./incident";

const CONFIG = { managers: managers(1), workers: workers(1) };
const ROOT = "/var/lib/docker";
const KEPT = `${ROOT}/digitalocean-swarm-logs`;
const ON_WORKER = { ...onNode("worker-0"), stop_signal: "SIGKILL" };

const onWorker = (world: World, script: string) => must(world, world.node("worker-0"), script);
const onAll = (world: World, script: string) =>
  Promise.all(world.nodes.map(node => must(world, node, script)));
const printing = (script: string, more: object = {}) =>
  shell(`${script}; ${FOREVER}`, { ...ON_WORKER, ...more });

/** Replaces a service's tasks as releases do, but without their checks. */
async function release(world: World, service: string, times: number): Promise<void> {
  for (let version = 1; version <= times; version++) {
    const flags = `--detach --force --update-parallelism 0 --update-monitor 1ms --env-add V=${version}`;
    await world.onControl(`docker service update ${flags} ${service}`);
    await world.eventually(60, "the update", () =>
      world.onControl(`docker service inspect ${service} | grep 'update completed'`),
    );
  }
}

/** Returns the number of lines of each task, which must count from 1. */
function countsIn(log: string): number[] {
  return [...numbersByTask(log)].map(([task, numbers]) => {
    const wrong = numbers.findIndex((number, i) => number !== i + 1);
    assert.equal(wrong, -1, `line ${wrong + 1} of ${task} is ${numbers[wrong]}`);
    return numbers.length;
  });
}

/** Returns a stack whose migration prints a line, and then exits with a status. */
const migrating = (line: string, status: number) => ({
  services: {
    migrate: shell(`echo ${line}; exit ${status}`, { ...ON_WORKER, restart: "no" }),
    app: printing("echo started", {
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    }),
  },
});

const STEPS: Record<string, (world: World) => Promise<void>> = {
  async "ten-tasks"(world) {
    const web = printing(`seq 2000 | awk '{ printf "%0200d\\n", $1 }'`, onNode("worker-0", { replicas: 2 }));
    const tty = printing("printf '%040000d\\n' 1", { tty: true, deploy: { mode: "global" } });
    await new DirectStack(world, "old").deploy({ services: { web, tty } });
    assert.doesNotMatch(await run(world, "logs old --since 1d --tail 1"), /note/);
    await release(world, "old_web", 5);

    assert.equal((await run(world, "logs old_web")).split("\n").length, 1000);
    const { stdout, stderr } = await swarm(world, ["logs", "old_web", "--since", "1d"]);
    assert.deepEqual(countsIn(stdout), Array(10).fill(2000));
    assert.match(stderr, /old_web may lack lines .* set `logRetention.days`/);
    assert.deepEqual(countsIn(await run(world, "logs tty")), [1, 1]);
    assert.match(
      await run(world, "logs migrate", 2),
      /there is no service migrate.* set `logRetention.days`/,
    );
  },

  async "turn-on"(world) {
    const running = () => onAll(world, "docker ps --quiet; systemctl show --property MainPID docker");
    const before = await running();
    await world.up({ ...CONFIG, logRetention: { days: 14 } });
    assert.deepEqual(await running(), before);
  },

  async "failed-migration"(world) {
    const stack = new DirectStack(world, "books");
    await stack.deploy(migrating("migrated", 0));
    await stack.fails(migrating("column vat contains null values", 1));

    for (const names of ["migrate", "books_migrate", "migrate books_app"]) {
      const log = await run(world, `logs ${names}`);
      assert.match(log, /books_migrate\S+ +\| column vat contains null values/);
      assert.doesNotMatch(log, /note|warning/);
    }
    assert.doesNotMatch(await run(world, "logs typo", 2), /logRetention/);

    const status = await run(world, "status", 1);
    assert.match(status, /books_migrate[^]*Fix or revert .* run `pulumi up`/);
    assert.doesNotMatch(status, /redeploy/);

    await stack.deploy(migrating("migrated", 0));
    assert.doesNotMatch((await swarm(world, ["status"])).stdout, /is gone/);
    await world.onControl("docker service rm books_app books_migrate");
  },

  async follow(world) {
    const count = shell(`[ "$V" != 2 ] || { sleep 3; echo enough >&2; } & ${COUNTER}`, ON_WORKER);
    await new DirectStack(world, "live").deploy({ services: { count } });
    const following = swarm(world, ["logs", "count", "--follow", "--since", "1h"], { interruptAt: /enough/ });
    const readers = "pgrep -f '[c]li.main'";
    await world.eventually(120, "the log to be followed", () => world.onControl(`${readers} --older 2`));
    await release(world, "live_count", 2);
    const { stdout, stderr } = await following;
    await world.eventually(30, "the readers to exit", () => onAll(world, `! ${readers}`));

    await world.onControl("docker service rm live_count");
    const all = await swarm(world, ["logs", "count", "--since", "1h"]);
    assert.equal(countsIn(all.stdout).length, 3);
    assert.deepEqual(countsIn(stdout).slice(0, 2), countsIn(all.stdout).slice(0, 2));
    assert.deepEqual(countsIn(stderr).slice(0, 2), countsIn(all.stderr).slice(0, 2));
    assert.match(await run(world, "logs typo --since 1h", 2), /there is no service typo/);
  },

  async rotation(world) {
    const burst = "seq $((i * 2000 + 1)) $((i * 2000 + 2000))";
    const logging = { driver: "json-file", options: { "max-size": "500k", "max-file": "3" } };
    const script = `for i in $(seq 0 9); do ${burst} & ${burst} >&2; wait; sleep 1; done; touch /tmp/done`;
    const stack = new DirectStack(world, "rotated");
    await stack.deploy({ services: { both: printing(script, { logging }) } });
    await stack.exec("both", "until [ -e /tmp/done ]; do sleep 1; done");

    const { stdout, stderr } = await swarm(world, ["logs", "both", "--since", "1h"]);
    assert.deepEqual([stdout, stderr].flatMap(countsIn), [20_000, 20_000]);
    assert.equal((await run(world, "logs both --since 1h --tail 30000")).match(/\| /g)?.length, 30_000);
  },

  async reboot(world) {
    const report = { image: "lab/workload:1", command: ["echo", "sent"], triggers: { manual: true } };
    const api = printing("echo error ${V:-0} >&2");
    await new DirectStack(world, "shop").deploy({ services: { api }, jobs: { report } });
    await run(world, "run report");
    await run(world, "run report");
    await release(world, "shop_api", 10);
    await world.lab.act(world.node("worker-0").hostname, "reboot");

    await world.eventually(120, "the errors of all twelve tasks", async () => {
      const log = await run(world, "logs shop --since 7d");
      assert.equal(log.match(/(?<=error )\d+/g)?.join(" "), "0 1 2 3 4 5 6 7 8 9 10 10");
      assert.equal(log.match(/shop_report\S+ +\| sent/g)?.length, 2, log);
      assert.doesNotMatch(log, /note/);
    });
    assert.doesNotMatch(await run(world, "logs api"), /error 0|warning/);
  },

  async "stopped-engine"(world) {
    await world.onControl("docker service rm old_web old_tty rotated_both");
    await onWorker(world, "systemctl stop docker.service; sleep 5; ! systemctl is-active docker.service");
    await onWorker(world, "systemctl stop docker.socket");
    await world.eventually(120, "the worker to be down", () => world.onControl("docker node ls | grep Down"));
    const log = await run(world, "logs shop --since 1h", 1);
    assert.match(log, /the logs on worker-0 are missing: the node is down/);
    assert.doesNotMatch(log, /note/);
  },

  async "small-disk"(world) {
    await onWorker(
      world,
      `set -e; systemctl stop digitalocean-swarm-logs; mkdir /small
      mount -t tmpfs -o size=$(($(du -sm ${ROOT} | cut -f1) + 300))m none /small
      cp -a ${ROOT}/. /small; mount --bind /small ${ROOT}; systemctl start docker digitalocean-swarm-logs`,
    );
    await world.eventually(120, "the worker to be up", () => world.onControl("! docker node ls | grep Down"));
    const stack = new DirectStack(world, "noisy");
    await stack.deploy({ services: { flood: printing("true") } });

    // It writes twice the size of the disk, and its lines hardly compress.
    const { id } = await stack.container("flood");
    const leastFree = await onWorker(
      world,
      `docker exec ${id} sh -c 'head -c 450000000 /dev/urandom | base64 -w 8000 >/proc/1/fd/1' &
      while kill -0 $! 2>/dev/null; do df -m --output=avail ${ROOT} | tail -n 1; sleep 0.2; done | sort -n | head -n 1`,
    );
    say(`       at least ${leastFree} of 300 MiB stayed free`);
    assert.ok(Number(leastFree) > 150);
    await onWorker(world, `[ $(du -cm ${KEPT}/{plain,compressed} | tail -n 1 | cut -f1) -le 60 ]`);
    assert.match(await run(world, "logs flood --since 1h --tail 1"), /noisy_flood may lack .* limit on disk/);
    assert.match(await run(world, "logs api --since 1h"), /error 0/);
  },

  async removal(world) {
    const owner = `"$(docker service inspect --format '{{index .Spec.Labels "digitalocean-swarm.owner"}}' shop_api)"`;
    const script = readFileSync(path.join(SCRIPTS, "remove-stack.sh"), "utf8");
    assert.equal(await world.onControl(`bash -s shop 120 keep-volumes ${owner} 2>&1`, script), "");
    const files = (await onAll(world, `find ${KEPT} -type f`)).join("\n");
    assert.doesNotMatch(files, /shop/);
    assert.match(files, /noisy/);
  },

  async "turn-off"(world) {
    await world.up({ ...CONFIG, logRetention: { days: 0 } });
    await onAll(world, `[ ! -e ${KEPT} ] && ! pgrep -f '[l]ogs.keeper'`);
  },
};

export const LOGS: readonly Scenario[] = [
  ofItsOwnCluster(
    "logs: they are complete, outlive releases and reboots, and never fill the disk",
    async world => {
      await world.up(CONFIG);
      await world.selection.runSteps(STEPS, async step => {
        await step(world);
        say(`     ${step.name}: ok`);
      });
    },
  ),
];
