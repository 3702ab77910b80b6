import * as assert from "node:assert/strict";

import { lose } from "../../../clients/swarm";
import {
  apply,
  type Config,
  type Disaster,
  engineSays,
  managersOf,
  nextGeneration,
  powerOff,
  powerOn,
  type Series,
  unlock,
  withSwarm,
} from "../../../faults/disaster";
import { must, onAll, seenDown } from "../../../faults/fault";
import { shiftClock } from "../../../faults/host";
import type { World } from "../../../runner/world";
import { workers } from "../../cluster/configs";

/** How long the cluster is off: longer than the 90 days that its certificates last. */
const MONTHS_IN_HOURS = 100 * 24;
const CERTIFICATE = "/var/lib/docker/swarm/certificates/swarm-node.crt";

const EXPIRED: Disaster = {
  name: "the cluster was off for longer than its certificates last",
  async strike(world) {
    await powerOff(world, world.nodes);
    await powerOn(world, world.nodes);
    for (const node of world.nodes) await engineSays(world, node, /^error .*not valid after/);
  },
  unaware: {
    // Another timeout alone would not make any node join again.
    changes: () => ({ workers: workers(2, { labels: { tier: "api" } }), timeouts: { join: 60 } }),
    says: /the swarm certificate of .* expired while that host was off.* raise swarm\.generation by one/,
  },
  back: (world, config) => apply(world, nextGeneration(config)),
};

const EXPIRED_AND_LOCKED: Disaster = {
  name: "the cluster was off for longer than its certificates last, with autolock",
  async strike(world) {
    await powerOff(world, world.nodes);
    await powerOn(world, world.nodes);
    for (const node of managersOf(world)) await engineSays(world, node, /^locked/);
  },
  async back(world, config) {
    const locked = managersOf(world);
    // The clocks go back to a day on which the certificates were valid.
    const heal = await onAll(locked, node => shiftClock(world, node, -15 * 24));
    await unlock(world, locked, world.output("unlockKey"));
    await world.eventually(60, "the managers to have new certificates", async () => {
      for (const node of locked)
        await must(world, node, `openssl x509 -checkend 0 -noout -in ${CERTIFICATE}`);
    });
    await heal();
    return apply(world, withSwarm(config, { reconcile: "again" }));
  },
};

const BLOCKED_ROTATION: Disaster = {
  name: "a dead node blocks a rotation of the root CA",
  async strike(world) {
    const worker = world.node("worker-1");
    await powerOff(world, [worker]);
    await seenDown(world, world.node("manager-0"), worker);
  },
  unaware: {
    changes: config => withSwarm(config, { caRotation: 1 }),
    says: /the root CA's rotation waits for nodes .*worker-1.* which is down \('docker node rm --force /,
  },
  async back(world, config, said) {
    const [, command] = /'(docker node rm --force \w+)'/.exec(said) ?? [];
    assert.ok(command, said);
    await world.onControl(command);
    await lose(world, "worker-1");
    return apply(world, withSwarm(config, { caRotation: 1 }), { refresh: true });
  },
};

/** Certificates that ran out, or cannot be renewed. */
export const CERTIFICATES: readonly Series[] = [
  {
    name: "a cluster recovers from expired certificates, and from a dead node that blocks a rotation of the root CA",
    prepare: backdate,
    disasters: [EXPIRED, BLOCKED_ROTATION],
  },
  {
    name: "a cluster with autolock recovers from expired certificates",
    config: { swarm: { autolock: true } },
    prepare: backdate,
    disasters: [EXPIRED_AND_LOCKED],
  },
];

/**
 * Makes a swarm whose certificates are old: the engines' clocks are months behind when it is initialised, and right again
 * when they start the next time.
 */
async function backdate(world: World, config: Config): Promise<Config> {
  for (const node of world.nodes) await must(world, node, "docker swarm leave --force");
  await onAll(world.nodes, node => shiftClock(world, node, -MONTHS_IN_HOURS));
  return apply(world, nextGeneration(config));
}
