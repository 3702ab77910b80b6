/** The ways to damage a file or a folder of Docker or containerd. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { quote } from "../../../../../components/common/quote";
import { WaitTimeout } from "../../../../../lab/engine/wait";
import type { Cluster } from "../../../fixtures/status-cluster";
import { onNode, START_DOCKER, STOP_DOCKER, SWARM_FOLDER } from "./cluster";

const CORRUPT = readFileSync(path.join(__dirname, "corrupt.py"), "utf8");
const OLDER_COPY = "/root/older-copy";
/** A node that does not work this long after the start of its engine is broken. */
const START_SECONDS = 50;
/** An engine may work for a moment before it reads the damaged file. */
const STEADY_MS = 10_000;

/** For each kind of damage, the script that does it to the path in `$target`. */
const SCRIPTS = {
  delete: 'rm -r "$target"',
  empty: 'if [[ -d $target ]]; then find "$target" -mindepth 1 -delete; else : >"$target"; fi',
  corrupt: `python3 -c ${quote(CORRUPT)} "$target" "$seed"`,
  restore: `rm -r "$target" && mv ${OLDER_COPY} "$target"`,
} as const;

export const KINDS = Object.keys(SCRIPTS) as readonly (keyof typeof SCRIPTS)[];

export interface Damage {
  readonly node: string;
  readonly kind: (typeof KINDS)[number];
  /** The absolute path of a file or a folder. */
  readonly target: string;
  /** Chooses the bytes that are corrupted. */
  readonly seed?: string;
}

/** Lists the swarm folder of a node, with all its files and folders. */
export async function swarmPaths(cluster: Cluster, node: string): Promise<string[]> {
  return (await onNode(cluster, node, `find ${SWARM_FOLDER}`)).split("\n").sort();
}

/** Lists the databases of Docker and containerd outside the swarm folder. The lab mounts containerd's folder twice. */
export async function databasePaths(cluster: Cluster, node: string): Promise<string[]> {
  const skipped = ["swarm", "lab-containerd", "_data", "snapshots", "rootfs", "overlay2", "*.damaged-*"];
  const find = `find /var/lib/{docker,containerd} \\( -name ${skipped.map(quote).join(" -o -name ")} \\) -prune -o -name '*.db' -print`;
  return (await onNode(cluster, node, find)).split("\n").sort();
}

/** Stops Docker, does the damage, and starts Docker again. */
export async function inflict(cluster: Cluster, { node, kind, target, seed = "" }: Damage): Promise<void> {
  if (kind === "restore") await takeOlderCopy(cluster, node, target);
  const variables = `target=${quote(target)} seed=${quote(seed)}`;
  // Docker's unit starts containerd again.
  const stop = target.startsWith("/var/lib/containerd") ? `${STOP_DOCKER} containerd.service` : STOP_DOCKER;
  await onNode(cluster, node, `set -e; ${variables}; ${stop}; ${SCRIPTS[kind]}; ${START_DOCKER}`);
}

/** Copies a path, and then changes the swarm and the node's tasks, so that the copy is outdated. */
async function takeOlderCopy(cluster: Cluster, node: string, target: string): Promise<void> {
  const { world } = cluster;
  await onNode(cluster, node, `rm -rf ${OLDER_COPY} && cp -a ${quote(target)} ${OLDER_COPY}`);
  await world.onControl(
    `docker service create --quiet --name passing --no-resolve-image --mode replicated-job \
       --constraint node.id==${world.node(node).nodeId} lab/workload:1 true && docker service rm passing`,
  );
  if (target.includes("/certificates")) await world.onControl("docker swarm ca --rotate --quiet");
}

/** Returns whether a node whose engine was just started works again by itself. This check does not ask `status`. */
export async function recovers(cluster: Cluster, name: string): Promise<boolean> {
  const { world } = cluster;
  const { nodeId } = world.node(name);
  const isManager = name.startsWith("manager");
  const works = async () => {
    const format = "{{.Status.State}} {{with .ManagerStatus}}{{.Reachability}}{{end}}";
    // A manager must be able to ask the leader itself.
    const witness = isManager
      ? name
      : (world.nodes.findLast(node => node.name.startsWith("manager"))?.name ?? assert.fail());
    const seen = await onNode(
      cluster,
      witness,
      `timeout 10 docker node inspect --format '${format}' ${nodeId}`,
    );
    assert.equal(seen, isManager ? "ready reachable" : "ready");
    // The stop of Docker has ended the node's tasks, and only a member gets new tasks.
    await onNode(cluster, name, `timeout 10 docker ps --format '{{.Names}}' | grep app_agent.${nodeId}`);
  };

  try {
    // These waits are meant to expire for a broken node, so other labs do not lengthen them.
    const seconds = START_SECONDS / world.labs;
    await world.eventually(seconds, `${name} to work`, works);
    await sleep(STEADY_MS);
    await world.eventually(seconds, `${name} to keep working`, works);
    return true;
  } catch (error) {
    if (error instanceof WaitTimeout) return false;
    throw error;
  }
}
