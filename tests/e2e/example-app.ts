import { rm } from "node:fs/promises";
import * as path from "node:path";

import { UserProject } from "./project";
import type { World } from "./world";

/** The name that a reader puts in place of the cluster's stack. */
export const THIS_CLUSTER = { "digitalocean-swarm/dev": "digitalocean-swarm/lab" };

/** Calls `act` with a copy of examples/app that can refer to the running cluster's stack. */
export async function withApp(world: World, act: (project: UserProject) => Promise<void>): Promise<void> {
  const backend = path.join(world.dir, "state");
  // `pulumi destroy` in an earlier scenario on this lab has left its empty stack.
  await rm(path.join(backend, ".pulumi/stacks/swarm-app"), { recursive: true, force: true });
  return UserProject.nodejs(world, "app", act, backend);
}

/** Starts examples/app on the running cluster, as its README says, and calls `act` with it. */
export async function startingApp(world: World, act: (project: UserProject) => Promise<void>): Promise<void> {
  // The example's default image is busybox, like the lab's own.
  for (const node of world.nodes) await world.inside(node, "docker tag lab/workload:1 busybox:1.37");
  await withApp(world, async app => {
    await app.follow("Start it", THIS_CLUSTER);
    await act(app);
  });
}
