/** `logs`, `status` and `restart` in an incident, on a cluster without an ingress whose port 80 is open. */
import * as assert from "node:assert/strict";

import type { StatusReport } from "../../../../commands/verbs/status/report";
import { run, swarm } from "../../clients/commands";
import type { DirectStack } from "../../clients/direct-stack";
import { limit, servingFrom } from "../../fixtures/small-apps";
import { FOREVER, onNode, shell } from "../../fixtures/workloads";

export const COUNTER = "i=0; while :; do i=$((i+1)); echo $i; echo $i >&2; sleep 0.05; done";

export async function orderedLogs(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  await stack.deploy({
    services: {
      a: shell(COUNTER, onNode("manager-0")),
      b: shell(COUNTER, onNode("worker-0", { mode: "global" })),
    },
  });
  await run(world, `restart ${name}_a`);

  const backlog = await swarm(world, ["logs", name, "--timestamps", "--tail", "20"]);
  for (const text of [backlog.stdout, backlog.stderr]) {
    const times = text.split("\n").map(line => line.split(" ")[0]);
    assert.deepEqual(times, times.toSorted());
    assert.equal(numbersByTask(text).size, 3, text);
  }

  const { stdout } = await swarm(world, ["logs", name, "--follow", "--tail", "all"], {
    meanwhile: async () => {
      await stack.exec("b", "sleep 3");
    },
  });
  const followed = numbersByTask(stdout.slice(0, stdout.lastIndexOf("\n")));
  assert.equal(followed.size, 3);
  for (const numbers of followed.values())
    assert.deepEqual(
      numbers,
      numbers.map((_, i) => i + 1),
    );
  for (const flag of ["since", "tail"])
    assert.match(await run(world, `logs ${name} --follow --${flag} never`, 2), new RegExp(flag));
  await world.onControl(`docker service rm ${name}_a ${name}_b`);
}

/** The log is too long to be sorted in memory. */
export async function longLog(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const count = 100_000;
  await stack.deploy({ services: { a: shell(`seq ${count}; ${FOREVER}`, onNode("worker-0")) } });
  await world.eventually(240, "the log's last line", async () =>
    assert.ok((await run(world, `logs ${name} --tail 1`)).includes(`| ${count}`)),
  );

  const { stdout, stderr } = await swarm(world, ["logs", name, "--tail", "all"]);
  const [numbers = []] = numbersByTask(stdout).values();
  assert.equal(numbers.length, count, stderr);
  assert.ok(numbers.every((number, i) => number === i + 1));
}

export function numbersByTask(log: string): Map<string, number[]> {
  const numbers = new Map<string, number[]>();
  for (const [, task = "", number] of log.matchAll(/(\S+) +\| (\d+)$/gm)) {
    if (!numbers.has(task)) numbers.set(task, []);
    numbers.get(task)?.push(Number(number));
  }
  return numbers;
}

export async function usageByService(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const hog = "head -c 30000000 /dev/zero >/dev/shm/ballast; while :; do :; done";
  const capped = onNode("worker-1", { resources: { limits: { cpus: "0.2" } } });
  await stack.deploy({ services: { busy: shell(hog, capped), idle: shell(FOREVER) } });
  await world.eventually(120, "`status` to show the busy service", async () => {
    const { services } = JSON.parse((await swarm(world, ["status", "--json"])).stdout) as StatusReport;
    const [busy, idle] = services.filter(service => service.stack === name);
    const shown = JSON.stringify([busy, idle]);
    assert.ok(Number(busy?.cpuPercent) > 0 && Number(busy?.cpuPercent) < 30 && idle?.cpuPercent === 0, shown);
    assert.ok(Number(busy?.memoryBytes) > 30e6 && Number(idle.memoryBytes) < 10e6, shown);
  });
  await world.onControl(`docker service rm ${name}_busy`);
}

export async function checkedRestart(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const restartWith = async (status: number, exit: number) => {
    await stack.exec("web", `echo ${status} >/data/next`);
    return run(world, `restart ${name}_web`, exit);
  };
  const web = shell(`{ cat /data/next || echo 200; } >/status.tmp ${servingFrom("/status.tmp")}`, {
    ports: [{ target: 8000, published: 80, mode: "host" }],
    volumes: ["data:/data"],
    ...onNode("manager-0"),
  });
  const settings = { ...limit(stack), address: world.output("controlEndpoint"), http_ranges: [[80, 80]] };
  const deploy = () => stack.deploy({ services: { web }, volumes: { data: null } }, settings);
  await deploy();

  const failure = await restartWith(500, 1);
  assert.match(
    failure,
    new RegExp(`for up to ${settings.seconds} s[^]*responds with 500[^]*restart .* has failed`),
  );
  assert.match(await restartWith(200, 0), /has restarted/);

  // Version 0.7.0 has recorded no releases.
  await world.onControl(`docker config rm release-1-${name}`);
  const old = await stack.container("web");
  assert.match(await restartWith(200, 0), /waiting up to 6\d\d s/);
  assert.notDeepEqual(await stack.container("web"), old);
  assert.match(await deploy(), /no task changes/);
  await world.eventually(90, "the response time", async () =>
    assert.match((await swarm(world, ["status"])).stdout, /^http:\S+ +\w+_web +200 +\d+ ms$/m),
  );
}

/** The stack is not from a deployment, and its new task fails while the old one runs. */
export async function cancelledRestart(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const flags = `--label com.docker.stack.namespace=${name} --constraint node.role==manager --update-order start-first --stop-grace-period 1s --mount type=bind,src=/tmp,dst=/host,ro --health-cmd true --health-interval 1s`;
  await world.onControl(
    `docker service create --quiet --no-resolve-image --name ${name}_api ${flags} lab/workload:1 sh -c "[ ! -e /host/broken ] && ${FOREVER}"`,
  );
  const old = await stack.container("api");
  await world.onControl("touch /tmp/broken");
  assert.match(await run(world, `restart ${name}_api`, 1), /exit \(1\)[^]*old tasks keep running/);
  assert.deepEqual(await stack.container("api"), old);

  await world.onControl("rm /tmp/broken");
  await run(world, `restart ${name}_api`);
  assert.notDeepEqual(await stack.container("api"), old);
}
