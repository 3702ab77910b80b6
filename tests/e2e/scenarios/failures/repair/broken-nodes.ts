/** One node is broken, while the other managers have a leader. */
import * as assert from "node:assert/strict";

import { startCommand } from "../../../clients/commands";
import { powerOff } from "../../../faults/host";
import { containersOf, exported } from "../../../fixtures/data";
import type { Case, Cases } from "../../../fixtures/status-cases";
import type { Cluster } from "../../../fixtures/status-cluster";
import { problemsText } from "./advice";
import {
  hasCurrentTokens,
  isHealthy,
  moveData,
  onNode,
  repair,
  START_DOCKER,
  STOP_DOCKER,
  SWARM_FOLDER,
} from "./cluster";
import { recovers } from "./damage";
import { followStatus, outputOf } from "./follow";
import { nodesExcept, remember } from "./unchanged";
import { deploy, raise, reconcile, setSwarm, statusSays, succeeds } from "./user";

async function powerCycle({ world }: Cluster, name: string): Promise<void> {
  const powerOn = await powerOff(world, world.node(name));
  await powerOn();
}

async function isBroken(cluster: Cluster, name: string): Promise<void> {
  assert.ok(!(await recovers(cluster, name)), `${name} works, although the case has broken it`);
}

const healthyCluster: Case = async cluster => {
  const isUnchanged = await remember(cluster, nodesExcept(cluster), "tasks", "engine");
  const reconciled = await reconcile(cluster);
  succeeds(reconciled);
  assert.match(reconciled.output, /\nDone in \d+ s: reconciled the nodes\.$/);
  await isUnchanged();
  await cluster.isClean();
  await hasCurrentTokens(cluster);
};

const removedNode: Case = async cluster => {
  const { world } = cluster;
  await world.onControl(`docker node rm --force ${world.node("worker-0").nodeId}`);
  await statusSays(
    cluster,
    ({ problems }) => assert.match(problemsText(problems), /worker-0/),
    ({ output }) => assert.doesNotMatch(output, /is gone|deleteData|volumes (restore|import)/),
  );
  await repair(cluster);
};

/** The droplet keeps its ID, its addresses and its host key, and loses all that Docker has stored. */
const rebuiltDroplet: Case = async cluster => {
  const { world } = cluster;
  const archive = await exported(world, "volumes export --stop app_db");
  await onNode(
    cluster,
    "manager-0",
    `${STOP_DOCKER} && rm -rf /var/lib/docker/{swarm,volumes,engine-id,network,containers} /root/swarm-* \
       /var/lib/digitalocean-swarm/{membership,recorded*,written}`,
  );
  await powerCycle(cluster, "manager-0");
  await isBroken(cluster, "manager-0");

  const offersChoice = /volumes import app_db/;
  const rounds = await followStatus(cluster, {
    until: ({ succeeded, problems }) => succeeded || problemsText(problems).includes("volumes import app_db"),
  });
  const hasNotStarted = async () => {
    assert.deepEqual(await containersOf(world, "app_db"), [], "the database runs without its data");
    for (const node of nodesExcept(cluster))
      assert.equal(await onNode(cluster, node, "docker ps --all --quiet --filter name=app_db"), "");
  };
  await hasNotStarted();
  assert.match(outputOf(rounds), /app_db/, "the deployment does not mention the lost volume");

  // Another deployment is no choice.
  await reconcile(cluster);
  await hasNotStarted();
  await statusSays(cluster, ({ problems }) => {
    for (const choice of [offersChoice, /volumes restore/, /`deleteData`/])
      assert.match(problemsText(problems), choice);
  });

  const { exitCode, all } = await startCommand(world, ["volumes", "import", "app_db"], { input: archive });
  assert.equal(exitCode, 0, all);
  await repair(cluster);
  // The import may have chosen another node.
  await moveData(world, "app_db", "manager-0");
};

/** https://github.com/moby/moby/issues/29180 */
const restoredManager: Case = async cluster => {
  await onNode(cluster, "manager-1", `cp -a ${SWARM_FOLDER} /root/swarm.backup`);
  await cluster.world.onControl("echo x | docker config create note - && docker config rm note");
  await onNode(
    cluster,
    "manager-1",
    `${STOP_DOCKER} && rm -r ${SWARM_FOLDER} && mv /root/swarm.backup ${SWARM_FOLDER}`,
  );
  await powerCycle(cluster, "manager-1");
  await isBroken(cluster, "manager-1");

  await statusSays(cluster, ({ problems }) =>
    assert.match(problemsText(problems), /manager-1.*tocommit\(\d+\) is out of range/),
  );
  await repair(cluster);
};

/** https://github.com/moby/moby/issues/42660 */
const expiredCertificate: Case = async cluster => {
  const day = (offset: string) => `$(date --utc --date '${offset}' +%Y%m%d000000Z)`;
  const certificate = `${SWARM_FOLDER}/certificates/swarm-node.crt`;
  // Only a known CA can sign an old certificate.
  await onNode(
    cluster,
    "manager-0",
    `cd /root && openssl ecparam -name prime256v1 -genkey -noout -out ca.key &&
     openssl req -x509 -new -key ca.key -subj /CN=swarm-ca -not_before ${day("-1 year")} -not_after ${day("10 years")} \
       -addext keyUsage=critical,keyCertSign,cRLSign -out ca.crt &&
     docker swarm ca --rotate --quiet --ca-cert ca.crt --ca-key ca.key`,
  );
  await raise(cluster, "managerTokenRotation");
  succeeds(await deploy(cluster));

  await onNode(
    cluster,
    "manager-0",
    `cd /root && ${STOP_DOCKER} &&
     openssl x509 -in ${certificate} -CA ca.crt -CAkey ca.key -not_before ${day("-100 days")} -not_after ${day("-10 days")} -out old.crt &&
     cat old.crt >${certificate} && { ${START_DOCKER}; }`,
  );
  await isBroken(cluster, "manager-0");
  await repair(cluster);
};

/** A start of Docker is all that the manager needs, and that start locks the manager. */
const autolock: Case = async cluster => {
  await setSwarm(cluster, { autolock: true });
  succeeds(await deploy(cluster));

  for (const name of ["manager-1", "manager-0"]) {
    const keepsItsState = await remember(cluster, [name], "membership");
    await onNode(cluster, name, STOP_DOCKER);
    succeeds(await reconcile(cluster));
    assert.equal(await onNode(cluster, name, "docker info --format '{{.Swarm.LocalNodeState}}'"), "active");
    await keepsItsState();
    await isHealthy(cluster);
  }

  await setSwarm(cluster, { autolock: false });
  succeeds(await deploy(cluster));
};

export const BROKEN_NODES: Cases = {
  "healthy-cluster": healthyCluster,
  "removed-node": removedNode,
  "restored-manager": restoredManager,
  "expired-certificate": expiredCertificate,
  "rebuilt-droplet": rebuiltDroplet,
  autolock,
};
