/** Situations in which nothing is wrong. */
import * as assert from "node:assert/strict";

import { command } from "../../../clients/commands";
import { write } from "../../../fixtures/data";
import { DOMAIN, server } from "../../../fixtures/ingress-app/app";
import type { Cases } from "../../../fixtures/status-cases";
import { type Cluster, DATABASE, shopWith, THREE_NODES } from "../../../fixtures/status-cluster";
import { say } from "../../../runner/make-world";
import { workers } from "../../cluster/configs";
import { editFirewall } from "./console";

/** Grows the cluster from one droplet to three nodes. `status` is clean before, and as soon as the nodes have joined. */
export async function grow(cluster: Cluster): Promise<void> {
  await cluster.becomesClean();
  say("     one droplet: ok");
  await cluster.deploy(THREE_NODES);
  await cluster.isClean().finally(() => write(cluster.world, "shop_db"));
  say("     nodes that have just joined: ok");
}

export const FALSE_ALARMS: Cases = {
  async healthy(cluster) {
    say(await cluster.isClean());
  },

  async drained(cluster) {
    const { world } = cluster;
    const set = (availability: string) =>
      world.onControl(`docker node update --availability ${availability} ${world.node("worker-1").nodeId}`);
    await set("drain");
    try {
      await world.eventually(60, "worker-1 to run no task", async () =>
        assert.equal((await world.inside(world.node("worker-1"), "docker ps --quiet")).stdout, ""),
      );
      await cluster.isClean();
    } finally {
      await set("active");
    }
  },

  async "access-allowed"(cluster) {
    await command(cluster.world, "access allow 192.0.2.7");
    const printed = await cluster.isClean().finally(() => command(cluster.world, "access revoke"));
    assert.match(printed, /Note: SSH is open to 192.0.2.7 .* ago/);
  },

  async "api-down"(cluster) {
    await cluster.world.lab.setFault({ method: "GET", path: "^/v2/", status: 503, times: 1000 });
    const printed = await cluster.status(0).finally(() => cluster.world.lab.clearFaults());
    assert.match(printed, /shop_web[^]*503[^]*is wrong in the swarm, but the account is unchecked/);
  },

  async "certificate-renewed"(cluster) {
    await cluster.world.lab.renewCertificates();
    await cluster.isClean();
  },

  async "rules-respelled"(cluster) {
    await editFirewall(cluster.world, rules => ({
      inbound_rules: rules.inbound_rules.toReversed(),
      outbound_rules: rules.outbound_rules.flatMap(({ protocol }) =>
        ["0::0/0", "0.0.0.0/0"].map(range => ({
          protocol,
          ports: "all",
          destinations: { addresses: [range] },
        })),
      ),
    }));
    await cluster.isClean();
  },

  /** The deployment changes the firewall and the DNS records, and releases the shop. */
  async deploying(cluster) {
    const change = Date.now() % 1000;
    const web = server([`shop.${DOMAIN}`], { stop_grace_period: `${10_000 + change}ms` });
    const firewall = cluster.world.config()["digitalocean-swarm:firewall"] as object;
    const deployment = cluster.deploy({
      firewall: { ...firewall, inbound: [{ ports: `${9000 + change}/tcp`, addresses: ["192.0.2.0/24"] }] },
      ingress: { domain: DOMAIN, records: ["@", "*", `host-${change}`] },
      stacks: shopWith({ ...DATABASE, web }),
    });
    await staysCleanDuring(cluster, deployment);
  },

  async "node-added-and-removed"(cluster) {
    for (const count of [3, 2]) await staysCleanDuring(cluster, cluster.deploy({ workers: workers(count) }));
  },
};

async function staysCleanDuring(cluster: Cluster, deployment: Promise<unknown>): Promise<void> {
  const progress = { hasEnded: false };
  const ended = Promise.allSettled([deployment]).then(() => (progress.hasEnded = true));

  try {
    while (!progress.hasEnded) await cluster.isClean();
  } finally {
    await ended;
  }
  await deployment;
}
