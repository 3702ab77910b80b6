/** Clusters of one droplet, in an account whose API lags and fails as users of DigitalOcean have reported. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import type { StateResource } from "../../../../../commands/pulumi/state";
import { CliDriver } from "../../../../../lab/drivers/cli";
import { ask } from "../../../clients/account-api";
import { wellFormed } from "../../../clients/swarm";
import { DOMAIN } from "../../../fixtures/ingress-app/app";
import { needs, type Scenario } from "../../../runner/scenario";
import type { World } from "../../../runner/world";
import { FAILED_CREATIONS } from "./failed-creations";
import { LOST_ASSIGNMENTS } from "./lost-assignments";
import { assertNothingLeft, countRequests, HOUR, inAccount, ONE_NODE, row, shell } from "./user";

const OWN_PROVIDER = path.resolve(__dirname, "own-provider-program.ts");
/** The provider reads a new droplet at least every 10 seconds, so it sees this lag. */
const LATE_ADDRESSES = { addressLagMs: 20_000 };

export const REAL_API: readonly Scenario[] = [
  {
    name: "real API: one `up` creates a cluster despite a late IP, late addresses and refused assignments, and a slow deletion ends too",
    run: lagsTogether,
  },
  {
    name: "real API: after each failed creation, the advice leads on, and no DNS record gets an empty address",
    account: "new",
    run: afterFailedCreations,
  },
  {
    name: "real API: the next deployment adopts an assignment of a reserved IP that Pulumi has not recorded",
    run: afterLostAssignments,
  },
  {
    name: "real API: a user's own provider makes every resource, and reads late addresses",
    run: withOwnProvider,
  },
];

/** The token is only in the environment, and is replaced after the first update. */
async function lagsTogether(world: World): Promise<void> {
  const config = world.config(ONE_NODE);
  const tokenless = Object.fromEntries(
    Object.entries(config).filter(([key]) => key !== "digitalocean:token"),
  );
  const first = { env: { DIGITALOCEAN_TOKEN: "the-first-token" } };
  const second = { env: { DIGITALOCEAN_TOKEN: "the-second-token" } };
  await world.lab.behave({
    ...LATE_ADDRESSES,
    reservedIpLagMs: 5000,
    assignmentFailures: ["refused", "errored", "action-missing"],
    removalMs: 75_000,
    releaseLagMs: HOUR,
  });

  world.hasRun = true;
  const { log, outputs } = await world.driver.up(tokenless, { ...first, onOutput: world.report });
  world.adopt(JSON.stringify(outputs));
  await wellFormed(world);
  const [droplet] = await world.lab.droplets();
  assert.deepEqual(await inAccount(world, "reserved IP"), [world.output("controlEndpoint")]);
  assert.equal(world.node("manager-0").publicAddress, droplet?.publicAddress);
  // The lab's log also has the requests of earlier scenarios.
  const assignment = new RegExp(` POST /v2/reserved_ips/${world.output("controlEndpoint")}/actions`);
  assert.equal(await countRequests(world, assignment), 3);
  assert.doesNotMatch(log, /keeps publicAddress/);
  const state = await resourcesOf(world);
  assert.equal(state.find(({ type }) => type.endsWith(":Droplet"))?.outputs?.ipv4Address, "");
  assert.doesNotMatch(JSON.stringify(state), /the-first-token/);
  assert.match(String(state.find(({ type }) => type.endsWith(":ReservedIp"))?.provider), /-reserved-ips::/);
  row("a new reserved IP is 404 for 5 s", "succeeds", "none", "only the cluster's IP");
  row("a droplet has no addresses for 20 s", "succeeds", "none", "only the cluster");
  row("assignments are refused, errored, or lack their action", "succeeds", "none", "only the cluster");

  // The state still lacks the addresses in the first of these updates.
  for (const refresh of [false, true]) {
    const { changes } = await world.driver.up(tokenless, { ...second, refresh, onOutput: world.report });
    assert.deepEqual([changes.create, changes.replace, changes.delete], [0, 0, 0]);
    if (!refresh) assert.equal(changes.update, 0);
  }

  const destroy = (flag = "") => shell(world, `pulumi destroy --yes ${flag}`, second.env);
  await assert.rejects(destroy(), /timeout while waiting for state to become 'Not Found'/);
  await world.eventually(60, "the droplet to be gone", async () =>
    assert.deepEqual(await world.lab.droplets(), []),
  );
  await assert.rejects(destroy("--refresh"), /Error deleting reserved IP.*pending event/);
  assert.equal((await inAccount(world, "reserved IP")).length, 1);

  await world.lab.behaveAsUsual();
  await destroy();
  await assertNothingLeft(world);
  row("a deletion takes 75 s", "`destroy` times out", "`destroy --refresh`", "nothing");
  row("the release of the IP is refused", "`destroy` fails", "`destroy` again", "nothing");
}

/** A cluster meets each failure in turn, in the order in which its resources are created. */
async function afterFailedCreations(world: World): Promise<void> {
  needs("traefik");
  await world.selection.once(DOMAIN, () => ask(world, "POST", "domains", { name: DOMAIN }));
  await world.selection.runSteps(FAILED_CREATIONS, step => step(world));

  await world.destroy();
  await ask(world, "DELETE", `domains/${DOMAIN}`);
  await assertNothingLeft(world);
}

async function afterLostAssignments(world: World): Promise<void> {
  await world.selection.runSteps(LOST_ASSIGNMENTS, step => step(world));
  await world.destroy({ refresh: true });
  await assertNothingLeft(world);
}

async function withOwnProvider(world: World): Promise<void> {
  await world.use(OWN_PROVIDER);
  await world.lab.behave({ ...LATE_ADDRESSES, assignmentFailures: ["refused"] });
  // Without a default provider, a query that does not use the user's provider fails.
  const config = { ...world.config(ONE_NODE), "pulumi:disable-default-providers": ["digitalocean"] };
  world.hasRun = true;
  await world.driver.up(config, { onOutput: world.report });

  const state = await resourcesOf(world);
  const [mine, ...others] = state.filter(({ type }) => type === "pulumi:providers:digitalocean");
  assert.deepEqual(others, []);
  for (const { urn, provider } of state.filter(({ type }) => type.startsWith("digitalocean:")))
    assert.equal(provider, `${mine?.urn}::${mine?.id}`, urn);

  await world.destroy();
  await assertNothingLeft(world);
}

/** Returns the resources of the state, with their secrets in clear text. */
async function resourcesOf(world: World): Promise<(StateResource & { readonly provider?: string })[]> {
  assert.ok(world.driver instanceof CliDriver);
  return ((await world.driver.exportState()).deployment as { resources: StateResource[] }).resources;
}
