import * as assert from "node:assert/strict";

import { ask } from "./account-api";
import type { World } from "./world";

/**
 * Creates a droplet without the program's user data, and waits until it has booted.
 * @param more - More fields of the request. By default the droplet is small, has Ubuntu, and is in fra1.
 * @returns its id.
 */
export async function createDroplet(world: World, name: string, more: object): Promise<number> {
  const { droplet: made } = await ask<{ droplet: { id: number } }>(world, "POST", "droplets", {
    name,
    region: "fra1",
    size: "s-1vcpu-1gb",
    image: "ubuntu-24-04-x64",
    ...more,
  });
  await world.eventually(300, `${name} to boot`, async () => {
    const found = (await world.lab.droplets()).find(({ hostname }) => hostname === name);
    assert.equal(found?.status, "active");
  });
  return made.id;
}
