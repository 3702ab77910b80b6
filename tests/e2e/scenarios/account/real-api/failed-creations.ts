/** Steps that take a cluster through the failures of its creation. Each step follows the advice of `deploy`. */
import * as assert from "node:assert/strict";

import { ask, type Balancer } from "../../../clients/account-api";
import { command } from "../../../clients/commands";
import { DOMAIN } from "../../../fixtures/ingress-app/app";
import { loadImage } from "../../../fixtures/public-images/images";
import type { World } from "../../../runner/world";
import { configure, deployFails, follow, HOUR, inAccount, ONE_NODE, row } from "./user";

const KEY_ADVICE = /doctl compute ssh-key delete ([\da-f:]{47})/;

export const FAILED_CREATIONS = { sshKey, reservedIp, droplets, balancer };

/** Makes the next creation of this kind take effect, and answers it with a gateway's timeout. */
function timeOutNextCreation(world: World, kind: string): Promise<void> {
  return world.lab.setFault({ method: "POST", path: `^/v2/${kind}$`, status: 504, executed: true });
}

/**
 * The provider waits 20 minutes for a droplet that never starts. This ends that wait at its second read, and leaves the same
 * state.
 * @param except - The ID of a droplet whose reads do not count.
 */
function shortenWaitForDroplet(world: World, except = 0): Promise<void> {
  const message = "The test ends the provider's wait.";
  return world.lab.setFault({
    method: "GET",
    path: `^/v2/droplets/(?!${except}$)\\d+$`,
    status: 400,
    after: 1,
    message,
  });
}

/** The cluster has no reserved IP, because Pulumi may stop at the key's error before or after it reserves the IP. */
async function sshKey(world: World): Promise<void> {
  await configure(world, { ...ONE_NODE, controlEndpoint: "firstManager" });
  await world.lab.behave({ keyLagMs: HOUR });
  const [, fingerprint] = KEY_ADVICE.exec(await deployFails(world)) ?? assert.fail("no advice");
  await world.lab.behaveAsUsual();

  // The user ignores the advice.
  const second = await deployFails(world);
  assert.match(second, /already in use/);
  assert.equal(KEY_ADVICE.exec(second)?.[1], fingerprint);
  await ask(world, "DELETE", `account/keys/${fingerprint}`);
  row("a new SSH key is 404", "fails with advice", "`doctl compute ssh-key delete`, `deploy`", "nothing");
  await world.destroy();
}

async function reservedIp(world: World): Promise<void> {
  await configure(world, ONE_NODE);
  await world.lab.behave({ reservedIpLagMs: HOUR });
  assert.match(await deployFails(world), /may have reserved an IP[^]*orphans/);
  await world.lab.behaveAsUsual();
  const [lostIp = "none"] = await inAccount(world, "reserved IP");
  assert.ok((await command(world, "orphans")).includes(lostIp));
  await ask(world, "DELETE", `reserved_ips/${lostIp}`);
  row("a new reserved IP is 404 for over 10 s", "fails with advice", "delete the IP, `deploy`", "nothing");

  // The provider repeats the request for the IP.
  await timeOutNextCreation(world, "reserved_ips");
  await command(world, "deploy --yes");
  const [spareIp = "none", usedIp = "none"] = await inAccount(world, "reserved IP");
  const orphans = await command(world, "orphans");
  assert.deepEqual([orphans.includes(spareIp), orphans.includes(usedIp)], [true, false]);
  await ask(world, "DELETE", `reserved_ips/${spareIp}`);
  row("504 after an IP was reserved", "creates the IP", "none", "a second IP, which `orphans` lists");
  await world.destroy();
}

async function droplets(world: World): Promise<void> {
  await configure(world, ONE_NODE);
  await world.lab.behave({ dropletsVanish: true });
  await shortenWaitForDroplet(world);
  const first = await deployFails(world);
  assert.match(first, /to become ready[^]*pulumi up.* --refresh/);
  const vanished = await deployFails(world);

  // The advice creates another droplet, which stays `new`.
  await world.lab.behave({ dropletsVanish: false, creationMs: [HOUR] });
  await shortenWaitForDroplet(world, Number(/droplet \((\d+)\)/.exec(first)?.[1]));
  await assert.rejects(follow(world, vanished), /to become ready/);
  assert.equal((await world.lab.droplets()).length, 1);
  row("a droplet vanishes", "fails with advice", "`pulumi up --refresh`", "nothing");

  await configure(world, { ...ONE_NODE, timeouts: { ssh: 10 } });
  const stuck = await deployFails(world);
  const [, id] = /has not reported the addresses[^]*doctl compute droplet delete (\d+)/.exec(stuck) ?? [];
  await ask(world, "DELETE", `droplets/${id}`);
  await world.lab.behaveAsUsual();
  await world.eventually(60, "the droplet to be gone", async () =>
    assert.deepEqual(await world.lab.droplets(), []),
  );

  await configure(world, ONE_NODE);
  await timeOutNextCreation(world, "droplets");
  await follow(world, stuck);
  row("a droplet stays `new`", "fails with advice", "delete the droplet, `pulumi up --refresh`", "nothing");

  const [, orphan] = /\/v2\/(droplets\/\d+)/.exec(await command(world, "orphans", 1)) ?? [];
  await ask(world, "DELETE", String(orphan));
  await world.eventually(60, "the second droplet to be gone", async () =>
    assert.equal((await world.lab.droplets()).length, 1),
  );
  row("504 after a droplet was created", "succeeds", "none", "a second droplet, which `orphans` lists");
}

async function balancer(world: World): Promise<void> {
  const balancers = async () =>
    (await ask<{ load_balancers: Balancer[] }>(world, "GET", "load_balancers")).load_balancers;
  const addressesInDns = async () => {
    const path = `domains/${DOMAIN}/records`;
    const answer = await ask<{ domain_records: { type: string; data: string }[] }>(world, "GET", path);
    return [...new Set(answer.domain_records.filter(({ type }) => type === "A").map(({ data }) => data))];
  };

  const nodes = await world.lab.droplets();
  await loadImage(world, "traefik", "v3.7", nodes);
  await loadImage(world, "haproxy", "3.0-alpine", nodes);
  await configure(world, { ...ONE_NODE, ingress: { domain: DOMAIN } });
  await world.lab.behave({ balancersFail: true });
  await timeOutNextCreation(world, "load_balancers");
  assert.match(await deployFails(world), /must be unique[^]*orphans/);
  const [, orphan] = /load balancer \S+ \((\S+)\)/.exec(await command(world, "orphans")) ?? [];
  await ask(world, "DELETE", `load_balancers/${orphan}`);
  row(
    "504 after a load balancer was created",
    "fails with advice",
    "`orphans`, delete the load balancer, `deploy`",
    "nothing",
  );

  assert.match(await deployFails(world), /to become active[^]*pulumi up.* --replace/);
  await world.lab.behaveAsUsual();
  const again = await deployFails(world);
  assert.match(again, /the load balancer has not started/);
  assert.deepEqual(await addressesInDns(), []);

  await follow(world, again);
  assert.deepEqual(
    (await balancers()).map(({ status, ip }) => [status, ip]),
    (await addressesInDns()).map(address => ["active", address]),
  );
  row("a load balancer fails to start", "fails with advice", "`pulumi up --replace URN`", "nothing");
}
