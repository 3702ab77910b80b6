/** Recognises the errors of Docker that show which of a node's files is unusable. */
import type { HostView } from "../../inspect/host";

/** The errors with which bbolt refuses to open a file. The swarm's only bbolt file is tasks.db. */
const UNREADABLE_DATABASE = /\b(invalid database|checksum error|file size too small)/;
/** Matches an engine's errors about its Raft log and snapshots. nodes-program/src/shared/damaged.sh has the same pattern. */
const DAMAGED_STATE = /WAL|wal:|walpb:|snap:|snapshot/;

export type Damage = "configuration" | "taskDatabase" | "raftState" | "expiredCertificate";

/** Returns what a host's engine names as unusable, if its error or its stack trace shows that. */
export function damageOf(host: HostView | undefined): Damage | undefined {
  const { stack = "", error: lastError = "" } = host?.engineUnit ?? {};
  // `has_configuration_error` in nodes-program/src/shared/engine.sh has the same text.
  if (lastError.includes("unable to configure the Docker daemon")) return "configuration";
  if (/bbolt.*swarmkit/.test(stack)) return "taskDatabase";
  // Raft's own checks of its log end the engine through the logger.
  if (/logrus.*go\.etcd\.io\S*\/raft/.test(stack) && !lastError.includes("no space left")) return "raftState";

  const { LocalNodeState: state, Error: error = "" } = host?.engine?.Swarm ?? {};
  // A full disk also causes errors about these files, but leaves them intact.
  if (state !== "error" || error.includes("no space left")) return undefined;
  if (UNREADABLE_DATABASE.test(error)) return "taskDatabase";
  if (error.includes("not valid after")) return "expiredCertificate";
  return DAMAGED_STATE.test(error) ? "raftState" : undefined;
}
