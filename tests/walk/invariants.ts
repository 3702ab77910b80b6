/** Checks a cluster after every `up` that succeeded. */
import * as assert from "node:assert/strict";

import { asAsked } from "../e2e/clients/asked";
import { BalancedClient } from "../e2e/clients/poller";
import { unknownDroplets } from "../e2e/clients/swarm";
import type { World } from "../e2e/runner/world";
import { type Asked, type Model, nodesOf, poolOf, withPool } from "./model";

/** The fields of Docker's swarm object that are checked. */
interface SwarmObject {
  readonly ID: string;
  readonly RootRotationInProgress: boolean;
  readonly Spec: {
    readonly Labels: Readonly<Record<string, string>>;
    readonly CAConfig: { readonly NodeCertExpiry: number };
    readonly EncryptionConfig: { readonly AutoLockManagers: boolean };
  };
}

/**
 * Asserts that the managers see the cluster that was asked for, that the outputs match it, and that the service answers.
 *
 * @param model - The model after the `up`.
 * @param clusterId - The swarm's ID before the `up`; undefined if a new swarm was to be made.
 */
export async function checkCluster(world: World, model: Model, clusterId?: string): Promise<void> {
  world.askedFor = world.config({ ...expected(model) });
  await asAsked(world);
  const swarm = await swarmObject(world);
  assert.equal(world.output("clusterId"), swarm.ID, "the output clusterId is another one's");
  if (clusterId !== undefined) assert.equal(swarm.ID, clusterId, "it is another swarm");
  checkSettings(swarm, model.asked);
  await checkKeys(world, model.asked);
  await checkDockerApi(world, model.asked);
  await checkService(world, expected(model));
}

/** Deletes the droplets that the stack does not know, as the documentation advises after a killed run. */
export async function removeOrphans(world: World): Promise<void> {
  for (const hostname of await unknownDroplets(world)) await world.lab.deleteDroplet(hostname);
}

/** Returns the configuration that the cluster should match: the one asked for, plus the drains by hand that stay. */
function expected({ asked, drained }: Model): Asked {
  return nodesOf(asked)
    .filter(({ place }) => drained.includes(place))
    .reduce((before, { pool, index }) => {
      const args = poolOf(before, pool);
      const nodes = { ...args.nodes, [index]: { ...args.nodes?.[index], availability: "drain" as const } };
      return withPool(before, pool, { ...args, nodes });
    }, asked);
}

async function swarmObject(world: World): Promise<SwarmObject> {
  return JSON.parse(await world.onControl("docker info --format '{{json .Swarm.Cluster}}'")) as SwarmObject;
}

function checkSettings({ Spec, RootRotationInProgress }: SwarmObject, { swarm }: Asked): void {
  const number = (rotation: string) => Number(Spec.Labels[`digitalocean-swarm.${rotation}`]);
  assert.deepEqual(
    {
      autolock: Spec.EncryptionConfig.AutoLockManagers,
      certificateDays: Spec.CAConfig.NodeCertExpiry / 86_400e9,
      workerTokenRotation: number("worker-token"),
      managerTokenRotation: number("manager-token"),
      caRotation: number("root-ca"),
      isRotating: RootRotationInProgress,
    },
    {
      autolock: swarm.autolock,
      certificateDays: swarm.certificateDays,
      workerTokenRotation: swarm.workerTokenRotation,
      managerTokenRotation: swarm.managerTokenRotation,
      caRotation: swarm.caRotation,
      isRotating: false,
    },
  );
}

/** Asserts that the join tokens and the unlock key in the outputs are those of the swarm. */
async function checkKeys(world: World, { swarm }: Asked): Promise<void> {
  const commands = {
    workerToken: "docker swarm join-token --quiet worker",
    managerToken: "docker swarm join-token --quiet manager",
    ...(swarm.autolock ? { unlockKey: "docker swarm unlock-key --quiet" } : {}),
  };
  const said = await world.onControl(Object.values(commands).join(" && "));
  assert.deepEqual(
    said.split("\n"),
    Object.keys(commands).map(key => world.output(key)),
    `${Object.keys(commands).join(", ")}: the outputs are not what the swarm has`,
  );
}

async function checkDockerApi(world: World, asked: Asked): Promise<void> {
  for (const { name, role } of nodesOf(asked)) {
    if (role !== "manager") continue;
    const { code } = await world.inside(world.node(name), "exec 3<>/dev/tcp/127.0.0.1/2376");
    const isServed = code === 0;
    assert.equal(isServed, asked.firewall.dockerApiFrom !== undefined, `${name} serves the Docker API`);
  }
}

/** Asserts that the service runs on workers, if one takes tasks. */
async function checkService(world: World, asked: Asked): Promise<void> {
  if (!nodesOf(asked).some(({ role, availability }) => role === "worker" && availability === "active"))
    return;
  const client = new BalancedClient(80, async () =>
    (await world.lab.droplets()).map(({ publicAddress }) => publicAddress),
  );
  await world.eventually(60, "the service to answer", () => client.ask());
}
