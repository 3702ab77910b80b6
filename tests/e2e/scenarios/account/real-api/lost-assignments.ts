/** Steps in which DigitalOcean assigns a reserved IP, and Pulumi does not record that. They build on each other. */
import * as assert from "node:assert/strict";

import { ask, askToAct } from "../../../clients/account-api";
import { command } from "../../../clients/commands";
import { wellFormed } from "../../../clients/swarm";
import { failing, type World } from "../../../runner/world";
import { managers } from "../../cluster/configs";
import { configure, countRequests, deployFails, ONE_NODE, row } from "./user";

const ACCEPTED_ASSIGNMENT = / 201 POST \/v2\/reserved_ips\/\S+\/actions/;
const REPLACED = { ...ONE_NODE, managers: managers(1, { revision: "r2" }) };
const WITH_WORKER = { ...REPLACED, workers: { web: { count: 1, reservedIps: true } } };

export const LOST_ASSIGNMENTS = { staleRead, serverError, interruption, unassigned };

/** Deploys, and asserts that the node's IP is adopted, and that a further update changes nothing. Returns the screen. */
async function adopts(world: World, config: Record<string, unknown>, node: string): Promise<string> {
  const screen = await command(world, "deploy --yes", 0, { env: await world.lab.visitorEnvironment() });
  assert.match(screen, /importing ReservedIpAssignment/);
  assert.doesNotMatch(screen, /outside of Pulumi/);
  assert.match(await command(world, "status"), /Nothing is wrong/);
  await world.unchanged(config);
  await wellFormed(world);

  const { reservedIp = world.output("controlEndpoint"), hostname } = world.node(node);
  const answer = await ask<{ reserved_ip: { droplet?: { name: string } } }>(
    world,
    "GET",
    `reserved_ips/${reservedIp}`,
  );
  assert.equal(answer.reserved_ip.droplet?.name, hostname);
  return screen;
}

async function staleRead(world: World): Promise<void> {
  await configure(world, ONE_NODE);
  await world.lab.behave({ assignmentFailures: ["stale-read"] });
  assert.match(await deployFails(world), /nil state[^]*adopts the assignment/);

  await adopts(world, ONE_NODE, "manager-0");
  row("the read after an assignment is stale", "fails with advice", "`deploy`", "only the cluster");
}

/** The state still has the assignment to the old manager. */
async function serverError(world: World): Promise<void> {
  await configure(world, REPLACED);
  await world.lab.setFault({
    method: "POST",
    path: "^/v2/reserved_ips/.*/actions$",
    status: 504,
    executed: true,
  });
  assert.match(await deployFails(world), /already assigned[^]*adopts the assignment/);

  await adopts(world, REPLACED, "manager-0-r2");
  assert.equal((await world.lab.droplets()).length, 1);
  row("504 after an IP has moved to a new manager", "fails with advice", "`deploy`", "only the cluster");
}

async function interruption(world: World): Promise<void> {
  const accepted = await countRequests(world, ACCEPTED_ASSIGNMENT);
  const stop = new AbortController();
  const update = failing("up", world.up(WITH_WORKER, { kill: stop.signal }));
  await world
    .eventually(600, "the worker's IP to be assigned", async () =>
      assert.ok((await countRequests(world, ACCEPTED_ASSIGNMENT)) > accepted),
    )
    .finally(() => stop.abort());
  await update;
  await world.driver.cancel();

  assert.doesNotMatch(await adopts(world, WITH_WORKER, "web-0"), /unused copy of [^.]*web-0\b/);
  row("Pulumi is killed during an assignment", "is killed", "`pulumi cancel`, `deploy`", "only the cluster");
}

/** The state has the IP and the droplet, but not their assignment, and DigitalOcean does not have that assignment either. */
async function unassigned(world: World): Promise<void> {
  await askToAct(world, `reserved_ips/${world.node("web-0").reservedIp}`, { type: "unassign" });
  await world.driver.refresh();

  const { steps } = await world.up(WITH_WORKER);
  const assignments = steps.filter(({ urn }) => urn.endsWith(":ReservedIpAssignment::swarm-web-0"));
  assert.deepEqual(
    assignments.map(({ op }) => op),
    ["create"],
  );
}
