import * as assert from "node:assert/strict";

import { type Attempt, attemptsOf, checkAttempts } from "../../clients/attempts";
import { tryFrom } from "../../clients/tcp";
import { deployTasks, secured } from "../../fixtures/secured-cluster";
import type { Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";
import { sendFrom } from "./probes/datagrams";
import { askMetadata } from "./probes/metadata";

const WHO = {
  host: "a process of the host",
  container: "a container",
  task: "a task on an overlay network",
} as const;

/** Scenarios about the ports that containers can reach. */
export const CONTAINERS: readonly Scenario[] = [
  {
    name: "security: containers do not reach the metadata address, their host does",
    run: metadata,
  },
  {
    name: "security: containers are no members: the swarm's ports are closed to them, and overlay networks carry on",
    run: strangers,
  },
];

async function metadata(world: World): Promise<void> {
  await world.ensure(await secured(world));
  await deployTasks(world);
  for (const name of ["manager-0", "worker-0"]) {
    const node = world.node(name);
    const ask = async (who: keyof typeof WHO, intended: string, without = ""): Promise<Attempt> => ({
      from: `${WHO[who]}${without}`,
      to: name,
      what: "80/tcp at 169.254.169.254",
      intended,
      seen: await askMetadata(world, node, who),
    });
    const rows = [await ask("host", "open"), await ask("container", "dropped")];
    if (name === "worker-0") rows.push(await ask("task", "dropped"));
    // Without the guard it would be reached: it is the guard that keeps containers away.
    const guard = "nft delete table inet digitalocean-swarm";
    assert.equal((await world.inside(node, guard)).code, 0, `${name} has no guard`);
    try {
      rows.push(await ask("container", "open", ", with the guard taken away"));
    } finally {
      await world.inside(node, "systemctl restart digitalocean-swarm-guard");
    }
    rows.push(await ask("container", "dropped", ", with the guard started again"));
    checkAttempts(rows);
  }
}

/** Tests the guard. A container's packets have its node's address, so the cloud firewall lets them pass. */
async function strangers(world: World): Promise<void> {
  await world.ensure(await secured(world));
  await deployTasks(world);
  const [node, other, manager] = ["worker-0", "worker-1", "manager-0"].map(name => world.node(name));
  assert.ok(node && other && manager);
  const place = (one: OutputNode) => ({ to: one.name, at: "private" as const, address: one.privateAddress });
  const tcp = [
    { ...place(manager), port: 2377 },
    { ...place(manager), port: 7946 },
    { ...place(node), port: 7946 },
  ];
  const udp = [4789, 7946].map(port => ({
    ...place(other),
    hostname: other.hostname,
    protocol: "udp" as const,
    port,
  }));
  const start = await world.inside(
    node,
    "docker rm --force stranger >/dev/null 2>&1; docker run --detach --name stranger lab/workload:1 sleep 600 >/dev/null && " +
      "docker inspect --format '{{.State.Pid}}' stranger",
  );
  assert.equal(start.code, 0, start.stderr);
  const inside = ["nsenter", "--target", start.stdout.trim(), "--net"];
  const rows = async (guarded: boolean): Promise<Attempt[]> => {
    const from = `a container on ${node.name}${guarded ? "" : ", with the guard taken away"}`;
    const connected = await tryFrom(world.lab, node.hostname, tcp, inside);
    const sent = await sendFrom(world.lab, node.hostname, udp, inside);
    return [
      ...attemptsOf(from, tcp, connected, () => (guarded ? "dropped" : "open")),
      ...attemptsOf(from, udp, sent, () => (guarded ? "never came" : "arrives")),
    ];
  };
  const attempts = await rows(true);
  try {
    assert.equal((await world.inside(node, "nft delete table inet digitalocean-swarm")).code, 0);
    attempts.push(...(await rows(false)));
  } finally {
    await world.inside(node, "systemctl restart digitalocean-swarm-guard; docker rm --force stranger");
  }
  attempts.push(await overOverlay(world, node, other));
  checkAttempts(attempts);
}

/** Lets a task ask a task on another node, over the overlay network that both are on. */
async function overOverlay(world: World, from: OutputNode, to: OutputNode): Promise<Attempt> {
  const task = "$(docker ps --quiet --filter name=hidden | head -n 1)";
  const address = await world.inside(
    to,
    `docker inspect --format '{{.NetworkSettings.Networks.hidden.IPAddress}}' ${task}`,
  );
  assert.match(address.stdout, /^\d/, address.stderr);
  const ask = `docker exec ${task} wget -q -T 5 -O /dev/null http://${address.stdout.trim()}/hostname`;
  const { code, stderr } = await world.inside(from, ask);
  return {
    from: `a task on ${from.name}`,
    to: `a task on ${to.name}`,
    what: "80/tcp over their overlay network",
    intended: "open",
    seen: code === 0 ? "open" : stderr.trim(),
  };
}
