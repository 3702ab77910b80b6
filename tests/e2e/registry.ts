import * as assert from "node:assert/strict";

import { provide } from "./images/images";
import { createDroplet } from "./plain-droplet";
import { inside } from "./prepared-droplet";
import type { World } from "./world";

/** Starts a registry that needs a login, on a droplet of its own, with an image in three versions. @returns its address. */
export async function privateRegistry(world: World): Promise<string> {
  await provide(world, "registry", "3");
  await createDroplet(world, "registry", {});
  const push = ["LABEL version=1", "LABEL version=2", 'ENTRYPOINT ["false"]'].map((change, i) => {
    const image = `localhost:5000/web:${["1", "2", "broken"][i]}`;
    return `docker commit --change '${change}' web ${image} && docker push ${image}`;
  });
  await world.eventually(120, "the registry to start", () =>
    onRegistry(world, "docker run --detach --name registry --publish 5000:5000 registry:3"),
  );
  await world.eventually(30, "the registry to take a login", () =>
    onRegistry(world, "docker login --username me --password lab localhost:5000"),
  );
  await onRegistry(world, ["docker create --name web lab/workload:1", ...push].join(" && "));
  const droplet = (await world.lab.droplets()).find(({ hostname }) => hostname === "registry");
  return `${droplet?.publicAddress}:5000`;
}

export async function onRegistry(world: World, command: string): Promise<void> {
  const { code, stderr } = await inside(world, "registry", command);
  assert.equal(code, 0, stderr);
}
