/** The CLI's side of nodes-program/src/volumes/lock.py, which stops the services that use some data. */
import type { Disk } from "../../remote/disk";
import type { Session } from "../../remote/session";

/** The message that the script on the manager sends once it has begun to stop the services that use the data. */
export interface VolumeLock {
  readonly stopped: readonly string[];
  /** How long the services may take to stop. */
  readonly seconds: number;
  /** The one-offs that had already completed. They were scaled to 0, so that they do not run again. */
  readonly completed: readonly string[];
}

/** Tells the user which completed one-off services were scaled to 0. */
export function reportCompleted({ report }: Session, completed: VolumeLock["completed"]): void {
  for (const name of completed)
    report(`${name} has completed, and is scaled to 0 so that it does not run again`);
}

/** Waits until the services in `VolumeLock.stopped` have stopped, and no container writes to the data. */
export async function awaitStop(
  session: Session,
  origin: Disk,
  names: readonly string[],
  { stopped, seconds, completed }: VolumeLock,
): Promise<void> {
  reportCompleted(session, completed);
  if (stopped.length > 0) session.report(`stopping ${stopped.join(", ")}`);
  await origin.run("await_stop", String(seconds), stopped.join(" "), ...names);
}
