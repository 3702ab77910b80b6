/**
 * The cases of other scenarios that the short gate repeats on its cluster, without Pulumi.
 * Add a case only if the short gate then stays within the time limit in CONTRIBUTING.md.
 */
import { onManager, onWorker, sideBySide } from "../clients/direct-stack";
import * as causes from "../compared/causes";
import * as tasks from "../compared/tasks";
import * as urls from "../compared/urls";
import type { World } from "../runner/world";
import * as copies from "../written/copies";
import { buildNotes } from "../written/notes";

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
