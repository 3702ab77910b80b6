/** The cluster that gets broken: three managers and a worker, with data on each kind of node. */
import * as assert from "node:assert/strict";

import { command } from "../../../clients/commands";
import { wellFormed } from "../../../clients/swarm";
import { must } from "../../../faults/fault";
import { containerOf, hasFile, write } from "../../../fixtures/data";
import type { Case, Cases } from "../../../fixtures/status-cases";
import { Cluster } from "../../../fixtures/status-cluster";
import { keeper, sleeper } from "../../../fixtures/workloads";
import { say } from "../../../runner/make-world";
import type { World } from "../../../runner/world";
import { managers, workers } from "../../cluster/configs";
import { type FollowOptions, followStatus, hasStep, type Round } from "./follow";
import { show } from "./user";

export const SWARM_FOLDER = "/var/lib/docker/swarm";
export const STOP_DOCKER = "systemctl stop docker.socket docker.service";
/** A damaged engine may fail or hang, so this command does not wait for the engine. */
export const START_DOCKER = "systemctl reset-failed; systemctl start --no-block docker.service";

/** The service with a volume on each kind of node. The volume has the name of its service. */
export const DATA = { "manager-0": "app_db", "manager-1": "app_files", "worker-0": "app_queue" } as const;

/** Returns the compose file of the stack `app`. No service has a constraint, and `agent` gives every node a task. */
export function appFile(webSeconds = 100_000) {
  const deploy = { endpoint_mode: "dnsrr" };
  const services = {
    web: sleeper({ command: `sleep ${webSeconds}`, deploy: { ...deploy, replicas: 2 } }),
    agent: sleeper({ deploy: { ...deploy, mode: "global" } }),
    db: keeper("db", { deploy }),
    files: keeper("files", { deploy }),
    queue: keeper("queue", { deploy }),
  };
  return { services, volumes: { db: null, files: null, queue: null } };
}

/** Returns the stack `app`. */
export const app = (webSeconds?: number): object => ({
  app: { compose: JSON.stringify(appFile(webSeconds)), timeoutSeconds: 90 },
});

const CONFIG = {
  managers: managers(3),
  workers: workers(1),
  timeouts: { join: 90, drain: 40 },
  firewall: { sshFrom: ["198.18.0.0/15"] },
  stacks: app(),
};

/** Returns the cluster, and creates it unless an earlier scenario or `--keep` has left it. */
export async function clusterWithData(world: World): Promise<Cluster> {
  const cluster = new Cluster(world);
  if (!world.selection.skipsSetup && !world.askedFor) await create(cluster);
  return cluster;
}

async function create(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  world.selection.setup.config = {};
  await cluster.deploy(CONFIG);
  for (const [node, service] of Object.entries(DATA)) {
    await write(world, service);
    await moveData(world, service, node);
  }
  await cluster.becomesClean();
  world.selection.setup.isSpoiled = false;
}

/** Moves a service with its volume to a node, unless the service runs there. */
export async function moveData(world: World, service: string, node: string): Promise<void> {
  const { hostname } = await containerOf(world, service);
  if (hostname !== world.node(node).hostname) await command(world, `volumes move ${service} ${node}`);
}

/** Runs a script as root on a node. The script must succeed. */
export const onNode = ({ world }: Cluster, name: string, script: string): Promise<string> =>
  must(world, world.node(name), script);

/**
 * Returns the cases, changed so that each case begins with new tasks, and with a new cluster after a failure.
 * @param recreate - Creates that new cluster.
 */
export function isolated(cases: Cases, recreate: Case = create): Cases {
  const isolate =
    (name: string, run: Case): Case =>
    async cluster => {
      const { world } = cluster;
      if (world.selection.setup.isSpoiled) {
        say("     replacing the cluster, on which a case has failed");
        await world.clear();
        await recreate(cluster);
      }
      await renewTasks(cluster);

      say(`     ${name}`);
      try {
        await run(cluster);
      } catch (error) {
        world.selection.setup.isSpoiled = true;
        await showJournals(world);
        throw error;
      }
    };
  return Object.fromEntries(Object.entries(cases).map(([name, run]) => [name, isolate(name, run)]));
}

/** `status` reports a replica that three stops of Docker have ended within an hour, so the stops of cases must not add up. */
async function renewTasks(cluster: Cluster): Promise<void> {
  await cluster.world.onControl(
    "docker service ls --quiet | xargs -n 1 -P 0 docker service update --force --quiet",
  );
  await cluster.becomesClean();
}

async function showJournals(world: World): Promise<void> {
  const script = `journalctl -u docker -o cat | grep -E 'level=(error|fatal|panic)|^panic' |
    grep -vE 'pulling image|image signature|vlan|distribution|HTTP error|memberlist' | tail -n 6 | cut -c -400`;
  for (const droplet of await world.lab.droplets()) {
    const { stdout } = await world
      .inside(droplet, script)
      .catch((error: unknown) => ({ stdout: String(error) }));
    show(`Docker's last errors on ${droplet.hostname}:\n${stdout}`);
  }
}

/** Asserts that `status` is clean, that all nodes are members, and that all services run with their data. */
export async function isHealthy(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  await world.eventually(90, "all nodes and services to work", async () => {
    await wellFormed(world);
    const count = world.nodes.length;
    const services = await world.onControl("docker service ls --format '{{.Name}} {{.Replicas}}'");
    assert.deepEqual(services.split("\n").sort(), [
      `app_agent ${count}/${count}`,
      "app_db 1/1",
      "app_files 1/1",
      "app_queue 1/1",
      "app_web 2/2",
    ]);
  });
  for (const service of Object.values(DATA)) await hasFile(world, service);
  await cluster.becomesClean();
}

/** Asserts that the outputs have the swarm's join tokens. */
export async function hasCurrentTokens({ world }: Cluster): Promise<void> {
  for (const role of ["worker", "manager"]) {
    const token = await world.onControl(`docker swarm join-token --quiet ${role}`);
    assert.ok(world.output(`${role}Token`) === token, `the output ${role}Token is outdated`);
  }
}

/** Follows the advice of `status` while the swarm has a quorum, and asserts that the cluster is then healthy. */
export async function repair(cluster: Cluster, options?: FollowOptions): Promise<readonly Round[]> {
  const rounds = await followStatus(cluster, options);
  assert.ok(
    !hasStep(rounds, "generation"),
    "`status` has advised a new generation, although there is a quorum",
  );
  await isHealthy(cluster);
  if (hasStep(rounds, "reconcile")) await hasCurrentTokens(cluster);
  return rounds;
}
