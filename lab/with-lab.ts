/** Runs a function with a temporary lab, which is removed afterwards. */
import type { Report } from "./engine/prerequisites";
import { type Lab, labDown, labUp } from "./lab";

/**
 * Starts a lab, calls `use` with it, and removes it. An existing lab with the same name is assumed to be left over from an
 * interrupted run, and is removed first.
 */
export function withLab<Result>(
  name: string,
  report: Report,
  use: (lab: Lab) => Promise<Result>,
): Promise<Result> {
  return withCleanup(
    async () => {
      await labDown({ name }, () => undefined);
      return use(await labUp({ name }, report));
    },
    () => labDown({ name }, report),
    report,
  );
}

/**
 * Calls `act`, then `cleanUp`, even if `act` failed. If both fail, the error from `act` is thrown and the cleanup error is
 * only reported.
 */
export async function withCleanup<Result>(
  act: () => Promise<Result>,
  cleanUp: () => Promise<void>,
  report: Report,
): Promise<Result> {
  let result: Result;
  try {
    result = await act();
  } catch (error) {
    await cleanUp().catch((other: unknown) => {
      report(`the cleanup failed, too: ${String(other)}`);
    });
    throw error;
  }
  await cleanUp();
  return result;
}
