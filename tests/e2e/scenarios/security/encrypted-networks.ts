/** `swarm.encryptedOverlays`, behind the lab's firewall, which drops ESP as DigitalOcean's does. */
import * as assert from "node:assert/strict";

import { command, input } from "../../../../components/swarm/commands/script";
import { hasTunnelModules } from "../../../../lab/engine/tunnel";
import { ssh } from "../../../../lab/ssh";
import { swarm } from "../../clients/commands";
import { DirectStack } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario, Skipped } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { sendFrom } from "./probes/datagrams";
import { FILE_SERVER, OverlayPath } from "./probes/overlay-traffic";

/** The mark of the packets that Docker encrypts, by which they are routed into the tunnel. */
const DOCKER_MARK = 0xd0c4e3;

const TUNNEL = "/usr/local/sbin/digitalocean-swarm-tunnel";
const ON = { encryptedOverlays: true };
const NEEDS_SETTING = /networks\.default: is encrypted, so it carries nothing .*`swarm\.encryptedOverlays`/;
const ENCRYPTED = { driver_opts: { encrypted: "" } };

const cluster = (workers: number, options: object = {}) => ({
  managers: { count: 1 },
  workers: { worker: { count: workers } },
  swarm: options,
});
const fileServerOn = (network: object) => ({
  services: { web: FILE_SERVER },
  networks: { default: network },
});

/** The steps of the tunnel's scenario, each of which continues with the cluster of the previous step. */
export const TUNNEL_STEPS: Readonly<Record<string, (world: World) => Promise<void>>> = {
  async "without the setting, an encrypted network carries nothing"(world) {
    await world.up(cluster(1));
    await new DirectStack(world, "plain").deploy(fileServerOn({}));
    await world.onControl("docker network create --driver overlay --opt encrypted early");
    await world.onControl(
      `docker service create --detach --no-resolve-image --name early --mode global --network early --stop-signal KILL ${FILE_SERVER.image} sh -c '${FILE_SERVER.command[2]}'`,
    );
    await new OverlayPath(world, "early", "manager-0", "worker-0").assertCarriesNothing();
  },

  async "turning the setting on restarts nothing, and connects the existing network"(world) {
    const before = await identities(world);
    await world.up(cluster(1, ON));
    assert.deepEqual(await identities(world), before);
    say(`     unchanged: ${before.join(" | ").replaceAll("\n", " ")}`);

    // With Docker's default MTU, the tunnel must fragment. That also shows that fragments are counted.
    const { fragments } = await new OverlayPath(world, "early", "manager-0", "worker-0").downloadEncrypted();
    assert.ok(fragments > 0);
    await world.onControl("docker service rm early");
  },

  async "a stack's encrypted network hides its traffic, and needs no fragments"(world) {
    const log = await new DirectStack(world, "sealed").deploy(fileServerOn(ENCRYPTED));
    assert.doesNotMatch(log, /encryptedOverlays/);
    await assertSealed(world, "manager-0", "worker-0");

    const { marked } = await new OverlayPath(world, "plain_web", "manager-0", "worker-0").download();
    assert.ok(marked > 0);
  },

  async "containers do not reach the tunnel's port"(world) {
    const worker = world.node("worker-0");
    const container = await new OverlayPath(world, "sealed_web", "worker-0", "manager-0").container(worker);
    const pid = await must(world, worker, `docker inspect --format '{{.State.Pid}}' ${container}`);
    const ports = world.nodes.map(({ name, hostname, privateAddress: address }) => {
      return { to: name, at: "private", hostname, address, protocol: "udp", port: 7949 } as const;
    });

    const inContainer = ["nsenter", "--net", "--target", pid];
    assert.deepEqual(await sendFrom(world.lab, worker.hostname, ports, inContainer), [
      "never came",
      "dropped",
    ]);
    assert.deepEqual(await sendFrom(world.lab, worker.hostname, ports.slice(0, 1)), ["arrives"]);
  },

  async "the tunnel carries only ESP"(world) {
    const manager = world.node("manager-0");
    const worker = world.node("worker-0");
    const counters = async () => ({
      inTunnel: Number(await must(world, manager, "cat /sys/class/net/swarm-esp/statistics/rx_packets")),
      delivered: await must(world, manager, "nstat -asz IcmpInEchos | awk '/Echos/ { print $2 }'"),
    });
    // Docker's mark routes a packet into the tunnel.
    const ping = () => world.inside(worker, `ping -c 1 -W 2 -m ${DOCKER_MARK} ${manager.privateAddress}`);

    const before = await counters();
    await ping();
    assert.deepEqual(await counters(), before);

    await must(world, worker, "nft flush chain ip digitalocean-swarm-tunnel outgoing");
    await ping();
    await must(world, worker, "systemctl restart digitalocean-swarm-tunnel");
    assert.deepEqual(await counters(), { ...before, inTunnel: before.inTunnel + 1 });
  },

  async "a node that joins later has the tunnel"(world) {
    await world.up(cluster(2, ON));
    await assertSealed(world, "worker-1", "worker-0");
  },

  async "a node has the tunnel again after a reboot"(world) {
    const worker = world.node("worker-0");
    const namespace = () => must(world, worker, "readlink /proc/1/ns/net; cut -d ' ' -f 22 /proc/1/stat");
    const before = await namespace();
    await world.lab.act(worker.hostname, "reboot");
    await world.eventually(120, "the node to boot", async () => assert.notEqual(await namespace(), before));
    await assertSealed(world, "manager-0", "worker-0");
  },

  async "a node without its tunnel passes nothing, and the advice of `status` repairs it"(world) {
    await must(world, world.node("worker-1"), `${TUNNEL} down`);
    await new OverlayPath(world, "sealed_web", "worker-1", "manager-0").assertCarriesNothing();
    await new OverlayPath(world, "sealed_web", "manager-0", "worker-1").assertCarriesNothing();

    const { exitCode, stdout } = await swarm(world, ["status"]);
    say(stdout);
    assert.equal(exitCode, 1);
    assert.deepEqual(stdout.match(/(?<=missing\s+or\s+incomplete\s+on\s+)[\w-]+/g), ["worker-1"]);
    assert.match(stdout, /`swarm\.reconcile`/);

    await world.up(cluster(2, { ...ON, reconcile: "1" }));
    await assertSealed(world, "worker-1", "manager-0");
    assert.doesNotMatch((await swarm(world, ["status"])).stdout, /tunnel/);
  },

  async "the setting can be turned off only without encrypted networks"(world) {
    const off = cluster(2, { reconcile: "1" });
    assert.match(await world.upFails(off), /would carry nothing between nodes: early, sealed_default\./);
    await assertSealed(world, "manager-0", "worker-0");

    // A `Swarm` on a user's own hosts has only the check on the manager.
    const stdin = input({ CLUSTER: world.output("clusterId"), IS_ON: false });
    const { stderr } = await ssh(world.target(), command("record-tunnel", "swarm", 120), stdin, 180);
    assert.match(stderr, /error: .*has encrypted networks: early, sealed_default\./);

    await new DirectStack(world, "sealed").deploy(fileServerOn({ name: "opened" }));
    await world.onControl("docker network rm early");
    await world.up(off);
    for (const node of world.nodes) await assertNoTunnel(world, node.name);
  },
};

