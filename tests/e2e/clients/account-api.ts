import { ApiClient } from "../../../lab/client";
import { waitFor } from "../../../lab/engine/wait";
import type { World } from "../runner/world";

/** A VPC as the API has it. */
export interface Vpc {
  readonly id: string;
  readonly name: string;
  readonly region: string;
  readonly ip_range: string;
  readonly default: boolean;
}

/** Sends a request to the account's API, as another user of the account would. */
export function ask<T>(world: World, method: string, path: string, body?: object): Promise<T> {
  return new ApiClient(world.lab.endpoint, world.lab.token).call<T>(method, path, body);
}

/** Starts an action on `droplets/ID`, `volumes/ID` or `reserved_ips/IP`, and waits for its end. */
export function askToAct(world: World, target: string, action: object): Promise<void> {
  return new ApiClient(world.lab.endpoint, world.lab.token).act(target, action);
}

/** Leaves room for this many droplets beside those that the account has, until the scenario ends. */
export async function limitDroplets(world: World, room: number): Promise<void> {
  const { droplets } = await ask<{ droplets: unknown[] }>(world, "GET", "droplets?per_page=200");
  await world.lab.behave({ dropletLimit: droplets.length + room });
}

/** Returns all VPCs of the account. */
export async function vpcs(world: World): Promise<readonly Vpc[]> {
  return (await ask<{ vpcs: Vpc[] }>(world, "GET", "vpcs?per_page=200")).vpcs;
}

/** Returns the VPCs of this lab's droplets. Those of the account's other users do not count. */
export async function vpcsInUse(world: World): Promise<readonly string[]> {
  const own = new Set((await world.lab.droplets()).map(({ hostname }) => hostname));
  const { droplets } = await ask<{ droplets: { name: string; vpc_uuid: string }[] }>(
    world,
    "GET",
    "droplets?per_page=200",
  );
  return [...new Set(droplets.filter(({ name }) => own.has(name)).map(({ vpc_uuid: id }) => id))];
}

/** A load balancer as the API has it. */
export interface Balancer {
  readonly id: string;
  readonly ip: string;
  readonly status: string;
}

/** Makes a load balancer from port 80 to 8080, and waits until it is active. @throws With the lab's reason if it does not run. */
export async function makeBalancer(world: World, settings: object): Promise<Balancer> {
  const balancer = async (method: string, path: string, body?: object) =>
    (await ask<{ load_balancer: Balancer }>(world, method, path, body)).load_balancer;
  const { id } = await balancer("POST", "load_balancers", {
    region: "fra1",
    forwarding_rules: [
      { entry_protocol: "http", entry_port: 80, target_protocol: "http", target_port: 8080 },
    ],
    ...settings,
  });
  return waitFor(
    { what: "the load balancer to be active", timeoutMs: 20 * 60_000, intervalMs: 1000 },
    async () => {
      const now = await balancer("GET", `load_balancers/${id}`);
      if (now.status === "errored")
        throw new Error((await world.lab.log()).match(/load balancer .*/g)?.at(-1));
      return now.status === "active" ? now : undefined;
    },
  );
}
