/** Waits for something that the user's program may never do. Pulumi tells a component nothing about the program's end. */
import { log } from "../common/log";
import { isPlugin } from "../common/run";
import { isStartedByCli } from "./engine";
import { hasEngine } from "./mocked";

/** The time limit if the program's end is invisible, as in the plugin and in an inline program. */
const BLIND_SECONDS = 30;
/** The time limit for a Node.js program that is still busy. It may be waiting for a slow resource of its own. */
const BUSY_SECONDS = 1800;
const QUIET_SECONDS = 3;

/**
 * Resolves when `event` has resolved, when the program has nothing left to do, or after a time limit.
 *
 * Node.js emits `beforeExit` once a program has nothing left to do. Pulumi's SDK reports the program's end only at the
 * second such event, and not at all after an error. So a caller can still fail the update before Pulumi deletes anything.
 *
 * @param notice - Says what is waited for, if the wait takes more than a moment.
 */
export async function waitInProgram(event: Promise<unknown>, notice: string): Promise<void> {
  const seesEnd = isStartedByCli() && !isPlugin();
  const limitWithEngine = seesEnd ? BUSY_SECONDS : BLIND_SECONDS;

  let stop = (): void => undefined;
  const stopped = new Promise<void>(resolve => (stop = () => resolve()));
  const limit = setTimeout(stop, hasEngine() ? limitWithEngine * 1000 : 0);
  const noticeTimer = setTimeout(
    () => void log.info(notice, undefined, undefined, true),
    QUIET_SECONDS * 1000,
  ).unref();
  if (seesEnd) {
    limit.unref();
    process.once("beforeExit", stop);
  }

  await Promise.race([event, stopped]).finally(() => {
    clearTimeout(limit);
    clearTimeout(noticeTimer);
    process.off("beforeExit", stop);
  });
}
