/** The join tokens in Pulumi's state are outdated when a node has to join. */
import * as assert from "node:assert/strict";

import { lose } from "../../../clients/swarm";
import { seenDown } from "../../../faults/fault";
import { powerOff } from "../../../faults/host";
import type { Case, Cases } from "../../../fixtures/status-cases";
import type { Cluster } from "../../../fixtures/status-cluster";
import { workers } from "../../cluster/configs";
import { problemsText } from "./advice";
import { DATA, hasCurrentTokens, isHealthy, moveData, onNode, repair } from "./cluster";
import { followStatus, hasStep } from "./follow";
import { nodesExcept, remember } from "./unchanged";
import { deploy, raise, reconcile, status, statusSays, succeeds } from "./user";

const ROTATE_TOKENS = ["worker", "manager"]
  .map(role => `docker swarm join-token --rotate ${role} >/dev/null`)
  .join(" && ");
const OUTDATED = /token.*outdated|outdated.*token/i;

const notesOutdatedTokens = (cluster: Cluster) =>
  statusSays(cluster, ({ output }) => assert.match(output, OUTDATED));

async function scaleWorkers(cluster: Cluster, count: number): Promise<void> {
  await cluster.configure({ workers: workers(count) });
  succeeds(await deploy(cluster));
}

const rotatedTokens: Case = async cluster => {
  await onNode(cluster, "manager-1", ROTATE_TOKENS);
  await notesOutdatedTokens(cluster);

  const isUnchanged = await remember(cluster, nodesExcept(cluster), "tasks", "engine");
  succeeds(await reconcile(cluster));
  await isUnchanged();
  await hasCurrentTokens(cluster);
  assert.doesNotMatch((await status(cluster)).output, OUTDATED);
};

const joinWhileManagerIsOff: Case = async cluster => {
  const { world } = cluster;
  await onNode(cluster, "manager-1", ROTATE_TOKENS);
  const powerOn = await powerOff(world, world.node("manager-2"));
  try {
    await seenDown(world, world.node("manager-0"), world.node("manager-2"));
    await scaleWorkers(cluster, 2);
    await hasCurrentTokens(cluster);
  } finally {
    await powerOn();
  }
  await isHealthy(cluster);
  await scaleWorkers(cluster, 1);
};

export const TOKENS: Cases = {
  "rotated-tokens": rotatedTokens,
  "join-while-manager-is-off": joinWhileManagerIsOff,
};

const rotatedByHand: Case = async cluster => {
  await onNode(cluster, "manager-1", "docker swarm ca --rotate --quiet");
  await notesOutdatedTokens(cluster);

  await onNode(cluster, "manager-1", `docker node demote ${cluster.world.node("manager-0").nodeId}`);
  await statusSays(cluster, ({ problems }) => assert.match(problemsText(problems), /manager-0/));
  await repair(cluster);
};

/** After `swarm.caRotation`, Docker's `--force-new-cluster` starts another rotation. */
const rotatedByRecovery: Case = async cluster => {
  const { world } = cluster;
  await moveData(world, DATA["manager-1"], "worker-0");
  await raise(cluster, "caRotation");
  succeeds(await deploy(cluster));

  await lose(world, "manager-1", "manager-2");
  await statusSays(cluster, ({ problems }) => assert.match(problemsText(problems), /swarm\.generation/));
  assert.ok(hasStep(await followStatus(cluster), "generation"));
  await hasCurrentTokens(cluster);

  await scaleWorkers(cluster, 2);
  await hasCurrentTokens(cluster);
  await repair(cluster);

  await scaleWorkers(cluster, 1);
  await moveData(world, DATA["manager-1"], "manager-1");
};

export const ROTATED_CA: Cases = {
  "rotated-ca-by-hand": rotatedByHand,
  "rotated-ca-by-recovery": rotatedByRecovery,
};
