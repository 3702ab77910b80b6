import * as assert from "node:assert/strict";

import { messageOf } from "../../lab/engine/errors";
import { BalancedClient, poll } from "./poller";
import type { World } from "./world";

/** The image that every droplet of the lab has: busybox. */
const IMAGE = "lab/workload:1";
const PORT = 80;
/**
 * The longest time without a leader. A manager stands for election 10 to 20 s after it last heard from the leader (swarmkit,
 * manager/state/raft), and again if nobody got enough votes.
 */
const ELECTION_SECONDS = 60;

/** The mode of the service. `global` has a task on every worker, and each task needs some seconds before it answers. */
export type Mode = "replicated" | "global";

const SERVER = "httpd -f -p 80 -h /etc";
const HEALTH = `--health-cmd 'wget -q -O /dev/null http://127.0.0.1/hostname' --health-interval 1s --health-retries 60`;
const MODES: Readonly<Record<Mode, { readonly options: string; readonly command: string }>> = {
  replicated: { options: "--replicas 2 --replicas-max-per-node 1", command: SERVER },
  global: { options: `--mode global ${HEALTH}`, command: `sh -c 'sleep 8; exec ${SERVER}'` },
};

/**
 * Deploys a service that answers on the nodes' own port 80, and polls it and the managers' quorum until
 * `check` is called. Ports are published in host mode: the routing mesh needs IPVS, which the lab's kernel may lack.
 *
 * @param elections - How many times the managers may be without a leader, if the leader is lost without notice.
 */
export async function underLoad(
  world: World,
  elections = 0,
  mode: Mode = "replicated",
): Promise<{ check(): Promise<void> }> {
  await webService(world, mode);
  // Tasks of an earlier service of this name may still answer for a moment.
  if (mode === "global") await serves(world);
  const client = new BalancedClient(PORT, async () =>
    (await world.lab.droplets())
      .filter(droplet => droplet.status === "active")
      .map(droplet => droplet.publicAddress),
  );
  await world.eventually(60, "the service to answer", () => client.ask());
  const requests = poll(200, () => client.ask());
  const quorum = poll(1000, () => assertQuorum(world));
  world.pollers.push(requests, quorum);
  return {
    async check() {
      assert.deepEqual(await requests.stop(), [], "requests to the service failed");
      const lost = await quorum.stop();
      const longest = Math.max(0, ...lost.map(({ seconds }) => seconds));
      const allowed = lost.length <= elections && longest <= ELECTION_SECONDS;
      assert.ok(allowed, `the managers lost quorum: ${JSON.stringify(lost, undefined, 2)}`);
    },
  };
}

/** Deploys the service "web", unless it is there. */
export async function webService(world: World, mode: Mode = "replicated"): Promise<void> {
  const services = (await world.onControl("docker service ls --format '{{.Name}} {{.Mode}}'")).split("\n");
  if (services.some(service => service.startsWith(`web ${mode}`))) return;
  if (services.some(service => service.startsWith("web "))) await world.onControl("docker service rm web");
  const { options, command } = MODES[mode];
  await world.onControl(
    `docker service create --quiet --detach --no-resolve-image --name web ${options} --constraint node.role==worker ` +
      `--publish mode=host,target=80,published=${PORT} --stop-grace-period 1s ${IMAGE} ${command}`,
  );
}

/** Waits until the service "web" has all its replicas. */
export async function serves(world: World): Promise<void> {
  await world.eventually(90, "the service to have its replicas", async () =>
    assert.match(
      await world.onControl("docker service ls --filter name=web --format '{{.Replicas}}'"),
      /^2\/2/,
    ),
  );
}

/** Asserts that some manager can still read the swarm's state. It asks inside the droplets, so that SSH plays no part. */
async function assertQuorum(world: World): Promise<void> {
  const reasons: string[] = [];
  for (const { hostname } of (await world.lab.droplets()).filter(droplet =>
    droplet.hostname.includes("manager"),
  )) {
    try {
      const { code, stderr } = await world.lab.exec(hostname, [
        "timeout",
        "5",
        "docker",
        "node",
        "ls",
        "--quiet",
      ]);
      if (code === 0) return;
      reasons.push(`${hostname}: ${stderr.trim()}`);
    } catch (error) {
      reasons.push(`${hostname}: ${messageOf(error)}`);
    }
  }
  throw new Error(`no manager could read the swarm: ${reasons.join("; ")}`);
}
