import * as assert from "node:assert/strict";

import { gone, settled, wellFormed } from "../../clients/swarm";
import type { Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";
import { BASE, managers, workers } from "../cluster/configs";
import { LOST_WHILE_CHANGING } from "./lost-hosts";
import { faulty } from "./under-load";

const GROWN = { ...BASE, workers: workers(3) };
const REJOINED = { ...GROWN, swarm: { reconcile: "after-leave" } };

/** Scenarios in which something breaks, and the next `up` repairs it. Most start from the cluster that the previous one leaves. */
export const FAULTS: readonly Scenario[] = [
  faulty(
    "the first manager's droplet deleted behind Pulumi's back, then up --refresh",
    async world => {
      await world.lab.deleteDroplet(world.node("manager-0").hostname);
      await gone(world, world.node("manager-0").hostname);
      await world.up(BASE, { refresh: true });
    },
    { elections: 2 },
  ),
  faulty(
    "a node rebooted: up finds nothing to do",
    async world => {
      await world.lab.act(world.node("manager-2").hostname, "reboot");
      await settled(world);
      await world.unchanged(BASE);
    },
    // On a cluster that was changed before, this manager may be the leader.
    { elections: 2 },
  ),
  LOST_WHILE_CHANGING,
  faulty("a node whose SSH never answers: a bounded wait, then an error that names the node", async world => {
    const firewall = { sshFrom: ["192.0.2.1/32"], publish: ["80/tcp", "443/tcp"] };
    const log = await world.upFails({ ...BASE, firewall, workers: workers(3), timeouts: { ssh: 30 } });
    // The provider dials as often as fits into `timeouts.ssh`, and makes ten more attempts.
    assert.match(log, /swarm-worker-2-scripts[^]*after 14 failed attempts/);
    assert.match(log, /no response to SSH at [\d.]+:22, .* firewall\.sshFrom allows 192\.0\.2\.1\/32/);
    await world.up(BASE);
  }),
  faulty(
    "the API refuses a droplet, and then SSH is cut after its join took effect: each up says why it fails, and the next one continues",
    async world => {
      const message = "creating this/these droplet(s) will exceed your droplet limit";
      await world.lab.setFault({ method: "POST", path: "^/v2/droplets$", status: 422, message, times: 1 });
      assert.match(await world.upFails(GROWN), /droplet limit/);
      await world.lab.clearFaults();
      const known = new Set(world.nodes.map(node => node.hostname));
      const [log] = await Promise.all([world.upFails(GROWN), cutOnceJoined(world, known)]);
      assert.match(log, /swarm-worker-2-join/);
      await world.up(GROWN);
    },
  ),
  faulty(
    "a node leaves the swarm by hand: the next up with `reconcile` joins it again",
    async world => {
      const before = world.node("worker-2").nodeId;
      assert.equal((await world.inside(world.node("worker-2"), "docker swarm leave")).code, 0);
      await world.up(REJOINED);
      assert.notEqual(world.node("worker-2").nodeId, before);
    },
    { from: GROWN },
  ),
  faulty(
    "a join as a manager that fails halfway: the next try joins, and the node that it left is removed",
    async world => {
      await hideNextManager(world, world.node("manager-0"));
      const config = { ...BASE, managers: managers(1, { revision: "r2" }) };
      const { log } = await world.up(config);
      assert.match(log, /could not connect to prospective new cluster member/);
      assert.match(log, /removed node \w+, which a failed join had left/);
      await wellFormed(world);
    },
    { from: { ...BASE, managers: managers(1) } },
  ),
];

/** Waits for a droplet that is not known yet, and makes it drop its SSH connections once it is in the swarm. */
async function cutOnceJoined(world: World, known: ReadonlySet<string>): Promise<void> {
  const wrapper = [
    "#!/bin/sh",
    "state=$(/usr/bin/docker info --format '{{.Swarm.LocalNodeState}}')",
    `if [ "$state" = active ] && mkdir /run/cut 2>/dev/null; then pkill -f 'sshd.*notty'; sleep 2; fi`,
    'exec /usr/bin/docker "$@"',
  ].join("\n");
  const install = `cat > /usr/local/bin/docker <<'END'\n${wrapper}\nEND\nchmod +x /usr/local/bin/docker`;
  await world.eventually(60, "the new droplet", async () => {
    const fresh = (await world.lab.droplets()).find(({ hostname }) => !known.has(hostname));
    assert.ok(fresh);
    assert.equal((await world.lab.exec(fresh.hostname, ["sh", "-c", install])).code, 0);
  });
}

/** Keeps the leader from reaching a manager that joins, until some seconds after it gave it a certificate. */
async function hideNextManager(world: World, leader: OutputNode): Promise<void> {
  const hide = [
    "rule='OUTPUT -o eth1 -p tcp --dport 2377 -j DROP'",
    "iptables -w -I $rule",
    `for i in {1..600}; do [[ $(docker node ls -q --filter role=manager | wc -l) == 1 ]] || break; sleep 0.1; done`,
    "sleep 7",
    "iptables -w -D $rule",
  ].join("\n");
  const start = `cat > /run/hide <<'END'\n${hide}\nEND\nsetsid bash /run/hide </dev/null >/run/hide.log 2>&1 &`;
  assert.equal((await world.inside(leader, start)).code, 0);
}
