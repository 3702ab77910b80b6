/**
 * Builds images between a preview and its update, so that the update finds their layers in BuildKit's cache. BuildKit
 * lets the update's build join a step that is still running. The CLI loads this file, and calls `buildAhead`.
 */
import { BuildError, type BuildRun, isBuilderLocal, isPushed, runBuild } from "./buildx";

/** An image that the update will build, and whose build has passed the preview's checks. */
export interface PlannedBuild extends Pick<BuildRun, "service" | "image" | "build" | "pulls"> {
  readonly usesRegistry: boolean;
}

/**
 * Builds images into the cache, and sends nothing off this machine. Resolves when the builds have ended.
 * @param signal - Ends the builds.
 */
export async function buildAhead(builds: readonly PlannedBuild[], signal: AbortSignal): Promise<void> {
  // The update's build would not use the cache.
  const cached = builds.filter(({ build }) => !build.options.includes("--no-cache"));
  if (cached.length === 0 || !(await isBuilderLocal(signal))) return;

  await Promise.all(cached.map(planned => fillCache(planned, signal)));
}

async function fillCache(planned: PlannedBuild, signal: AbortSignal): Promise<void> {
  if (planned.usesRegistry && !planned.pulls && (await isPushed(planned.image, signal))) return;

  const options = planned.build.options.filter(option => !option.startsWith("--cache-to="));
  const silent = { hide: () => "", onProgress: () => undefined };
  try {
    await runBuild({ ...planned, ...silent, build: { ...planned.build, options }, signal }, [
      "--output=type=cacheonly",
    ]);
  } catch (error) {
    // The update repeats the step that has failed, and reports it with the secrets masked.
    if (!(error instanceof BuildError)) throw error;
  }
}
