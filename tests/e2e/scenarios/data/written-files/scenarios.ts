/** Files that containers write outside their volumes, and the owners of new volumes. */
import * as assert from "node:assert/strict";

import { command } from "../../../clients/commands";
import { DirectStack, onWorker, sideBySide } from "../../../clients/direct-stack";
import { say } from "../../../runner/make-world";
import type { Scenario } from "../../../runner/scenario";
import type { World } from "../../../runner/world";
import { managers, workers } from "../../cluster/configs";
import * as anonymous from "./anonymous-volumes";
import * as archives from "./archives";
import * as copies from "./copies";
import * as losses from "./losses";
import { buildNotes, Notes } from "./notes";
import * as owners from "./owners";
import * as worker from "./worker";

/** The deployment then needs sudo to read Docker's folders. */
const ONE_DROPLET = { managers: managers(1), workers: {}, ssh: { user: "deploy" } };
const WITH_WORKER = { ...ONE_DROPLET, workers: workers(1) };

export const ON_ANY_NODE = {
  advice: copies.followedAdvice,
  failed: copies.failedRelease,
  beside: copies.databaseBesideCode,
  late: copies.lateVolume,
  nothing: copies.nothingToCover,
  image: copies.volumeOverImage,
  inner: copies.imageVolumeInVolume,
  stopped: copies.stoppedService,
  replicas: copies.twoReplicas,
  unpaused: copies.replicasWithoutPause,
  uploads: copies.uploadsPutBack,
  database: copies.databasePutBack,
  anonymous: copies.anonymousVolume,
  redis: anonymous.redisWithoutVolume,
  emptied: anonymous.emptiedRedis,
  unused: anonymous.nothingToLose,
  "by-hand": anonymous.serviceWithoutStack,
  stopping: copies.writtenWhileStopping,
  unwritten: copies.unwrittenVolumes,
  regenerated: archives.regeneratedPages,
  forced: copies.forcedRestart,
  ignored: losses.givenUp,
  uncopied: losses.uploadsBesideCode,
  harmless: losses.nothingThatMatters,
  renamed: losses.renamedOrRemoved,
  back: losses.rollbackByCommand,
  automatic: losses.automaticRollback,
  removed: losses.removedStack,
  incomplete: copies.incompleteCheck,
  unwritable: owners.unwritableUploads,
  imported: owners.importedUploads,
  named: owners.userOfImage,
  bare: owners.imageWithoutShell,
  key: owners.unreadableKey,
};

export const WRITTEN_FILES: readonly Scenario[] = [
  {
    name: "files: on one droplet, no release drops files, and services can use their mounts",
    async run(world) {
      await world.ensure(ONE_DROPLET);
      await buildNotes(world);
      await sideBySide(world, ON_ANY_NODE);
      assert.doesNotMatch(await command(world, "status"), /files can be lost/);
      await world.onControl("docker service ls --quiet | xargs docker service rm");
    },
  },
  {
    name: "files: a check of many files is bounded, and an interrupted copy loses nothing",
    async run(world) {
      await world.ensure(ONE_DROPLET);
      await buildNotes(world);
      await manyFiles(world);
      await sideBySide(world, { shop: copies.killedUp });
      await sideBySide(world, { killed: copies.killedScript });
    },
  },
  {
    name: "files: a node stays until its files outside volumes are safe",
    async run(world) {
      await world.ensure(WITH_WORKER);
      await sideBySide(world, { leaving: stack => losses.removedNode(stack, ONE_DROPLET) });
    },
  },
  {
    name: "files: with a worker, its containers are guarded like those of one droplet",
    async run(world) {
      await world.ensure(WITH_WORKER);
      await buildNotes(world);
      await sideBySide(world, { ...onWorker(ON_ANY_NODE), placed: copies.besideItsContainer });
      await copies.assertNothingTemporary(world);
      await world.onControl("docker service ls --quiet | xargs docker service rm");
    },
  },
  {
    name: "files: a worker that cannot answer, is updated or joins a new swarm loses nothing",
    async run(world) {
      await world.ensure(WITH_WORKER);
      await buildNotes(world);
      const cases = onWorker({
        killed: copies.killedUp,
        abandoned: copies.abandonedCopy,
        pruned: worker.withoutHostImage,
        paused: worker.paused,
        python: worker.withoutPython,
        malformed: worker.malformedAnswer,
        off: worker.poweredOff,
        unignored: archives.noLongerIgnored,
        silent: stack => worker.silentServer(stack, WITH_WORKER),
        updated: stack => worker.updatedAndMoved(stack, WITH_WORKER),
      });
      // Each case affects the whole node.
      for (const [name, run] of Object.entries(cases)) await sideBySide(world, { [name]: run });
    },
  },
];

async function manyFiles(world: World): Promise<void> {
  const stack = new DirectStack(world, "many");
  const file = new Notes(stack).next();
  const timedStatus = async () => {
    const start = Date.now();
    assert.match(await command(world, "status"), /many_web has a database \(\/app\/state\/notes\)/);
    return Date.now() - start;
  };
  await stack.deploy(file);
  const before = await timedStatus();
  await stack.exec("web", "mkdir many && seq 100000 | split --lines 1 --suffix-length 4 - many/");
  say(`     status takes ${before} ms, and ${await timedStatus()} ms with 100,000 files`);

  const container = await stack.container("web");
  const labels = ["digitalocean-swarm.ignore-files=/app/state/, /app/many"];
  assert.doesNotMatch(
    await stack.deploy(new Notes(stack, undefined, { labels }).next()),
    /database|were checked/,
  );
  assert.deepEqual(await stack.container("web"), container);
}
