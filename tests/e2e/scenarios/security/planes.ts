import * as assert from "node:assert/strict";

import { attemptsOf, checkAttempts } from "../../clients/attempts";
import { wellFormed } from "../../clients/swarm";
import { everyPort, tryFrom } from "../../clients/tcp";
import { places, secured } from "../../fixtures/secured-cluster";
import { clusterVpc, withHosts } from "../../fixtures/test-hosts";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { sendFrom } from "./probes/datagrams";

const TCP = [2377, 2378, 7946];
const UDP = [4789, 7789, 7946];

/** A swarm on ports of its own. */
export const PLANES: readonly Scenario[] = [
  {
    name: "security: with other ports the firewall moves along, and Docker's own are closed to members too",
    run: planes,
  },
];

async function planes(world: World): Promise<void> {
  const swarm = { listenPort: 2378, dataPathPort: 7789, dataPath: "public" };
  const config = { ...(await secured(world)), managers: managers(1), workers: workers(1), swarm };
  await world.up(config);
  await world.unchanged(config);
  await wellFormed(world);
  assert.equal(await world.onControl("docker info --format '{{.Swarm.Cluster.DataPathPort}}'"), "7789");
  await withHosts(world, { outsider: undefined, neighbour: await clusterVpc(world) }, async () => {
    for (const { from, hostname } of probers(world)) {
      const reachable = places(world)
        .filter(({ to }) => world.node(to).hostname !== hostname)
        .filter(({ at }) => at !== "private" || from !== "outsider");
      const ports = everyPort(reachable, TCP);
      const tried = await tryFrom(world.lab, hostname, ports);
      const packets = everyPort(reachable, UDP).map(target => ({
        ...target,
        protocol: "udp" as const,
        hostname: world.node(target.to).hostname,
      }));
      const sent = await sendFrom(world.lab, hostname, packets);
      const member = from.startsWith("member");
      checkAttempts([
        ...attemptsOf(from, ports, tried, ({ to, port }) => {
          if (!member || port === 2377) return "dropped";
          return port === 2378 && to !== "manager-0" ? "refused" : "open";
        }),
        ...attemptsOf(from, packets, sent, ({ port }) => (member && port !== 4789 ? "arrives" : "dropped")),
      ]);
    }
  });
  await world.destroy();
  assert.deepEqual(await world.lab.leftovers(), []);
}

function probers(world: World): { readonly from: string; readonly hostname: string }[] {
  return [
    { from: "outsider", hostname: "outsider" },
    { from: "neighbour", hostname: "neighbour" },
    { from: "member (worker-0)", hostname: world.node("worker-0").hostname },
    { from: "member (manager-0)", hostname: world.node("manager-0").hostname },
  ];
}
