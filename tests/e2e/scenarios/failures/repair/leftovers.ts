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

/** Returns the command that puts the VXLAN interface of an overlay network on the host of a stopped engine. */
export async function strayInterfaceCommand(
  cluster: Cluster,
  node: string,
  network: string,
): Promise<string> {
  const format = '{{.ID}} {{index .Options "com.docker.network.driver.overlay.vxlanid_list"}}';
  const printed = await onNode(cluster, node, `docker network inspect --format '${format}' ${network}`);
  const [id = "", vni = ""] = printed.split(" ");
  const name = `vx-${Number(vni).toString(16).padStart(6, "0")}-${id.slice(0, 5)}`;

  // The network's namespace may outlive the engine, and no two interfaces can have the same VXLAN ID.
  return `for space in $(find /run/docker/netns -name '*-${id.slice(0, 9)}*'); do
      nsenter --net=$space ip link delete vxlan0 || true
    done
    [ -e /sys/class/net/${name} ] || ip link add ${name} type vxlan id ${vni} dstport 4789`;
}
