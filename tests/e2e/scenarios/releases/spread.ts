/** Replicas stay spread over the nodes through releases. */
import * as assert from "node:assert/strict";

import { run, swarm } from "../../clients/commands";
import { advised, DirectStack, sideBySide, THREE_NODES } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { STORE_FOLDER } from "../../fixtures/built-app";
import { FOREVER, healthcheck, onNode, shell, sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import { storeImage } from "./stored-image";

export const SPREAD: Scenario = {
  name: "spread: replicas stay on different nodes through releases, failures and interruptions",
  async run(world) {
    await world.ensure({ ...THREE_NODES, imageStore: true });
    // If two nodes have equally many replicas, the scheduler avoids the node with more tasks.
    const load = sleeper(onNode("worker-0", { replicas: 6 }));
    await new DirectStack(world, "neighbour").deploy({ services: { load } });

    await sideBySide(world, {
      three: stack => sixReleases(stack, { replicas: 3, placement: {} }),
      two: stack => sixReleases(stack, { replicas: 2 }),
      "killed-unhealthy": killedWithUnhealthyTask,
      advice: followedAdvice,
      killed: killedWithManualCount,
      crashing: crashingExtraTask,
      written: writtenFiles,
    });
    // The image store deletes nothing while any deployment runs.
    await sideBySide(world, { cleaned: rollbackAfterCleanUp });
    await world.onControl("docker service ls --quiet | xargs -r docker service rm");
  },
};

const ON_FIRST_WORKER = onNode("worker-0").deploy;
/** If both old tasks run on one of two nodes, this update starts both new tasks on the other node. */
const ALL_AT_ONCE = { update_config: { order: "start-first", parallelism: 2 } };

/** Returns a service with two replicas that may run on the two workers. */
const web = (version: number, deploy: object = {}, more: object = {}) =>
  sleeper({
    environment: { VERSION: version, NODE: "{{.Node.Hostname}}" },
    healthcheck: healthcheck("true"),
    deploy: {
      replicas: 2,
      placement: { constraints: ["node.role == worker"] },
      update_config: { order: "start-first" },
      ...deploy,
    },
    ...more,
  });

const fileOf = (...args: Parameters<typeof web>) => ({ services: { web: web(...args) } });

async function assertSpread(stack: DirectStack, replicas = 2, service = "web"): Promise<void> {
  const hostnames = (await stack.containers(service)).map(({ hostname }) => hostname);
  assert.equal(hostnames.length, replicas, hostnames.join());
  assert.equal(new Set(hostnames).size, replicas, hostnames.join());
}

async function assertOriginalSpec({ world, name }: DirectStack): Promise<void> {
  const spec = await world.onControl(`docker service inspect --format '{{json .Spec}}' ${name}_web`);
  assert.match(spec, /"Replicas":2/);
  assert.doesNotMatch(spec, /extra-replica|node\.id|MaxReplicas/);
}

async function sixReleases(
  stack: DirectStack,
  deploy: { replicas: number; placement?: object },
): Promise<void> {
  await stack.deploy(fileOf(0, deploy));
  for (let version = 1; version <= 6; version++) {
    const start = Date.now();
    const log = await stack.deploy(fileOf(version, deploy));
    const moves = log.match(/: spreads /g)?.length ?? 0;
    say(`     ${stack.name}: release ${version} took ${Date.now() - start} ms, and moved ${moves} replicas`);

    assert.doesNotMatch(log, /warning: .*replicas/);
    await assertSpread(stack, deploy.replicas);
  }
}

async function followedAdvice(stack: DirectStack): Promise<void> {
  const file = (placement: object, order: string) => ({
    services: {
      web: web(1, { ...ALL_AT_ONCE, ...placement }),
      shard: web(1, { update_config: { order }, ...placement }, { hostname: "shard-{{.Task.Slot}}" }),
    },
  });
  assert.doesNotMatch(await stack.deploy(file(ON_FIRST_WORKER, "start-first")), /all 2 replicas/);

  // A looser constraint replaces no task.
  const log = await stack.deploy(file({}, "start-first"));
  assert.match(log, /warning: all 2 replicas of advice_web run on worker-0 .* although worker-1/);
  const { stdout } = await swarm(stack.world, ["status"]);
  assert.match(stdout, /Warning: replicas share a node[^]*all 2 replicas of advice_web/);

  await stack.deploy(file({}, advised(log, /advice_shard .* `order: (\S+)`/)));
  for (const service of ["web", "shard"]) {
    await run(stack.world, advised(log, new RegExp(`digitalocean-swarm (restart advice_${service})`)));
    await assertSpread(stack, 2, service);
  }
}

/** Kills a deployment on the manager once its extra task has a container. */
async function killWhileSpreading(stack: DirectStack, file: object): Promise<void> {
  const { world, name } = stack;
  const deployment = stack.attempt(file);
  await world.eventually(300, "an extra task", () =>
    world.onControl(
      `for attempt in $(seq 20); do
         docker service ps ${name}_web | grep -E '_web.3 .*(Starting|Running) [^ ].* ago' &&
           kill -KILL $(pgrep --full '^python3 .*deploy-stack.py ${name}$') && exit
         sleep 0.5
       done; exit 1`,
    ),
  );
  assert.notEqual((await deployment).code, 0);
}

/** A deployment keeps a count that was set by hand, so it must know that the third replica was not. */
async function killedWithManualCount(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf(1, { ...ON_FIRST_WORKER, replicas: undefined }));
  await stack.world.onControl(`docker service scale ${stack.name}_web=2`);
  const file = fileOf(2, { ...ALL_AT_ONCE, replicas: undefined });
  await killWhileSpreading(stack, file);

  assert.match(await stack.deploy(file), /removes the extra replica/);
  await assertOriginalSpec(stack);
  assert.equal((await stack.containers("web")).length, 2);
}

