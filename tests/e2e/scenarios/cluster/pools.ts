import * as assert from "node:assert/strict";
import * as path from "node:path";

import { OLDER_DOCKER_IMAGE } from "../../../../lab/api/catalog";
import { ssh } from "../../../../lab/ssh";
import { ask } from "../../clients/account-api";
import { swarm } from "../../clients/commands";
import { wellFormed } from "../../clients/swarm";
import { must } from "../../faults/fault";
import { makeBastion } from "../../fixtures/bastion";
import { inside, versions } from "../../fixtures/prepared-droplet";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "./configs";

const on = (world: World, node: string, script: string) => must(world, world.node(node), script);

/** Pools that differ from the rest of their cluster. */
export const POOLS: readonly Scenario[] = [
  {
    name: "pools: nodes without a public address get their engine through a proxy, and get out through a NAT gateway",
    async run(world) {
      await versions(world);
      const bastion = await makeBastion(world);
      const { host, hostKey, privateKey } = bastion.target;
      const { privateAddress = "" } = (await world.lab.droplets())[0] ?? {};
      const started = await inside(
        world,
        "bastion",
        `apt-get update && apt-get install -y tinyproxy-bin && echo 'Port 3128' >/etc/proxy.conf && systemd-run tinyproxy -d -c /etc/proxy.conf`,
      );
      assert.equal(started.code, 0, started.stderr);
      const proxy = `http://${privateAddress}:3128`;
      const cloudInit = `#!/bin/sh\nprintf 'Acquire::%s::Proxy "${proxy}";\\n' http https >/etc/apt/apt.conf.d/90proxy\n`;
      const config = {
        managers: managers(1),
        workers: workers(1, { publicAddress: false, image: "debian-13-x64", cloudInit }),
        dockerMirror: world.lab.dockerMirror,
        firewall: { sshFrom: [host, privateAddress] },
        ssh: { proxy: { host, hostKey, privateKey } },
      };
      await world.up(config);
      world.bastion = bastion.target;
      await wellFormed(world);
      assert.equal(world.node("worker-0").publicAddress, "");
      assert.match((await swarm(world, ["status"])).stdout, /worker-0[^]*Nothing is wrong/);
      await world.unchanged(config);

      const fetchKey = () =>
        on(world, "worker-0", `curl -fsS --connect-timeout 3 ${config.dockerMirror}/linux/debian/gpg`);
      await assert.rejects(fetchKey());
      const gateway = await world.beside("gateway", path.join(__dirname, "nat-gateway-program.ts"));
      await gateway.up();
      await world.eventually(30, "the node to get out", async () => assert.match(await fetchKey(), /PGP/));
      const { log } = await world.up({ ...config, workers: workers(1, { image: "debian-13-x64" }) });
      assert.match(log, /worker-0 keeps publicAddress off, not on/);
    },
  },
  {
    name: "pools: a reserved IP of the account is the control endpoint, and a node's own one follows its replacement",
    async run(world) {
      const made = await ask<{ reserved_ip: { ip: string } }>(world, "POST", "reserved_ips", {
        region: "fra1",
      });
      const reservedIp = made.reserved_ip.ip;
      const config = (pool: object) => ({
        managers: managers(1),
        reservedIp,
        workers: workers(1, { reservedIps: true, ...pool }),
      });
      const other = { ...config({}), reservedIp: "198.19.255.1" };
      assert.match(await world.upFails(other), /the account has no reserved IP 198.19.255.1 in fra1/);
      await world.up(config({}));
      assert.equal(world.output("controlEndpoint"), reservedIp);
      const address = world.node("worker-0").reservedIp;
      const [{ sshHostKey: hostKey }] = world.outputs.workers as [{ sshHostKey: string }];
      const holder = async () => (await ssh({ ...world.target(address), hostKey }, "hostname")).stdout.trim();
      assert.equal(await holder(), world.node("worker-0").hostname);
      await world.up(config({ revision: "r2" }));
      assert.equal(await holder(), world.node("worker-0-r2").hostname);
      await world.up(config({ revision: "r2", reservedIps: false }));
      await assert.rejects(ask(world, "GET", `reserved_ips/${address}`), /404/);
      await world.destroy();
      await ask(world, "DELETE", `reserved_ips/${reservedIp}`);
    },
  },
  {
    name: "pools: one has its own cloudInit, daemon and dockerVersion, and their changes drain no other node",
    async run(world) {
      const { newest } = await versions(world);
      const image = String(OLDER_DOCKER_IMAGE);
      const config = (gpu: object) => ({
        managers: managers(1),
        workers: { gpu: { count: 1, image, cloudInit: "#!/bin/bash\necho pool >>/etc/ran", ...gpu } },
        cloudInit: "#cloud-config\nruncmd: ['echo cluster >>/etc/ran']",
        daemon: { labels: { zone: "a", gpu: "none" } },
        dockerMirror: world.lab.dockerMirror,
      });
      const look = (node: string) =>
        on(world, node, "cat /etc/ran; docker info --format '{{.Labels}} {{.ServerVersion}}'");
      const drained = async (gpu: object) =>
        new Set((await world.up(config(gpu))).log.match(/\S+(?=: is drained)/g));
      await world.up(config({ daemon: { labels: { gpu: "l40" } } }));
      const manager = await look("manager-0");
      assert.match(manager, /^cluster\n.*gpu=none/);
      assert.match(await look("gpu-0"), /^cluster\npool\n(?=.*gpu=l40).*zone=a/);
      assert.deepEqual(
        await drained({ daemon: { labels: { gpu: "h100" } }, dockerVersion: newest }),
        new Set(["gpu-0"]),
      );
      assert.match(await look("gpu-0"), new RegExp(`gpu=h100.* ${newest}`));
      assert.deepEqual(await drained({}), new Set(["gpu-0"]));
      assert.match(await look("gpu-0"), /gpu=none/);
      assert.equal(await look("manager-0"), manager);
    },
  },
];
