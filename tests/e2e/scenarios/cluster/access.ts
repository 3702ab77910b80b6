import * as assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import * as path from "node:path";

import { execute, login, ssh } from "../../../../lab/ssh";
import { ask } from "../../clients/account-api";
import { wellFormed } from "../../clients/swarm";
import { AppStack } from "../../fixtures/app-stack";
import { makeBastion, pair } from "../../fixtures/bastion";
import { sleeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "./configs";

const SMALL = { managers: managers(1), workers: workers(1) };
/** A script that takes the place of sshd for one connection, and closes it as a restarting sshd does. */
const BREAK_NEXT_LOGIN = `systemctl stop ssh.socket ssh.service
  systemd-run --property 'ExecStopPost=systemctl --no-block start ssh' python3 -c 'import socket; socket.create_server(("", 22)).accept()'`;
const COMPOSE = { services: { one: sleeper() } };
const LATE_KEYS = path.resolve(__dirname, "late-keys-program.ts");

/** Scenarios about SSH: keys, agents, users, ports and bastions. Each needs an account without a cluster. */
export const ACCESS: readonly Scenario[] = [
  {
    name: "a key of the account is used by its id or fingerprint and survives destroy; ids may be numbers; an SSH agent does no harm; idle connections are closed",
    async run(world) {
      const { publicKey, privateKey, fingerprint } = pair();
      const keyId = await addKey(world, "me@laptop", publicKey);
      // This is DigitalOcean's own error, which docs/troubleshooting.md explains.
      const again = await world.upFails({ ...SMALL, ssh: { publicKey, privateKey } });
      assert.match(again, /SSH Key is already in use on your account/);
      const unknown = await world.upFails({ ...SMALL, ssh: { existingKey: 1, privateKey } });
      assert.match(unknown, /ssh\.existingKey: 1 is not a key of the account/);
      assert.deepEqual(await world.lab.droplets(), []);

      // `pulumi config set --path` stores ids as numbers.
      const image = await imageId(world, "ubuntu-22-04-x64");
      const additionalKeys = [await addKey(world, "ci", pair().publicKey)];
      const config = (existingKey: number | string) => ({
        managers: managers(1, { labels: { tier: 1, ssd: true } }),
        workers: workers(1, { image, revision: 2 }),
        ssh: { existingKey, privateKey, additionalKeys },
      });
      await withAgent(world, env => world.up(config(keyId), { env }));
      const seen = await wellFormed(world);
      assert.equal(seen.find(({ role }) => role === "manager")?.labels.tier, "1");
      assert.equal(world.output("sshPrivateKey"), privateKey);
      const { log, changes } = await world.up(config(fingerprint));
      assert.doesNotMatch(log, /keeps image/);
      assert.deepEqual({ ...changes, same: 0 }, { create: 0, update: 0, replace: 0, delete: 0, same: 0 });
      const line = privateKey.split("\n")[2] ?? "";
      assert.ok(
        line.length > 16 && !(await world.driver.storedState()).includes(line),
        "the key is in the state",
      );
      await closesIdleConnections(world);
      await world.destroy();
      for (const id of [keyId, ...additionalKeys]) await ask(world, "DELETE", `account/keys/${id}`);
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "keys that are Outputs and do not match are refused before any droplet is created",
    async run(world) {
      await world.use(LATE_KEYS);
      const log = await world.upFails({
        ...SMALL,
        ssh: { publicKey: pair().publicKey, privateKey: pair().privateKey },
      });
      const said = 'SwarmCluster "swarm": 1 error in the arguments';
      assert.ok(log.includes(said), log);
      assert.match(log, /ssh\.publicKey: is not the public key of `privateKey`/);
      assert.doesNotMatch(log, /error serializing|Dial \d/);
      assert.deepEqual(await world.lab.droplets(), []);
    },
  },
  {
    name: "sshd on another port, and another user than root with sudo: the cluster forms, a stack is deployed, and root cannot log in",
    async run(world) {
      await world.up({ ...SMALL, ssh: { port: 2222, user: "ops" } });
      await wellFormed(world);
      assert.equal(world.output("dockerHost"), `ssh://ops@${world.output("controlEndpoint")}:2222`);
      assert.equal(await world.onControl("id --user --name"), "ops");
      assert.equal(await world.onControl("sudo -n id --user --name"), "root");
      await assert.rejects(ssh({ ...world.target(), user: "root" }, "true"), /unable to authenticate/);
      await assert.rejects(ssh({ ...world.target(), port: 22 }, "true"), /dial tcp .*:22: /);
      // The agent of DigitalOcean's web console reads this file alone.
      assert.equal(await world.onControl("grep ^Port /etc/ssh/sshd_config"), "Port 2222");
      await new AppStack(world).up(COMPOSE);
    },
  },
  {
    name: "nodes behind a bastion: its address alone is in `firewall.sshFrom`, every connection goes through it, and a login that breaks off is repeated",
    async run(world) {
      const bastion = await makeBastion(world);
      const { host, hostKey } = bastion.target;
      const proxy = { host, hostKey, privateKey: bastion.target.privateKey };
      const firewall = { sshFrom: [`${host}/32`] };
      const config = { ...SMALL, firewall, ssh: { proxy } };
      const other = { ...config, ssh: { proxy: { ...proxy, hostKey: pair().publicKey } } };
      const log = await world.upFails({ ...other, timeouts: { ssh: 1 } });
      assert.match(log, /proxy: after 11 failed attempts: ssh: handshake failed: /);
      await world.up(config);
      await assert.rejects(ssh(world.target(), "true"), /i\/o timeout/);
      world.bastion = bastion.target;
      await wellFormed(world);
      const app = new AppStack(world);
      await app.up(COMPOSE);
      await app.destroy();

      assert.equal((await world.inside(world.node("worker-0"), BREAK_NEXT_LOGIN)).code, 0);
      const reconciled = { ...config, swarm: { reconcile: "again" } };
      assert.match((await world.up(reconciled)).log, /worker-0.*retrying/);
      await world.up({ ...reconciled, workers: workers(0) });
      await wellFormed(world);
    },
  },
];

/** Adds an SSH key to the account, and returns its id. */
async function addKey(world: World, name: string, publicKey: string): Promise<number> {
  const body = { name, public_key: publicKey };
  return (await ask<{ ssh_key: { id: number } }>(world, "POST", "account/keys", body)).ssh_key.id;
}

async function imageId(world: World, slug: string): Promise<number> {
  const { images } = await ask<{ images: { id: number; slug: string }[] }>(
    world,
    "GET",
    "images?type=distribution&per_page=200",
  );
  return images.find(image => image.slug === slug)?.id ?? assert.fail(`there is no image ${slug}`);
}

/** Calls `act` with the environment variables of an SSH agent that has no keys. */
async function withAgent(
  world: World,
  act: (env: Record<string, string>) => Promise<unknown>,
): Promise<void> {
  const socket = path.join(world.dir, "agent.sock");
  const agent = createServer(client => {
    client.on("error", () => undefined);
    // SSH_AGENT_IDENTITIES_ANSWER with no key: RFC draft-miller-ssh-agent, 3.5.
    client.on("data", () => client.write(Buffer.from([0, 0, 0, 5, 12, 0, 0, 0, 0])));
  });
  await new Promise<void>(resolve => agent.listen(socket, resolve));
  try {
    await act({ SSH_AUTH_SOCK: socket });
  } finally {
    agent.close();
  }
}

/** Asserts that a manager closes an idle SSH connection, but not while the connection runs a command. */
async function closesIdleConnections(world: World): Promise<void> {
  assert.equal(await world.onControl("sshd -T | grep ^unused"), "unusedconnectiontimeout 600");
  await world.onControl("sed -i s/10m/10s/ /etc/ssh/sshd_config.d/90-*.conf && systemctl restart ssh");
  const client = await login(world.target());
  try {
    const closed = once(client, "close", { signal: AbortSignal.timeout(180_000) });
    assert.equal((await execute(client, "sleep 15", "")).code, 0);
    await closed;
  } finally {
    client.destroy();
  }
}
