/** The CLI's side of nodes-program/src/volumes/start.py. */
import { CommandFailed } from "../../common/process";
import { Manager } from "../../remote/manager";
import type { Session } from "../../remote/session";

/** Waits until the servers that use some data run. Returns a message if any of them does not start. */
export async function awaitUsers(session: Session, names: readonly string[]): Promise<string | undefined> {
  const request = { action: "await-users", names } as const;
  const { failures } = await Manager.request<{ failures: string[] }>(session, request);
  if (failures.length === 0) return undefined;

  const lines = failures.map(failure => `  ${failure}`);
  return ["these services do not run:", ...lines, "`digitalocean-swarm logs SERVICE` shows why"].join("\n");
}

/** @throws CommandFailed if a server does not start on restored or imported data. That data stays in place. */
export async function requireUsers(session: Session, names: readonly string[]): Promise<void> {
  const problem = await awaitUsers(session, names);
  if (problem) throw new CommandFailed(`the data is in place, but ${problem}`);
}
