import * as assert from "node:assert/strict";

import { wellFormed } from "../../clients/swarm";
import { versions } from "../../fixtures/prepared-droplet";
import type { Scenario } from "../../runner/scenario";
import { managers, workers } from "../cluster/configs";

/** Firewalls that images and people's first-boot scripts turn on, and how each is opened for members. */
const FIREWALLS = [
  {
    program: "ufw",
    on: "ufw allow 22/tcp && ufw --force enable",
    named: "ufw is active (see 'ufw status')",
    open: "ufw allow from 10.0.0.0/8",
  },
  {
    program: "firewalld",
    on: "systemctl enable --now firewalld",
    named: "firewalld is running (see 'firewall-cmd --list-all')",
    open: "firewall-cmd --zone=trusted --add-source=10.0.0.0/8",
  },
];

/** The script for each worker's first boot. It retries, because other processes hold apt's locks at that time. */
const CLOUD_INIT = `#!/bin/bash -e
turn_on() { until apt-get update && apt-get install --yes "$1"; do sleep 1; done; }
case $HOSTNAME in
${FIREWALLS.map(({ program, on }, i) => `*-worker-${i}-*) turn_on ${program}; ${on} ;;`).join("\n")}
esac
`;

/** `up` names a node whose own firewall keeps members out, and that firewall. */
export const HOST_FIREWALLS: readonly Scenario[] = [
  {
    name: "stock: new nodes with ufw and firewalld on are named, with their closed ports; opened, the next up goes on",
    async run(world) {
      await versions(world);
      const manager = { managers: managers(1) };
      await world.up({ ...manager, workers: {} });
      const config = {
        ...manager,
        workers: workers(FIREWALLS.length, { image: "debian-12-x64" }),
        dockerVersion: "distribution",
        cloudInit: CLOUD_INIT,
      };
      const log = await world.upFails(config);
      const droplets = await world.lab.droplets();
      for (const [i, { named, open }] of FIREWALLS.entries()) {
        const warning = `worker-${i}: warning: on this host ${named}. That firewall must let the other nodes reach`;
        assert.ok(log.includes(warning), log);
        assert.match(log, new RegExp(`worker-${i} \\([0-9.]+\\) 7946/tcp 7946/udp 4789/udp`));
        const hostname = droplets.find(droplet => droplet.hostname.includes(`-worker-${i}-`))?.hostname ?? "";
        const opened = await world.lab.exec(hostname, ["sh", "-c", open]);
        assert.equal(opened.code, 0, opened.stderr);
      }
      await world.up(config);
      await wellFormed(world);
    },
  },
];
