import * as assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import * as path from "node:path";

import { execute, login, ssh } from "../../../lab/ssh";
import { ask } from "../account-api";
import { AppStack, sleeper } from "../app-stack";
import { makeBastion, pair } from "../bastion";
import { lastOfItsCluster, type Scenario } from "../scenario";
import { wellFormed } from "../swarm";
import type { World } from "../world";
import { managers, workers } from "./configs";

const SMALL = { managers: managers(1), workers: workers(1) };
/** A script that takes the place of sshd for one connection, and closes it as a restarting sshd does. */
const BREAK_NEXT_LOGIN = `systemctl stop ssh.socket ssh.service
  systemd-run --property 'ExecStopPost=systemctl --no-block start ssh' python3 -c 'import socket; socket.create_server(("", 22)).accept()'`;
const LATE_KEYS = path.resolve(__dirname, "../programs/late-keys.ts");

/** Scenarios about SSH: keys, agents, users, ports and bastions. */
export const ACCESS: readonly Scenario[] = [
  {
    name: "a key of the account is used, by its id or fingerprint, and left alone; what is wrong with it is said at once",
    async run(world) {
      await world.destroy();
      const { publicKey, privateKey, fingerprint } = pair();
      const { ssh_key: key } = await ask<{ ssh_key: { id: number } }>(world, "POST", "account/keys", {
        name: "me@laptop",
        public_key: publicKey,
      });
      // This is DigitalOcean's own error, which docs/troubleshooting.md explains.
      const again = await world.upFails({ ...SMALL, ssh: { publicKey, privateKey } });
      assert.match(again, /SSH Key is already in use on your account/);
      const unknown = await world.upFails({ ...SMALL, ssh: { existingKey: 1, privateKey } });
      assert.match(unknown, /ssh\.existingKey: 1 is not a key of the account/);
      const other = await world.upFails({
        ...SMALL,
        ssh: { existingKey: key.id, privateKey: pair().privateKey },
      });
      assert.match(other, /ssh\.existingKey: is another key than `privateKey`: the two are not a pair/);
      assert.deepEqual(await world.lab.droplets(), []);

      const config = { ...SMALL, ssh: { existingKey: key.id, privateKey } };
      await world.up(config);
      await wellFormed(world);
      assert.equal(world.output("sshPrivateKey"), privateKey);
      await world.unchanged({ ...SMALL, ssh: { existingKey: fingerprint, privateKey } });
      const line = privateKey.split("\n")[2] ?? "";
      assert.ok(
        line.length > 16 && !(await world.driver.storedState()).includes(line),
        "the key is in the state",
      );
      await world.destroy();
      await ask(world, "DELETE", `account/keys/${key.id}`);
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "keys that come late, as those of another stack: what is wrong with them is said once, before any droplet",
    async run(world) {
      await world.destroy();
      const late = await world.beside("late", LATE_KEYS);
      const log = await late.upFails({
        ...SMALL,
        ssh: { publicKey: pair().publicKey, privateKey: pair().privateKey },
      });
      const said = 'SwarmCluster "swarm": one fault in the arguments';
      assert.ok(log.includes(said), log);
      assert.match(log, /ssh\.publicKey: is not the public key of `privateKey`/);
      assert.doesNotMatch(log, /error serializing|Dial \d/);
      assert.deepEqual(await world.lab.droplets(), []);
      await late.destroy();
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "an SSH agent that is gone is named before anything is made; one that answers does no harm",
    async run(world) {
      await world.destroy();
      const socket = path.join(world.dir, "agent.sock");
      const env = { SSH_AUTH_SOCK: socket };
      const log = await world.upFails(SMALL, { env });
      assert.match(log, /SSH_AUTH_SOCK: names an SSH agent that does not answer .*Run `unset SSH_AUTH_SOCK`/);
      assert.deepEqual(await world.lab.leftovers(), []);
      const agent = createServer(client => {
        client.on("error", () => undefined);
        // SSH_AGENT_IDENTITIES_ANSWER with no key: RFC draft-miller-ssh-agent, 3.5.
        client.on("data", () => client.write(Buffer.from([0, 0, 0, 5, 12, 0, 0, 0, 0])));
      });
      await new Promise<void>(resolve => agent.listen(socket, resolve));
      try {
        await world.up(SMALL, { env });
        await wellFormed(world);
      } finally {
        agent.close();
      }
      // With the agent gone again, `up` fails and leaves the running cluster as it is.
      await world.upFails({ ...SMALL, workers: workers(2) }, { env });
      await world.unchanged(SMALL);
    },
  },
  {
    name: "ids are taken as numbers, as `pulumi config set --path` stores them",
    async run(world) {
      const { images } = await ask<{ images: { id: number; slug: string }[] }>(
        world,
        "GET",
        "images?type=distribution&per_page=200",
      );
      const image = images.find(({ slug }) => slug === "ubuntu-22-04-x64")?.id;
      assert.ok(image, "there is no image ubuntu-22-04-x64");
      const { ssh_key: key } = await ask<{ ssh_key: { id: number } }>(world, "POST", "account/keys", {
        name: "ci",
        public_key: pair().publicKey,
      });
      const config = {
        managers: managers(1, { image, labels: { tier: 1, ssd: true } }),
        workers: workers(1, { image, revision: 2 }),
        ssh: { additionalKeys: [key.id] },
      };
      await world.destroy();
      await world.up(config);
      const seen = await wellFormed(world);
      assert.deepEqual(seen.find(({ role }) => role === "manager")?.labels.tier, "1");
      const { log } = await world.up(config);
      assert.doesNotMatch(log, /keeps image/);
      await world.unchanged(config);
      await world.destroy();
      await ask(world, "DELETE", `account/keys/${key.id}`);
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "sshd on another port, and another user than root with sudo: nodes come and go, and nobody else gets in",
    async run(world) {
      await world.destroy();
      const config = { ...SMALL, ssh: { port: 2222, user: "ops" } };
      await world.up(config);
      await wellFormed(world);
      assert.equal(world.output("dockerHost"), `ssh://ops@${world.output("controlEndpoint")}:2222`);
      assert.equal(await world.onControl("id --user --name"), "ops");
      assert.equal(await world.onControl("sudo -n id --user --name"), "root");
      await assert.rejects(ssh({ ...world.target(), user: "root" }, "true"), /unable to authenticate/);
      await assert.rejects(ssh({ ...world.target(), port: 22 }, "true"), /dial tcp .*:22: /);
      // The agent of DigitalOcean's web console reads this file alone.
      assert.equal(await world.onControl("grep ^Port /etc/ssh/sshd_config"), "Port 2222");
      await world.unchanged(config);
      await deploysAndRemoves(world);
      // One more joins, and leaves again.
      await world.up({ ...config, workers: workers(2) });
      await world.up(config);
      await wellFormed(world);
      await world.destroy();
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "nodes behind a bastion: its address alone is in `firewall.sshFrom`, and every connection goes through it",
    async run(world) {
      await world.destroy();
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
      await world.unchanged(config);
      await deploysAndRemoves(world);
      await world.up({ ...config, workers: workers(0) });
      await wellFormed(world);
      await world.destroy();
      await bastion.remove();
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "behind a bastion, a node breaks a login off: `up` logs in anew, and ends well",
    async run(world) {
      await world.destroy();
      const bastion = await makeBastion(world);
      const { host, hostKey, privateKey } = bastion.target;
      const firewall = { sshFrom: [`${host}/32`] };
      const config = { ...SMALL, firewall, ssh: { proxy: { host, hostKey, privateKey } } };
      await world.up(config);
      world.bastion = bastion.target;
      const worker = world.node("worker-0");
      assert.equal((await world.inside(worker, BREAK_NEXT_LOGIN)).code, 0);
      const { log } = await world.up({ ...config, swarm: { reconcile: "again" } });
      assert.match(log, /worker-0.*retrying/);
      await wellFormed(world);
      await world.destroy();
      await bastion.remove();
    },
  },
  lastOfItsCluster({
    name: "a manager ends connections that a Command has left open, and keeps those that run one",
    async run(world) {
      await world.destroy();
      await world.up(SMALL);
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
    },
  }),
];

/** Asserts that another project's `SwarmStack` can log in with the same SSH settings. */
async function deploysAndRemoves(world: World): Promise<void> {
  const app = new AppStack(world);
  await app.up({ services: { one: sleeper() } });
  await app.destroy();
}
