/** Labs that exist only as long as something uses them. */
import type { Report } from "./engine/prerequisites";
import { type Lab, labDown, labUp } from "./lab";

/**
 * Starts a lab, calls `use` with it, and removes it. If a lab of this name exists, an interrupted run has left it, and
 * it is removed first.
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
 * Calls `act`, and cleans up in any case. If both fail, it throws the error of `act` and only reports the other one, because
 * the first failure matters most.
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
