import * as assert from "node:assert/strict";

import { findSecrets, outputSecrets } from "../../clients/secrets";
import { must } from "../../faults/fault";
import { drop, NO_NEW_CONNECTIONS } from "../../faults/network";
import { secured } from "../../fixtures/secured-cluster";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

/** The secrets audit, with every secret that there can be and with Commands that fail. */
export const SECRETS: readonly Scenario[] = [
  {
    name: "security: no secret in logs, previews, errors of failed commands, state, processes, journal or user data",
    run: audit,
  },
];

async function audit(world: World): Promise<void> {
  const base = { ...(await secured(world)), swarm: { autolock: true } };
  const logs: Record<string, string> = { "the log of up": (await world.up(base)).log };
  assert.deepEqual(Object.keys(outputSecrets(world)).sort(), [
    "dockerApi.key",
    "managerToken",
    "sshPrivateKey",
    "unlockKey",
    "workerToken",
  ]);
  // Each of these edits changes the secrets that are sent, so the preview shows a difference for it.
  const changed = { ...base, dockerApi: { renewal: 1 }, swarm: { autolock: true, reconcile: "audit" } };
  logs["the preview"] = (await world.driver.preview(world.config(changed))).log;
  logs["the log of a join that failed"] = await failedJoin(world, base);
  logs["the log of a Docker API that failed"] = await failedApi(world, changed);
  logs["the log of the up that mended it"] = (await world.up(changed)).log;
  assert.deepEqual(await findSecrets(world, logs), []);
  await provesToFind(world);
}

async function failedJoin(world: World, base: object): Promise<string> {
  const node = world.node("worker-1");
  await must(world, node, "docker swarm leave");
  const heal = await drop(world, node, NO_NEW_CONNECTIONS);
  const log = await world.upFails({ ...base, swarm: { autolock: true, reconcile: "while-cut-off" } });
  assert.match(log, /worker-1: error: .*2377/);
  await heal();
  return log;
}

async function failedApi(world: World, changed: object): Promise<string> {
  const node = world.node("manager-1");
  await world.inside(
    node,
    `cp -a /etc/docker/daemon.json /root/daemon.json; echo '{"hosts": []}' >/etc/docker/daemon.json`,
  );
  const log = await world.upFails({ ...changed });
  assert.match(log, /manager-1: error: \/etc\/docker\/daemon.json has "hosts"/);
  await world.inside(
    node,
    "rm /etc/docker/daemon.json; mv /root/daemon.json /etc/docker/daemon.json 2>/dev/null || true",
  );
  return log;
}

/** Asserts that the search finds what is there: a token in a log, in a file and in the arguments of a process. */
async function provesToFind(world: World): Promise<void> {
  const token = world.output("workerToken");
  const node = world.node("worker-0");
  await world.inside(
    node,
    `echo ${token} >/tmp/planted; (exec -a ${world.output("managerToken")} sleep 60) >/dev/null 2>&1 &`,
  );
  const found = await findSecrets(world, { "a log": `it says ${token}` });
  await world.inside(node, "rm /tmp/planted; pkill -f '^SWMTKN'");
  assert.deepEqual(found, [
    "workerToken in a log",
    "workerToken in worker-0: processes, journal, logs, history, temporary files",
    "managerToken in worker-0: processes, journal, logs, history, temporary files",
  ]);
}
