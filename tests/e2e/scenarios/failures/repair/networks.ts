/** A node's network or clock is wrong. No command can repair that, so the report must point to the node and the cause. */
import * as assert from "node:assert/strict";

import { members } from "../../../clients/swarm";
import { shiftClock } from "../../../faults/host";
import { DEAF, drop, type Dropped } from "../../../faults/network";
import type { Case, Cases } from "../../../fixtures/status-cases";
import type { Cluster } from "../../../fixtures/status-cluster";
import { problemsText, subjectOf } from "./advice";
import { app, isHealthy, onNode, repair } from "./cluster";
import { remember } from "./unchanged";
import { deploy, reconcile, type Report, statusSays, succeeds } from "./user";

const MANAGERS = ["manager-0", "manager-1", "manager-2"];
const NO_VPC: Dropped = { arriving: ["iifname eth1"], leaving: ["oifname eth1"] };
const HALF_LOST: Dropped = { arriving: ["iifname eth1 numgen random mod 100 < 50"] };

/** Returns the check that a report has a problem with this node and this cause. */
const pointsTo =
  (node: string, cause: RegExp) =>
  ({ problems }: Report): void =>
    assert.ok(
      problems.some(problem => subjectOf(problem) === node && cause.test(problemsText([problem]))),
      `no problem of ${node} matches ${cause}`,
    );

const pointsToNetwork = (node: string) => pointsTo(node, new RegExp(`Check the network of ${node}`));

/** Returns the check that a report makes no wrong guess, and advises no restart of a healthy manager. */
const blamesOnly =
  (node: string) =>
  ({ problems }: Report): void => {
    assert.doesNotMatch(problemsText(problems), /reserved IP was moved|overloaded|original MTU/);
    for (const [advice] of problemsText(problems).matchAll(/Check the network of [^:]*/g))
      assert.ok(advice.includes(node), `${advice}, but the fault is on ${node}`);

    const ofOthers = problems.filter(problem => subjectOf(problem) !== node);
    assert.doesNotMatch(problemsText(ofOthers), /reboot|power-cycle|restart docker/i);
  };

async function leaderOf({ world }: Cluster): Promise<string> {
  const leader = (await members(world)).find(({ isLeader }) => isLeader);
  return world.nodes.find(({ nodeId }) => nodeId === leader?.id)?.name ?? assert.fail("there is no leader");
}

/** https://github.com/moby/moby/issues/34466 */
const cutOff =
  (name: string, dropped: Dropped): Case =>
  async cluster => {
    const { world } = cluster;
    const nothingIsReset = await remember(cluster, MANAGERS, "membership", "engine");
    const heal = await drop(world, world.node(name), dropped);
    try {
      await statusSays(cluster, pointsToNetwork(name), blamesOnly(name));
      if (name === "manager-0") await releaseAdvisesStatus(cluster);
      await reconcile(cluster);
      await nothingIsReset();
    } finally {
      await heal();
    }

    await repair(cluster);
    // The edits are still in the configuration.
    succeeds(await deploy(cluster));
    await isHealthy(cluster);
    await nothingIsReset();
  };

async function releaseAdvisesStatus(cluster: Cluster): Promise<void> {
  await cluster.configure({ stacks: app(Math.round(Date.now() / 1000)) });
  const { succeeded, output } = await deploy(cluster);
  assert.ok(!succeeded, "a manager without a leader has deployed a release");
  assert.match(output, /sees no leader/);
  assert.match(output, /digitalocean-swarm status/);
  assert.doesNotMatch(output, /swarm has no leader|generation|quorum is lost/);
}

/** https://github.com/moby/swarmkit/issues/2949 */
const packetLoss: Case = async cluster => {
  const { world } = cluster;
  const leader = await leaderOf(cluster);
  const heal = await drop(world, world.node(leader), HALF_LOST);
  try {
    // Each run of `status` loses other packets.
    for (let run = 0; run < 3; run++) await statusSays(cluster, pointsToNetwork(leader), blamesOnly(leader));
  } finally {
    await heal();
  }
  await repair(cluster);
};

/** https://github.com/docker/for-linux/issues/400 */
const wrongClock: Case = async cluster => {
  const { world } = cluster;
  const heal = await shiftClock(world, world.node("worker-0"), -24);
  try {
    await statusSays(cluster, pointsTo("worker-0", /clock/), blamesOnly("worker-0"));

    // The worker must now connect to another manager, whose certificate seems to be from the future.
    await onNode(cluster, await leaderOf(cluster), "systemctl restart docker");
    await world.eventually(120, "the managers to have a leader", () => leaderOf(cluster));
    await statusSays(cluster, pointsTo("worker-0", /clock/), blamesOnly("worker-0"));
  } finally {
    await heal();
  }
  await repair(cluster);
};

export const CUT_OFF_MANAGER: Cases = {
  "cut-off-first-manager": cutOff("manager-0", NO_VPC),
  "cut-off-other-manager": cutOff("manager-1", NO_VPC),
  "blocked-first-manager": cutOff("manager-0", DEAF),
  "blocked-other-manager": cutOff("manager-1", DEAF),
  "packet-loss": packetLoss,
  "wrong-clock": wrongClock,
};