export const ENCRYPTED_NETWORKS: readonly Scenario[] = [
  ofItsOwnCluster("encrypted networks: they work through the tunnel, on every node", async world => {
    if (!hasTunnelModules())
      throw new Skipped("this kernel lacks one of the modules xfrm_user, esp4, fou and ipip");
    for (const [title, step] of Object.entries(TUNNEL_STEPS)) {
      say(`     ${title}`);
      await step(world);
    }
  }),
  withStacks("encrypted networks: without the tunnel, they get a warning or are refused", withoutTunnel),
];

async function withoutTunnel(world: World): Promise<void> {
  const app = (redeploy: string) => stacks({ app: { compose: fileServerOn(ENCRYPTED), redeploy } });
  const onOneDroplet = await world.up({ ...cluster(0), ...app("1") });
  assert.match(
    onOneDroplet.log,
    /warning: .*is encrypted, .*`swarm\.encryptedOverlays` to true before you add a node/,
  );

  // The network is already deployed, with an MTU that its compose file does not have.
  const grown = { ...cluster(1), ...app("2") };
  assert.match((await world.up(grown)).log, new RegExp(`warning: .*${NEEDS_SETTING.source}`));
  assert.match(await world.onControl("docker network inspect app_default"), /driver\.mtu": "1472"/);
  assert.match((await swarm(world, ["status"])).stdout, /the encrypted network app_default carries nothing/);

  const other = new DirectStack(world, "other");
  await other.refuses(fileServerOn(ENCRYPTED), NEEDS_SETTING);
  await other.refuses(fileServerOn({ driver_opts: { encrypted: "false" } }), /whatever its value/);
  await other.refuses(fileServerOn({ external: true, name: "app_default" }), NEEDS_SETTING);

  // The droplets share this machine's kernel, so its modules can only be hidden.
  await must(world, world.node("manager-0"), "mount -t tmpfs none /sys/module");
  const log = await world.upFails({ ...grown, swarm: ON });
  assert.match(log, /manager-0: error: encryptedOverlays: the kernel module xfrm_user does not load/);
  await must(world, world.node("manager-0"), "umount /sys/module");

  await world.up(grown);
  await assertNoTunnel(world, "manager-0");
  await world.unchanged(grown);
}

/** Asserts that the stack `sealed` sends its file between two nodes, encrypted and without fragments. */
async function assertSealed(world: World, client: string, server: string): Promise<void> {
  const { fragments } = await new OverlayPath(world, "sealed_web", client, server).downloadEncrypted();
  assert.equal(fragments, 0);
}

async function assertNoTunnel(world: World, name: string): Promise<void> {
  const parts = "ip link; ip rule; ss -lun; nft list tables; ls -R /etc/systemd/system /usr/local/sbin";
  assert.doesNotMatch(await must(world, world.node(name), parts), /swarm-esp|7949|swarm-tunnel/);
}

/** Returns each node's ID, the process ID of its engine, and the IDs and start times of its containers. */
function identities(world: World): Promise<string[]> {
  const script = `docker info --format '{{.Swarm.NodeID}}' && pidof dockerd &&
    docker ps --quiet | sort | xargs docker inspect --format '{{slice .Id 0 12}} {{.State.StartedAt}}'`;
  return Promise.all(world.nodes.map(node => must(world, node, script)));
}
