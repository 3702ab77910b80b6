/** Two of the three managers are broken, so the swarm has no quorum. */
import * as assert from "node:assert/strict";

import type { Case, Cases } from "../../../fixtures/status-cases";
import type { Cluster } from "../../../fixtures/status-cluster";
import { subjectOf } from "./advice";
import { hasCurrentTokens, isHealthy, onNode, SWARM_FOLDER } from "./cluster";
import { inflict } from "./damage";
import { followStatus, hasStep, outputOf } from "./follow";
import { remember } from "./unchanged";
import { reconcile, statusSays } from "./user";

/** Waits until `status` has a problem for each of these managers. */
const reportsEach = (cluster: Cluster, names: readonly string[]) =>
  statusSays(cluster, ({ problems }) => {
    for (const name of names) assert.ok(problems.map(subjectOf).includes(name), `${name} has no problem`);
  });

/** Follows the advice, which must recover the same swarm with all data. */
async function recoverQuorum(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const clusterId = world.output("clusterId");
  const rounds = await followStatus(cluster);
  assert.ok(hasStep(rounds, "generation"));
  assert.match(outputOf(rounds), /^Done in \d+ s: recovered the swarm; repaired the nodes manager-/m);
  await isHealthy(cluster);
  await hasCurrentTokens(cluster);
  assert.equal(
    world.output("clusterId"),
    clusterId,
    "the swarm was replaced, although a manager had its state",
  );
}

const twoManagersBroken: Case = async cluster => {
  const broken = ["manager-1", "manager-2"];
  for (const node of broken)
    await inflict(cluster, { node, kind: "corrupt", target: `${SWARM_FOLDER}/raft` });
  await reportsEach(cluster, broken);

  const noneIsReset = await remember(cluster, ["manager-0", ...broken], "membership");
  const firstKeepsRunning = await remember(cluster, ["manager-0"], "engine", "tasks");
  const { succeeded, output } = await reconcile(cluster);
  assert.ok(!succeeded, "a reconcile without a quorum has succeeded");
  assert.match(output, /digitalocean-swarm status|swarm\.generation/);
  await noneIsReset();
  await firstKeepsRunning();

  await recoverQuorum(cluster);
};

/** https://github.com/moby/moby/issues/26017 */
const twoManagersLeft: Case = async cluster => {
  const left = ["manager-0", "manager-1"];
  for (const node of left) await onNode(cluster, node, "docker swarm leave --force");
  await reportsEach(cluster, left);
  await recoverQuorum(cluster);
};

export const LOST_QUORUM: Cases = {
  "two-managers-broken": twoManagersBroken,
  "two-managers-left": twoManagersLeft,
};
