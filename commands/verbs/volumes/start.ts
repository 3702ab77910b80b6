/** The CLI's side of nodes-program/src/volumes/start.py. */
import { CommandFailed } from "../../common/process";
import { Manager } from "../../remote/manager";
import type { Session } from "../../remote/session";

/**
 * Waits until the servers that use some data run again.
 * @param outcome - What the command has achieved, for the error.
 * @throws CommandFailed if a server does not start. The data stays in place.
 */
export async function awaitUsers(
  session: Session,
  names: readonly string[],
  outcome = "the data is in place",
): Promise<void> {
  const { failures } = await Manager.request<{ failures: string[] }>(session, {
    action: "await-users",
    names,
  });
  if (failures.length === 0) return;

  throw new CommandFailed(
    [
      `${outcome}, but these services do not run:`,
      ...failures.map(failure => `  ${failure}`),
      "`digitalocean-swarm logs SERVICE` shows why",
    ].join("\n"),
  );
}
