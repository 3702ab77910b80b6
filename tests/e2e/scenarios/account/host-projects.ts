import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { wellFormed } from "../../clients/swarm";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const SMALL = { managers: managers(1), workers: workers(1) };

/** The scenario about DigitalOcean's projects, which group an account's resources. */
export const PROJECT_OF_DROPLETS: Scenario = {
  name: "droplets are put into a project with the reserved IP, move to another one, and leave it when they are deleted",
  async run(world) {
    await world.ensure(SMALL);
    const [first, second] = [await create(world, "first"), await create(world, "second")];
    await world.up({ ...SMALL, project: first, workers: workers(2) });
    await wellFormed(world);
    assert.equal((await inside(world, first)).length, 4);
    assert.deepEqual(await inside(world, first), await wanted(world));

    await world.up({ ...SMALL, project: second });
    assert.deepEqual([await inside(world, first), await inside(world, second)], [[], await wanted(world)]);

    // No droplet moves if `project` is removed.
    await world.up(SMALL);
    assert.deepEqual(await inside(world, second), await wanted(world));
    await world.up({ ...SMALL, project: second });
    await world.destroy();
    for (const id of [first, second])
      await world.eventually(60, "the project to be empty", () => ask(world, "DELETE", `projects/${id}`));
    assert.deepEqual(await world.lab.leftovers(), []);
  },
};

async function create(world: World, name: string): Promise<string> {
  const body = { name, purpose: "Web Application" };
  return (await ask<{ project: { id: string } }>(world, "POST", "projects", body)).project.id;
}

/** Returns the URNs of a project's resources. */
async function inside(world: World, project: string): Promise<string[]> {
  const path = `projects/${project}/resources?per_page=200`;
  const { resources } = await ask<{ resources: { urn: string }[] }>(world, "GET", path);
  return resources.map(({ urn }) => urn).sort();
}

/** Returns the resources that the project should have: every node's droplet, and the control endpoint. */
async function wanted(world: World): Promise<string[]> {
  const { droplets } = await ask<{ droplets: { id: number; name: string }[] }>(
    world,
    "GET",
    "droplets?per_page=200",
  );
  const names = new Set(world.nodes.map(({ hostname }) => hostname));
  return [
    ...droplets.filter(({ name }) => names.has(name)).map(({ id }) => `do:droplet:${id}`),
    `do:floatingip:${world.output("controlEndpoint")}`,
  ].sort();
}
