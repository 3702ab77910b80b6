import * as assert from "node:assert/strict";

import type { World } from "./world";

/** One promise of the project, and how it is shown. */
export interface Scenario {
  /** A sentence; `--grep` looks in it. */
  readonly name: string;
  /** Part of `npm test`, and run without the Pulumi CLI, too; `npm run e2e` runs the others with it. */
  readonly core?: boolean;
  /** `new`: it starts in an account that has nothing, not even a default VPC. @default one that others use, too */
  readonly account?: "new";
  /** Why a driver cannot run it, though it is a core one. @default all can */
  readonly skip?: Partial<Record<World["driver"]["kind"], string>>;
  /** Throws when the promise is not kept. */
  readonly run: (world: World) => Promise<void>;
}

/** Destroys the cluster after a scenario whose changes cannot be taken back, so that the next one does not start from them. */
export function lastOfItsCluster(scenario: Scenario): Scenario {
  return {
    ...scenario,
    async run(world) {
      await scenario.run(world);
      await world.destroy();
      // Else the next one is blamed for it.
      await world.eventually(60, "nothing to be left in the account", async () =>
        assert.deepEqual(await world.lab.leftovers(), []),
      );
    },
  };
}

/** Thrown by a scenario that finds out that it cannot be run here, with the reason. */
export class Skipped extends Error {
  public override readonly name = "Skipped";
}
