/** Cases in which own hosts leave a swarm, and edits after which no host may leave. */
import * as assert from "node:assert/strict";

import type { Cases } from "../../fixtures/status-cases";
import { formSwarm, startService } from "./by-hand";
import { type Name, type Rack, WARNING } from "./rack";

const OWN_CONTAINER =
  "docker run --detach --init --name own --restart always --volume olddata:/d lab/workload:1 sh -c 'echo kept >/d/file; sleep 1d'";
const OWN_STATE = "docker inspect --format '{{.State.StartedAt}}' own && docker exec own cat /d/file";

async function assertCleaned(rack: Rack, name: Name): Promise<void> {
  assert.deepEqual([await rack.membership(name), await rack.traces(name)], ["inactive", ""]);
}

export const REMOVALS: Cases<Rack> = {
  async "removed-host"(rack) {
    await rack.use("manual");
    await rack.on("b", OWN_CONTAINER);
    const hosts = [rack.manager("a"), rack.worker("b"), rack.manager("c")];
    await rack.up(hosts);
    const before = await rack.on("b", OWN_STATE);
    await rack.on("c", "systemctl start digitalocean-swarm-minute.service");

    const { log } = await rack.up([rack.manager("a")]);
    assert.doesNotMatch(log, /droplet/);
    assert.doesNotMatch(log, WARNING);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader"]);
    await assertCleaned(rack, "b");
    await assertCleaned(rack, "c");
    await rack.unchanged([rack.manager("a")]);

    await rack.up(hosts);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready", "c Ready Reachable"]);
    assert.equal(await rack.on("b", OWN_STATE), before);
  },

  async "data-of-a-service"(rack) {
    const settings = { user: "admin" };
    await rack.up([rack.manager("a"), rack.worker("b")], settings);
    await startService(rack, "a", "db", "--constraint node.hostname==b --mount source=rows,target=/data");

    const log = await rack.upFails([rack.manager("a")], settings);
    assert.match(log, /services would start without their data[^]*rows, of the service db/);
    assert.doesNotMatch(log, /droplet/);
    assert.match(await rack.membership("b"), /^active /);

    await rack.on("a", "docker service rm db");
    await rack.up([rack.manager("a")], settings);
    await assertCleaned(rack, "b");
    assert.equal(await rack.on("b", "docker volume ls --quiet"), "rows");
  },

  async "removed-control-endpoint"(rack) {
    await rack.up([rack.manager("a"), rack.manager("b")]);
    await rack.up([rack.manager("b")]);
    assert.deepEqual(await rack.nodes("b"), ["b Ready Leader"]);
    await assertCleaned(rack, "a");
  },

  async "unreachable-host"(rack) {
    const { world } = rack;
    await rack.up([rack.manager("a"), rack.worker("b"), rack.worker("c")]);
    await rack.on("c", "docker swarm leave");
    await formSwarm(rack, "c");
    const inOtherSwarm = await rack.membership("c");

    await world.lab.act("b", "power_off");
    const { log } = await rack.up([rack.manager("a")]).finally(async () => {
      await world.lab.act("b", "power_on");
      await world.eventually(120, "b to boot", () => rack.on("b", "docker info"));
    });
    assert.deepEqual(await rack.nodes(), ["a Ready Leader"]);
    assert.equal(await rack.membership("c"), inOtherSwarm);

    const [command] = /bash -c '[^]*?' clean-host \w+/.exec(log) ?? assert.fail(log);
    await rack.on("b", command);
    await assertCleaned(rack, "b");
  },

  async "new-identity"(rack) {
    await rack.up([rack.manager("a"), rack.worker("b")]);
    const before = await rack.membership("b");

    // The same host keeps its node.
    const same = [rack.manager("a", { identity: "2" }), rack.worker("b", { identity: "2" })];
    await rack.up(same);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready"]);
    await rack.unchanged(same);

    // So does the same host under a new name.
    const first = rack.manager("a", { identity: "2" });
    await rack.up([first, rack.worker("b", { name: "d", formerName: "b" })]);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready"]);

    // Another host takes the node's place, and the old host is not contacted.
    await rack.up([first, rack.worker("c", { name: "d", identity: "3" })]);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "c Ready"]);
    assert.equal(await rack.membership("b"), before);
    assert.match(await rack.traces("b"), /swarm-steps/);
  },

  async "dropped-tag"(rack) {
    await rack.on("c", OWN_CONTAINER);
    // 0.12.0 needs this folder for a join.
    for (const name of ["b", "c"] as const) await rack.on(name, "mkdir /var/lib/digitalocean-swarm");
    await rack.use("released");
    await rack.up([rack.manager("a"), rack.worker("b"), rack.worker("c")]);
    const before = [await rack.membership("a"), await rack.membership("b")];

    // One update upgrades the package, drops the tag, and removes a host.
    await rack.use("manual");
    const hosts = [rack.manager("a"), rack.worker("b")];
    await rack.up(hosts);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready"]);
    await assertCleaned(rack, "c");
    await rack.unchanged(hosts);

    await rack.destroy();
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready"]);
    assert.deepEqual([await rack.membership("a"), await rack.membership("b")], before);
  },
};
