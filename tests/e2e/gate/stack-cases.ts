/**
 * The cases of other scenarios that the short gate repeats on its cluster, without Pulumi.
 * Add a case only if the short gate then stays within the time limit in tests/README.md.
 */
import { onManager, onWorker, sideBySide } from "../clients/direct-stack";
import type { World } from "../runner/world";
import * as copies from "../scenarios/data/written-files/copies";
import { buildNotes } from "../scenarios/data/written-files/notes";
import * as causes from "../scenarios/releases/cases/failure-causes";
import * as tasks from "../scenarios/releases/cases/new-tasks";
import * as urls from "../scenarios/releases/cases/urls";

export async function releaseCases(world: World): Promise<void> {
  await sideBySide(world, {
    ...onWorker({ crash: tasks.lateCrash, address: tasks.wrongAddress }),
    ...onManager({ unhealthy: causes.cleanExitAfterHealthCheck, pages: urls.brokenPages }),
  });
}

export async function fileCases(world: World): Promise<void> {
  await buildNotes(world);
  await sideBySide(world, {
    ...onWorker({ advice: copies.followedAdvice, late: copies.lateVolume }),
    ...onManager({ failed: copies.failedRelease, anonymous: copies.anonymousVolume }),
  });
}
