/** Pulumi's update plans, targets and inline programs, on one cluster. */
import * as assert from "node:assert/strict";
import { mkdir, readdir } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { CliDriver } from "../../../../lab/drivers/cli";
import type { UpOptions } from "../../../../lab/drivers/driver";
import { wellFormed } from "../../clients/swarm";
import { sleeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "./configs";

type Config = Readonly<Record<string, unknown>>;

const release = (VERSION: string): Config => ({
  stacks: { shop: { compose: JSON.stringify({ services: { web: sleeper({ environment: { VERSION } }) } }) } },
});
const ONE_NODE = { managers: managers(1), workers: workers(0), logRetention: { days: 7 } };
const FIRST = { ...ONE_NODE, ...release("1") };
const SECOND = { ...ONE_NODE, ...release("2") };
const THIRD = { ...ONE_NODE, ...release("3") };
const LAST = { ...THIRD, managers: managers(1, { revision: "b" }), stacks: {} };

const STEPS: Readonly<Record<string, (world: World) => Promise<void>>> = {
  create: world => applyPlan(world, FIRST),
  release: async world => {
    await applyPlan(world, SECOND);
    assert.match(await liveVersion(world), /VERSION=2/);
  },
  targets,
  add: world => applyPlan(world, { ...THIRD, workers: workers(1) }),
  replace: world =>
    applyPlan(world, {
      ...THIRD,
      managers: managers(1, { revision: "b" }),
      workers: workers(1, { revision: "b" }),
    }),
  remove: world => applyPlan(world, LAST),
  inline,
};

export const PLANS: Scenario = {
  name: "plans: `up --plan`, `--target`, `--exclude` and an inline program work",
  run: world => world.selection.runSteps(STEPS, step => step(world)),
};

async function applyPlan(world: World, config: Config): Promise<void> {
  const options = {
    env: { PULUMI_EXPERIMENTAL: "true" },
    flags: { plan: path.join(world.dir, "plan.json") },
  };
  await world.driver.preview(world.config(config), options);
  await world.up(config, options);
  await wellFormed(world);
}

const liveVersion = (world: World) =>
  world.onControl("docker service inspect shop_web --format '{{.Spec.TaskTemplate.ContainerSpec.Env}}'");

/** Opens a port and releases a stack, while a new worker and a rotation stay pending. */
async function targets(world: World): Promise<void> {
  const before = world.outputs;
  const firewall = world.config()["digitalocean-swarm:firewall"] as object;
  const update = async (port: string, flags: UpOptions["flags"]) => {
    const pending = { workers: workers(1), swarm: { workerTokenRotation: 1 } };
    const config = { ...THIRD, ...pending, firewall: { ...firewall, publish: [port] } };
    await world.driver.preview(world.config(config), { flags });
    const { log, changes } = await world.up(config, { flags });

    assert.doesNotMatch(log, /warning: (?!using pulumi-)/);
    for (const output of ["managers", "workers", "controlEndpoint", "workerToken"])
      assert.deepEqual(world.outputs[output], before[output], output);
    await wellFormed(world);
    return changes;
  };

  assert.equal((await update("8080", { target: ["**Firewall::swarm"] })).update, 1);
  assert.match(await liveVersion(world), /VERSION=2/);

  await update("8080", { target: ["**SwarmStack::shop"], targetDependents: true });
  assert.match(await liveVersion(world), /VERSION=3/);

  const exclude = ["**Droplet::swarm-worker-0", "**::swarm-read-tokens"];
  assert.equal((await update("8081", { exclude, excludeDependents: true })).update, 1);
}

async function inline(world: World): Promise<void> {
  await world.ensure(LAST);
  assert.ok(world.driver instanceof CliDriver);
  const otherBackend = path.join(world.dir, "other-backend");
  await mkdir(otherBackend, { recursive: true });

  const program = [
    "--require",
    require.resolve("../../../../tools/register.cjs"),
    path.resolve(__dirname, "inline-program.ts"),
  ];
  const { stdout } = await execa(process.execPath, [...program, JSON.stringify(world.driver.place)], {
    cwd: otherBackend,
    env: { PULUMI_BACKEND_URL: `file://${otherBackend}`, SSH_AUTH_SOCK: "" },
    timeout: 300_000,
  });
  assert.match(stdout, /\d+ unchanged/);
  assert.doesNotMatch(stdout, /warning: (?!using pulumi-)/);
  // The Pulumi CLI creates files in any backend that it opens.
  assert.deepEqual(await readdir(otherBackend), []);
}
