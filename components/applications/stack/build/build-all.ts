import { reasonOf, UserError } from "../../../common/errors";
import { BuildError, type BuildRun } from "./buildx";

/**
 * Calls `build` for all images in parallel.
 * @throws UserError that lists the failed builds.
 */
export async function buildAll(
  errorPrefix: string,
  runs: readonly BuildRun[],
  build: (run: BuildRun) => Promise<unknown>,
): Promise<void> {
  const failures = await Promise.all(
    runs.map(run =>
      build(run).then(
        () => "",
        (error: unknown) =>
          `\n  - services.${run.service}.build: ${run.hide(error instanceof BuildError ? error.message : reasonOf(error))}`,
      ),
    ),
  );
  if (failures.some(Boolean))
    throw new UserError(
      `${errorPrefix}: a build has failed, so the stack was not changed${failures.join("")}`,
    );
}
