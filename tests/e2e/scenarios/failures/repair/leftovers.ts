/** What an engine that has crashed leaves on its host, and the check that a repair has removed it. */
import * as assert from "node:assert/strict";

import { inContainer } from "../../../fixtures/data";
import type { Cluster } from "../../../fixtures/status-cluster";
import { DATA, onNode } from "./cluster";

/** Prints the ID of each container that has a process with a mount at /data. It does not ask Docker. */
const WRITERS = `grep -ls ' /data ' /proc/[0-9]*/mountinfo | sed s/mountinfo/cgroup/ |
  xargs -r grep -ohsE '[0-9a-f]{64}' | sort -u`;

/** Asserts that the node's tasks reach each other over their overlay network, and that no other process has their volumes. */
export async function runsOnlyItsTasks(cluster: Cluster, node: string): Promise<void> {
  const { world } = cluster;
  await world.eventually(60, "a task to reach another task over the overlay network", () =>
    inContainer(world, "app_db", "ping -c 1 -W 2 queue"),
  );

  const filters = Object.values(DATA).map(service => `--filter name=${service}`);
  const tasks = await onNode(cluster, node, `docker ps --quiet --no-trunc ${filters.join(" ")} | sort`);
  assert.equal(tasks.split("\n").length, filters.length);
  assert.equal(await onNode(cluster, node, WRITERS), tasks, "a former container still has a volume");
}

/** Overwrites the file from which Docker's next run would know the container of a service. */
export async function forgetContainer(cluster: Cluster, node: string, service: string): Promise<void> {
  await onNode(
    cluster,
    node,
    `set -e; id=$(docker ps --quiet --no-trunc --filter name=${service})
     head -c 2000 /dev/urandom >/var/lib/docker/containers/$id/config.v2.json`,
  );
}
