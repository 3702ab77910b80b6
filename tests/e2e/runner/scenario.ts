import * as assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as path from "node:path";

import { hasReleased, type Version } from "../../upgrade/released-program";
import type { Topic } from "./topics";
import type { World } from "./world";

/** One promise of the project, and the test of it. */
export interface Scenario {
  /** The promise as a sentence. `--grep` searches it. */
  readonly name: string;
  /** Whether it is part of `npm run test:lab`, and also runs without the Pulumi CLI. The others need the CLI. */
  readonly core?: boolean;
  /** The gate that it is part of: `--gate` runs the short one, and `--long-gate` the long one with all core scenarios. */
  readonly gate?: "short" | "long";
  /** Whether it tries a random sample. It then runs only with `--random`, because a repeated sample finds nothing new. */
  readonly random?: boolean;
  /** The release that it upgrades from, if each release has such a scenario. Most releases run only with `--release`. */
  readonly release?: Version;
  /** `new`: it starts in an account that has nothing, not even a default VPC. @default one that others use, too */
  readonly account?: "new";
  /** Whether it runs while no other scenario does, for example because a busy machine would make its requests fail. */
  readonly alone?: boolean;
  /** Why a driver cannot run it, though it is a core one. @default all can */
  readonly skip?: Partial<Record<World["driver"]["kind"], string>>;
  /** Throws if the promise is not kept. */
  readonly run: (world: World) => Promise<void>;
}

/** A scenario as scenarios/index.ts lists it. */
export interface ListedScenario extends Scenario {
  /** What it covers. `--changed` chooses the scenarios by their topics. */
  readonly topics: readonly [Topic, ...Topic[]];
}

/** Scenarios that run in order on one lab. The first one begins without a cluster. */
export type Group = readonly ListedScenario[];

/** Returns the groups with only the wanted scenarios, and without the groups that have none. */
export const keepOnly = (
  groups: readonly Group[],
  isWanted: (scenario: ListedScenario) => boolean,
): Group[] => groups.map(group => group.filter(isWanted)).filter(group => group.length > 0);

/** Returns the scenario as a part of the long gate. */
export const inLongGate = (scenario: Scenario): Scenario => ({ ...scenario, gate: "long" });

/** Destroys the cluster after a scenario whose changes cannot be taken back, so that the next one does not start from them. */
export function lastOfItsCluster(scenario: Scenario): Scenario {
  return {
    ...scenario,
    async run(world) {
      await scenario.run(world);
      await world.destroy();
      // Otherwise the next scenario would be blamed for the leftovers.
      await world.eventually(60, "nothing to be left in the account", async () =>
        assert.deepEqual(await world.lab.leftovers(), []),
      );
    },
  };
}

/** Returns a scenario that begins without a cluster, and destroys the one that it makes. */
export function ofItsOwnCluster(name: string, run: Scenario["run"]): Scenario {
  return lastOfItsCluster({
    name,
    async run(world) {
      if (world.hasRun) await world.destroy();
      await run(world);
    },
  });
}

/** The error of a scenario that cannot run on this machine. Its message is the reason. */
export class Skipped extends Error {
  public override readonly name = "Skipped";
}

/** Returns the paths of programs. @throws Skipped if one of them is not on PATH. */
export function needs(...programs: readonly string[]): string[] {
  const folders = (process.env.PATH ?? "").split(path.delimiter);
  return programs.map(program => {
    const found = folders.map(folder => path.join(folder, program)).find(file => existsSync(file));
    if (!found) throw new Skipped(`there is no ${program} on PATH`);
    return found;
  });
}

/** @throws Skipped if this clone lacks the commit of a released version. */
export function needsRelease(version: Version): void {
  if (!hasReleased(version)) throw new Skipped(`git has no commit of ${version} here: this clone is shallow`);
}
