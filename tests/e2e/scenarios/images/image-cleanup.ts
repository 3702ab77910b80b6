import * as assert from "node:assert/strict";

import { must } from "../../faults/fault";
import { AppStack } from "../../fixtures/app-stack";
import { onRegistry, privateRegistry } from "../../fixtures/registry";
import { sleeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const UNIT = "digitalocean-swarm-images";

export const IMAGE_CLEANUP: readonly Scenario[] = [
  {
    name: "old images are cleaned up, unless they are in use or no registry has them; running nodes get other days; a stack follows a tag",
    async run(world) {
      const closed = await privateRegistry(world);
      const open = closed.replace(":5000", ":5001");
      // A second registry needs no login, and loses one of its two images later.
      await onRegistry(
        world,
        `docker run --detach --name open --publish 5001:5000 --volume /srv/open:/registry --entrypoint sh registry:3 -c 'printf "version: 0.1\\nstorage: { filesystem: { rootdirectory: /registry } }\\nhttp: { addr: \\":5000\\" }" >/open.yaml; exec docker-registry serve /open.yaml'`,
      );
      const config = {
        managers: managers(1),
        workers: workers(1),
        daemon: { insecureRegistries: [closed, open] },
      };
      await world.up(config);
      await onWorker(
        world,
        `systemctl is-active ${UNIT}.timer
        docker login --username me --password lab ${closed}
        docker pull ${closed}/web:broken
        by_digest=$(docker image inspect --format '{{index .RepoDigests 0}}' ${closed}/web:broken)
        docker image rm ${closed}/web:broken
        docker pull "$by_digest"
        docker pull ${closed}/web:1
        docker create --name used ${closed}/web:2
        for name in ${open}/public ${open}/lost built; do docker commit --change "LABEL name=$name" used $name:1; done
        docker push ${open}/public:1
        docker push ${open}/lost:1`,
      );
      await onRegistry(world, "rm -r /srv/open/docker/registry/v2/repositories/lost");
      const all = ["built:1", "lost:1", "public:1", "web:1", "web:2", "web:<none>", "workload:1"];
      // In containerd's store, only a pull by digest, as a swarm makes it, proves that an image is from a private registry.
      const store = await onWorker(world, "docker info --format '{{.DriverStatus}}'");
      const removed = [
        "public:1",
        "web:<none>",
        ...(store.includes("io.containerd.snapshotter") ? [] : ["web:1"]),
      ];
      const kept = all.filter(name => !removed.includes(name));
      assert.deepEqual(await imagesAfter(world, 13), all);

      await world.up({ ...config, imageCleanup: { days: 30 } });
      assert.deepEqual(await imagesAfter(world, 15), all);
      await world.up({ ...config, imageCleanup: { days: 0 } });
      for (const node of world.nodes) await must(world, node, `! systemctl is-active ${UNIT}.timer`);
      await world.up(config);
      assert.deepEqual(
        await imagesAfter(world, 15),
        kept,
        await onWorker(world, `journalctl -u ${UNIT} -o cat`),
      );
      await followsTag(world, open);
    },
  },
];

/** Asserts that a removed image is pulled again, and that `redeploy` gives a stack the image that its tag has by now. */
async function followsTag(world: World, registry: string): Promise<void> {
  const [app, image] = [new AppStack(world), `${registry}/public:1`];
  const compose = { services: { one: sleeper({ image }) } };
  const deployed = () =>
    world.onControl("docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' shop_one");
  await app.up(compose);
  const before = await deployed();
  await onWorker(world, `docker tag built:1 ${image}; docker push ${image}`);
  await app.up(compose, { redeploy: "again" });
  assert.notEqual(await deployed(), before);
}

const onWorker = (world: World, script: string) => must(world, world.node("worker-0"), `set -e; ${script}`);

/** Returns the worker's images after a cleanup for which the unused ones have been unused for `days` days. */
async function imagesAfter(world: World, days: number): Promise<string[]> {
  const listed = await onWorker(
    world,
    `systemctl start ${UNIT}
    touch --date '${days} days ago' /var/lib/digitalocean-swarm/unused-images/*
    systemctl start ${UNIT}
    docker images --format '{{.Repository}}:{{.Tag}}'`,
  );
  return listed
    .split("\n")
    .map(name => name.replace(/.*\//, ""))
    .filter(name => !["registry:3", "digitalocean-swarm-host:1"].includes(name))
    .sort();
}
