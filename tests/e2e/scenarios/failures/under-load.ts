import { settled, wellFormed } from "../../clients/swarm";
import { underLoad } from "../../fixtures/service";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { BASE } from "../cluster/configs";

/** Makes a scenario in which `act` breaks and mends a cluster under load, followed by the checks that all such scenarios share. */
export function faulty(
  name: string,
  act: (world: World) => Promise<unknown>,
  options: {
    readonly from?: Readonly<Record<string, unknown>>;
    /** See {@link underLoad}. */
    readonly elections?: number;
  } = {},
): Scenario {
  return {
    name,
    async run(world) {
      await world.ensure(options.from ?? BASE);
      const clusterId = world.output("clusterId");
      const load = await underLoad(world, options.elections);
      await act(world);
      // If the leader broke, the engines need time to elect another one and report to it. `up` has no part in that.
      await settled(world);
      await wellFormed(world, clusterId);
      await load.check();
    },
  };
}
