/** Cases in which own hosts join a swarm. */
import * as assert from "node:assert/strict";

import type { Cases } from "../../fixtures/status-cases";
import { formSwarm, startService, tasksOf } from "./by-hand";
import { type Rack, WARNING } from "./rack";

const composeOf = (version: number): string =>
  JSON.stringify({
    services: {
      tick: {
        image: "lab/workload:1",
        init: true,
        command: ["sleep", `${version}d`],
        volumes: ["rows:/data"],
        deploy: { placement: { constraints: ["node.role == manager"] } },
      },
    },
    volumes: { rows: null },
  });

export const JOINS: Cases<Rack> = {
  async "fresh-host"(rack) {
    await rack.use("manual");
    const hosts = [rack.manager("a"), rack.worker("b")];
    await rack.up(hosts);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready"]);
    await rack.unchanged(hosts);
  },

  async takeover(rack) {
    await formSwarm(rack, "a", "b", "c");
    await startService(rack, "a", "web", "--replicas 3");
    const look = async () => ({
      cluster: await rack.on("a", "docker info --format '{{.Swarm.Cluster.ID}}'"),
      nodes: await rack.on("a", "docker node ls --format '{{.ID}} {{.Hostname}} {{.Status}}' | sort"),
      tasks: await tasksOf(rack, "a", "web"),
    });
    const before = await look();

    await rack.use("manual");
    const hosts = [rack.manager("a"), rack.worker("b"), rack.worker("c")];
    assert.equal((await rack.up(hosts)).outputs.clusterId, before.cluster);
    assert.deepEqual(await look(), before);

    // A destroy removes no node, and cleans no host.
    await rack.destroy();
    assert.deepEqual(await look(), before);
    assert.match(await rack.traces("a"), /digitalocean-swarm-minute\.timer/);
    assert.match(await rack.traces("b"), /swarm-steps/);

    // The hosts can form a second swarm, whatever they still have from the first one.
    for (const name of ["a", "b", "c"] as const) await rack.on(name, "docker swarm leave --force");
    assert.notEqual((await rack.up(hosts)).outputs.clusterId, before.cluster);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready", "c Ready"]);
  },

  async "other-swarm"(rack) {
    const settings = { options: { reconcile: "1" } };
    await rack.up([rack.manager("a")], settings);
    await formSwarm(rack, "b", "c");
    await startService(rack, "b", "theirs", "--mode global");
    const before = await tasksOf(rack, "b", "theirs");

    const log = await rack.upFails([rack.manager("a"), rack.worker("b"), rack.worker("c")], settings);
    for (const name of ["b", "c"]) assert.match(log, new RegExp(`${name}: error: .*swarm`));
    assert.deepEqual(await rack.nodes("b"), ["b Ready Leader", "c Ready"]);
    assert.deepEqual(await tasksOf(rack, "b", "theirs"), before);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader"]);
  },

  async "former-members"(rack) {
    const hosts = [rack.manager("a"), rack.worker("b"), rack.worker("c")];
    await rack.up(hosts);
    await rack.wipe("b");
    await rack.on("c", "docker swarm leave");
    await formSwarm(rack, "c");

    await rack.up(hosts, { options: { reconcile: "1" } });
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready", "c Ready"]);
  },

  async "same-address"(rack) {
    const first = rack.manager("a");
    await rack.up([first]);

    const log = await rack.upFails([first, rack.manager("b", { privateAddress: first.privateAddress })]);
    assert.match(log, /nodes\[1\]\.host\.privateAddress: the nodes "a" and "b" both have the address/);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader"]);
    assert.deepEqual([await rack.membership("b"), await rack.traces("b")], ["inactive", ""]);
  },

  async "drained-newcomer"(rack) {
    await rack.up([rack.manager("a")]);
    await startService(rack, "a", "agent", "--mode global");
    const before = await tasksOf(rack, "a", "agent");

    await rack.up([
      rack.manager("a"),
      rack.worker("b", { availability: "drain" }),
      rack.worker("c", { availability: "pause" }),
    ]);
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready", "c Ready"]);
    assert.deepEqual(await tasksOf(rack, "a", "agent"), before);
  },

  async "stack-on-own-hosts"(rack) {
    const hosts = [rack.manager("a"), rack.worker("b")];
    const settings = { user: "admin", compose: composeOf(1) };
    await rack.up([rack.manager("a")], settings);
    const before = await tasksOf(rack, "a", "app_tick");
    assert.match(before.join(), /^\w+ a Running$/);

    // A new node does not deploy the stack again.
    const { steps } = await rack.up(hosts, settings);
    const stackSteps = steps.filter(({ urn, op }) => urn.includes("::app-stack-") && op !== "same");
    assert.deepEqual(stackSteps, []);
    await rack.unchanged(hosts, settings);

    // The preview asks the manager for the live release and for the plan.
    const next = { ...settings, compose: composeOf(2) };
    const { log } = await rack.preview(hosts, next);
    assert.doesNotMatch(log, WARNING);
    assert.doesNotMatch(log, /cannot tell|could not/);
    await rack.up(hosts, next);
    assert.match(await rack.on("a", "docker ps --no-trunc --format '{{.Command}}'"), /sleep 2d/);

    await rack.on("a", "gpasswd --add admin docker");
    await rack.destroy();
    assert.equal(await rack.on("a", "docker service ls --quiet; ls /home/admin/swarm-stacks"), "");
    assert.deepEqual(await rack.nodes(), ["a Ready Leader", "b Ready"]);
  },
};
