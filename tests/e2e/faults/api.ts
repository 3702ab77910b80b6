import type { World } from "../world";
import type { Heal } from "./fault";

/** Delays every answer of DigitalOcean by this time, and every operation on a droplet or a reserved IP by more. */
export async function slowApi(world: World): Promise<Heal> {
  await world.lab.behave({ responseMs: 2000, actionMs: 10_000 });
  return () => world.lab.behaveAsUsual();
}

/** Makes two requests in a row fail, of every five to DigitalOcean. */
export async function flappingApi(world: World): Promise<Heal> {
  // Each fault counts the requests that come when the one before it is used up. The first requests fail.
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