async function killedWithUnhealthyTask(stack: DirectStack): Promise<void> {
  const { hostname } = stack.world.node("worker-0");
  await stack.deploy(fileOf(1, ON_FIRST_WORKER));
  const file = fileOf(2, ALL_AT_ONCE, { healthcheck: healthcheck(`test $$NODE != ${hostname}`) });
  await killWhileSpreading(stack, file);
  const healthy = (await stack.containers("web")).filter(container => container.hostname !== hostname);

  assert.match(await stack.deploy(file), /removes the extra replica[^]*all 2 replicas/);
  await assertOriginalSpec(stack);
  assert.deepEqual(await stack.containers("web"), healthy);
}

async function crashingExtraTask(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  await stack.deploy(fileOf(1, ON_FIRST_WORKER));
  const crashing = shell(`test $NODE != ${world.node("worker-0").hostname} && ${FOREVER}`);

  const log = await stack.deploy(fileOf(2, ALL_AT_ONCE, crashing));
  assert.match(log, /warning: .* could not be spread: an extra task has failed on worker-0/);
  await assertOriginalSpec(stack);
  const tasks = `docker service ps --filter desired-state=running --format '{{.Name}} {{.CurrentState}}' ${name}_web`;
  assert.match(await world.onControl(tasks), /^\S+\.1 Running.*\n\S+\.2 Running.*$/);
}

async function writtenFiles(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf(1, ON_FIRST_WORKER));

  const writer = shell(`mkdir /rows && printf 'SQLite format 3\\0%4096s' '' >/rows/app.db && ${FOREVER}`);
  const log = await stack.deploy(fileOf(2, ALL_AT_ONCE, writer));
  assert.match(log, /could not be spread: moving a replica could delete a container with .*app.db/);

  const labels = { "digitalocean-swarm.ignore-files": advised(log, /be spread.*ignore-files: (\S+)`/) };
  await stack.deploy(fileOf(3, { ...ALL_AT_ONCE, labels }));
  await assertSpread(stack);
}

async function rollbackAfterCleanUp(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const unused = await storeImage(world, name, 0);
  await stack.deploy(fileOf(1, ON_FIRST_WORKER, { image: await storeImage(world, name, 1) }));
  const log = await stack.deploy(fileOf(2, ALL_AT_ONCE, { image: await storeImage(world, name, 2) }));
  assert.match(log, /now runs on 2 nodes/);

  const names = await world.onControl(`touch --date '3 hours ago' ${STORE_FOLDER}/blobs/* &&
    for run in 1 2; do systemctl start digitalocean-swarm-store-sync || exit; done && ls ${STORE_FOLDER}/names`);
  assert.ok(!names.includes(unused.slice(-16)), names);
  await must(
    world,
    world.node("worker-0"),
    `docker container prune --force --filter label=com.docker.stack.namespace=${name} &&
     for run in 1 2; do systemctl start digitalocean-swarm-images || exit; done`,
  );

  await run(world, `rollback ${name} --yes`);
  assert.deepEqual(await stack.execInAll("web", "echo $IMAGE_VERSION"), ["1", "1"]);
  await assertSpread(stack);
}
