/** What the owner of the hosts does with Docker's own commands. */
import * as assert from "node:assert/strict";

import type { Name, Rack } from "./rack";

/** Runs `docker swarm init` on the first host, and `docker swarm join` on the others. */
export async function formSwarm(rack: Rack, first: Name, ...workers: Name[]): Promise<void> {
  const address = (name: Name) => rack.worker(name).privateAddress;
  await rack.on(first, `docker swarm init --advertise-addr ${address(first)}`);
  const token = await rack.on(first, "docker swarm join-token --quiet worker");
  for (const name of workers)
    await rack.on(
      name,
      `docker swarm join --advertise-addr ${address(name)} --token ${token} ${address(first)}:2377`,
    );
}

/** Creates a service, and waits until it has a running task. */
export async function startService(rack: Rack, manager: Name, name: string, flags = ""): Promise<void> {
  await rack.on(
    manager,
    `docker service create --quiet --detach --no-resolve-image --init --name ${name} ${flags} lab/workload:1 sleep 1d`,
  );
  await rack.world.eventually(60, `${name} to run`, async () => {
    const states = await rack.on(manager, `docker service ps ${name} --format '{{.CurrentState}}'`);
    assert.ok(states.split("\n").every(state => state.startsWith("Running")));
  });
}

/** Returns all tasks that a service has had, with their hosts and desired states. */
export async function tasksOf(rack: Rack, manager: Name, service: string): Promise<string[]> {
  const tasks = await rack.on(
    manager,
    `docker service ps ${service} --format '{{.ID}} {{.Node}} {{.DesiredState}}'`,
  );
  return tasks.split("\n").sort();
}
