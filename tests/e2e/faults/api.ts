import type { World } from "../runner/world";
import type { Heal } from "./fault";

/** Delays every response of DigitalOcean's API by 2 s, and every action on a droplet or a reserved IP by 10 s. */
export async function slowApi(world: World): Promise<Heal> {
  await world.lab.behave({ responseMs: 2000, actionMs: 10_000 });
  return () => world.lab.behaveAsUsual();
}

/** Makes two consecutive requests of every five to DigitalOcean's API fail. */
export async function flappingApi(world: World): Promise<Heal> {
  // A fault starts to count requests when the previous one is used up. The very first requests fail.
  for (let i = 0; i < 100; i++)
    await world.lab.setFault({
      method: "*",
      path: "^/v2/",
      status: i % 2 === 0 ? 503 : 429,
      message: "try again",
      after: i === 0 ? 0 : 3,
      times: 2,
    });
  return () => world.lab.clearFaults();
}
