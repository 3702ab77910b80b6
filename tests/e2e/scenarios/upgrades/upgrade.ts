import * as assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import { withEditedScripts } from "../../../upgrade/edited-scripts";
import { clustersOf, type Recipe } from "../../../upgrade/released-clusters";
import {
  isBefore,
  programFor,
  RELEASED,
  releasedProgram,
  type Version,
  withData,
} from "../../../upgrade/released-program";
import { must } from "../../faults/fault";
import { powerOff } from "../../faults/host";
import { hasFile, moveAsAdvised, write } from "../../fixtures/data";
import { underLoad } from "../../fixtures/service";
import { withStacks } from "../../fixtures/with-stacks";
import { say } from "../../runner/make-world";
import { needsRelease, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { BASE } from "../cluster/configs";

const CLEANS_IMAGES = "systemctl is-active digitalocean-swarm-images.timer";

/** Returns the PID of each node's engine, by the node's name. */
async function engines(world: World): Promise<Record<string, string>> {
  const pids = world.nodes.map(async node => {
    const { stdout } = await world.inside(node, "systemctl show --property MainPID docker.service");
    assert.match(stdout, /^MainPID=[1-9]/);
    return [node.name, stdout.trim()] as const;
  });
  return Object.fromEntries(await Promise.all(pids));
}

/** Returns the lines that services have written into their data: one for each start, and for each migration. */
async function diaries(world: World): Promise<string[]> {
  const read = "find /var/lib/docker/volumes /mnt -name diary -exec grep -H '' {} +";
  const all = await Promise.all(world.nodes.map(node => world.inside(node, read)));
  return all.flatMap(({ stdout }) => stdout.match(/.+/g) ?? []).sort();
}

/** Returns the facts that an upgrade must not change. */
async function identity(world: World) {
  const { clusterId, controlEndpoint, workerToken, managerToken, unlockKey, dockerApi } = world.outputs;
  const secrets = JSON.stringify([workerToken, managerToken, unlockKey, dockerApi]);
  // A job that runs again has a new task, too.
  const tasks = await world.onControl(
    "docker service ls --quiet --filter label=com.docker.stack.namespace | xargs -r docker service ps --format '{{.Name}} {{.ID}} {{.DesiredState}}'",
  );
  return {
    ...{ clusterId, controlEndpoint, secrets: createHash("sha256").update(secrets).digest("hex") },
    droplets: (await world.lab.droplets()).map(({ id, hostname }) => `${id} ${hostname}`).sort(),
    nodes: world.nodes.map(({ name, nodeId, publicAddress }) => `${name} ${nodeId} ${publicAddress}`),
    engines: await engines(world),
    tasks: [...(tasks.match(/.+/g) ?? [])].sort(),
    diaries: await diaries(world),
  };
}

/** Like {@link identity}, for an upgrade from a version. The upgrade to 0.13.0 restarts Traefik, which gets new flags. */
async function identitySince(version: Version, world: World): ReturnType<typeof identity> {
  const { tasks, ...others } = await identity(world);
  const mayRestart = (task: string) => isBefore(version, "0.13.0") && task.includes("ingress_traefik");
  return { ...others, tasks: tasks.filter(task => !mayRestart(task)) };
}

/** Asserts that the current scripts can deploy the stacks without a restart or a migration. Only a job runs in each deployment. */
async function deployAgain(world: World, { redeploy, env }: Recipe): Promise<void> {
  if (!redeploy) return;
  const withoutJob = async () => {
    const { tasks, diaries: lines, ...others } = await identity(world);
    return { ...others, lines: [...tasks, ...lines].filter(line => !line.includes("shop_job")) };
  };
  const before = await withoutJob();
  for (const kind of [/^shop_\S+ \w+ Running$/, /diary:/])
    assert.ok(
      before.lines.some(line => kind.test(line)),
      `nothing to compare matches ${String(kind)}`,
    );
  const { config, replace = [] } = redeploy;
  const { steps } = await world.up(config, { env, replace });
  for (const name of ["shop-stack-deploy", ...replace])
    assert.ok(
      steps.some(({ op, urn }) => op === "create-replacement" && urn.endsWith(`::${name}`)),
      `${name} has not run`,
    );
  assert.deepEqual(await withoutJob(), before);
}

/** Makes a cluster with the program of a released version, takes it over with the current one, and destroys it. */
async function takeOver(world: World, version: Version, recipe: Recipe): Promise<void> {
  const { configs, env, prepare, check } = recipe;
  const dir = path.join(world.dir, "released");
  try {
    releasedProgram(version, dir);
    for (const config of configs) await world.upgrade(programFor(config, dir), config, { env });
    await prepare?.(dir);
    const load = await underLoad(world);
    const found = await identitySince(version, world);
    say(`     ${version}, before: ${JSON.stringify(found)}`);
    const config = configs.at(-1);
    await world.use(programFor(config));
    await world.up(config, { env });
    assert.deepEqual(await identitySince(version, world), found);
    for (const node of world.nodes) await must(world, node, CLEANS_IMAGES);
    await world.unchanged(config, { env });
    await deployAgain(world, recipe);
    await check?.();
    await load.check();
    await world.destroy();
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

/**
 * Returns whether tests/upgrade/preview.slow.test.ts is enough for a cluster. The secured one has all resources of the default one, and
 * the first manager's differs from it in the same way in each release. ingress.ts upgrades the ingress of 0.4.0.
 */
const isOnlyPreviewed = (version: Version, name: string): boolean =>
  name === "default" ||
  (name === "ingress" && version === "0.4.0") ||
  (name === "first manager's" && version !== "0.1.0");

const TAKEOVERS = RELEASED.flatMap(version =>
  Object.entries(clustersOf(version))
    .filter(([name]) => !isOnlyPreviewed(version, name))
    .map(([name, cluster]): Scenario => ({
      name: `upgrade: the ${name} cluster of ${version} is taken over as it is, while its service answers`,
      release: version,
      gate: version === RELEASED.at(-1) && name === "data" ? "long" : undefined,
      async run(world) {
        needsRelease(version);
        const before = await world.lab.leftovers();
        await cluster(world, recipe => takeOver(world, version, recipe));
        assert.deepEqual(await world.lab.leftovers(), before);
      },
    })),
);

const WITH_DATA = withData();

/** An upgrade touches no running node: scripts that run again check first, and find nothing to do. */
export const UPGRADE: readonly Scenario[] = [
  ...TAKEOVERS,
  withStacks(
    "upgrade: the first `up` after 0.3.0 loses no data, and replaces a node whose data is on a block volume",
    async world => {
      needsRelease("0.3.0");
      const dir = path.join(world.dir, "released");
      try {
        releasedProgram("0.3.0", dir);
        await world.upgrade(programFor(WITH_DATA, dir), WITH_DATA);
      } finally {
        await rm(dir, { recursive: true, force: true });
      }
      for (const service of ["shop_plain", "shop_block"]) await write(world, service);
      const { db, worker } = WITH_DATA.workers;
      const revised = {
        ...WITH_DATA,
        workers: { db: { ...db, revision: "r2" }, worker: { ...worker, revision: "r2" } },
      };
      const config = { ...revised, deleteData: ["shop_jobs", "shop_once"] };
      const log = await world.upFails(config);
      assert.match(log, /stays in the swarm, as it has data[^]*shop_rows, of the service shop_plain/);
      await moveAsAdvised(world, log);
      await world.up(config);
      for (const service of ["shop_plain", "shop_block"]) await hasFile(world, service);
    },
  ),
  withStacks("upgrade: the first `up` after 0.2.0 replaces no node with data", async world => {
    needsRelease("0.2.0");
    const [dir, config] = [
      path.join(world.dir, "released"),
      { managers: { count: 1 }, workers: { worker: { count: 1 } } },
    ];
    try {
      await world.upgrade(releasedProgram("0.2.0", dir), config);
    } finally {
      await rm(dir, { recursive: true, force: true });
    }
    await world.onControl(
      "docker service create --quiet --no-resolve-image --init --name own --constraint node.role==worker --mount source=own,target=/data lab/workload:1 sleep 100000",
    );
    await write(world, "own");
    const refused = /stays in the swarm, as it has data/;
    assert.match(await world.upFails(config, { replace: ["swarm-worker-0"] }), refused);
    const log = await world.upFails(config);
    assert.match(log, refused);
    await moveAsAdvised(world, log);
    await world.up(config);
    await hasFile(world, "own");
  }),
  {
    name: "upgrade: a worker that is off holds nothing up, neither in a cluster of 0.2.0 nor later",
    async run(world) {
      const version = "0.2.0";
      needsRelease(version);
      const [released, edited] = [path.join(world.dir, "released"), path.join(world.dir, "edited")];
      const config = BASE;
      try {
        await world.upgrade(releasedProgram(version, released), config);
        const heal = await powerOff(world, world.node("worker-1"));
        assert.match(
          (await world.up(config)).log,
          /worker-1 does not respond to SSH, so a later `pulumi up` will apply `imageCleanup`/,
        );
        await world.unchanged(config);
        await world.upgrade(withEditedScripts(edited), config);
        await heal();
        // The worker gets the scripts when something is to run there.
        await world.up({ ...config, swarm: { reconcile: "1" } });
        await must(world, world.node("worker-1"), CLEANS_IMAGES);
      } finally {
        for (const dir of [released, edited]) await rm(dir, { recursive: true, force: true });
      }
    },
  },
];
