import { ApiClient } from "../../lab/client";
import type { World } from "./world";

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
