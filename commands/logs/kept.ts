/** Reads the logs that the nodes have kept, and says how far back they reach: see components/scripts/logs. */
import { CommandFailed, eachOf, messageOf } from "../common/process";
import type { ServiceList } from "../inspect/swarm";
import { Manager } from "../remote/manager";
import { type Session, untrusted } from "../remote/session";
import { type Entry, receive } from "./entries";

const AT_A_TIME = 12;
const SILENT_SECONDS = 60;
/** Docker deletes nothing of a service that starts this much earlier than its node keeps logs. */
const HEAD_START_SECONDS = 60;

/** What the manager says about a request with `--since`. Its times are in Unix time, except `until`. */
export interface History {
  readonly since: number;
  readonly until: string;
  readonly isKept: boolean;
  /** What Docker has sent, which the nodes leave out. */
  readonly sent: object;
  /** By name: when a service was created, and before when Docker may have deleted its logs. */
  readonly services: Readonly<Record<string, { readonly created: number; readonly lostUntil: number }>>;
}

/** Describes the logs that one node has kept. */
export interface Kept {
  /** Since when it keeps logs. */
  readonly began: number;
  /** By service: when the oldest container with a kept log was created. */
  readonly first: Readonly<Record<string, number>>;
  /** By service: the time up to which its lines were deleted. */
  readonly trimmed: Readonly<Record<string, number>>;
  /** The names of its services and stacks, as a user may write them. */
  readonly known: readonly string[];
}

export interface Selection {
  readonly names: Readonly<Record<"services" | "stacks" | "unknown", readonly string[]>>;
  readonly tail: string;
}

/**
 * Reads the logs that each node has kept for `logRetention`, and passes them to `onEntries`.
 * @returns A summary from each node that responded, and a warning for each other node.
 */
export async function readKept(
  session: Session,
  swarm: ServiceList,
  { names, tail, since, until, sent }: Selection & History,
  onEntries: (entries: Entry[]) => void,
): Promise<{ kept: Kept[]; warnings: string[] }> {
  const kept: Kept[] = [];
  const warnings: string[] = [];
  const request = { action: "kept-logs", names, tail, since, until, sent } as const;

  await eachOf(session.cluster.nodes, AT_A_TIME, async node => {
    const { name, nodeId } = node;
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), SILENT_SECONDS * 1000);
    const read = (script: Manager) =>
      receive<Kept>(script, entries => {
        timer.refresh();
        onEntries(entries);
      });

    try {
      if (swarm.nodes.some(({ ID, Status }) => ID === nodeId && Status.State === "down"))
        throw new CommandFailed("the node is down");
      const ssh = session.ssh.until(silence.signal);
      kept.push(validated(await Manager.with({ ...untrusted(session, node), ssh }, request, read, name)));
    } catch (error) {
      const reason = silence.signal.aborted
        ? `the node sent nothing for ${SILENT_SECONDS} s`
        : messageOf(error);
      warnings.push(`the logs on ${name} are missing: ${reason}`);
    } finally {
      clearTimeout(timer);
    }
  });
  return { kept, warnings };
}

/**
 * Returns a node's summary if it is well-formed, and throws otherwise, so that only this node's logs are
 * affected.
 */
function validated(kept: Kept): Kept {
  const times = [kept.began, ...Object.values(kept.first), ...Object.values(kept.trimmed)];
  if (Array.isArray(kept.known) && times.every(time => new Date(time * 1000).getTime() >= 0)) return kept;
  throw new CommandFailed("the node's response is invalid");
}

/**
 * Returns a note for each service whose logs may not reach back to `--since`, with the reason. All times are
 * Unix times. `isKept` says whether `logRetention` is on, with which the nodes archive logs.
 * @param kept - A summary of each node's log archive.
 * @param jobs - When each job was created. Docker knows only of a job's current run.
 */
export function missingLogNotes(
  { since, isKept, services }: History,
  kept: readonly Kept[],
  jobs: Readonly<Record<string, number>> = {},
): string[] {
  const names = [services, ...kept.flatMap(({ first, trimmed }) => [first, trimmed])].flatMap(Object.keys);
  return [...new Set(names)].sort().flatMap(name => {
    const nodes = kept.filter(({ first, trimmed }) => name in first || name in trimmed);
    const archivingStartedAt = Math.min(...nodes.map(node => node.began));
    const oldestContainerAt = Math.min(...nodes.flatMap(node => node.first[name] ?? []));
    const trimmedUntil = Math.max(0, ...nodes.flatMap(node => node.trimmed[name] ?? []));

    // Lines are also missing if Docker deleted them before the nodes began to archive logs.
    const service = name in jobs ? undefined : services[name];
    const created = service?.created ?? jobs[name] ?? oldestContainerAt;
    const lostUntil = service?.lostUntil ?? services[name]?.created ?? archivingStartedAt;
    const wasAlwaysArchived = archivingStartedAt < created + HEAD_START_SECONDS;
    const missingUntil = wasAlwaysArchived ? 0 : Math.min(lostUntil, archivingStartedAt);
    const incompleteUntil = Math.max(trimmedUntil, missingUntil);
    if (incompleteUntil <= since) return [];

    const note = `${name} may lack lines before ${new Date(incompleteUntil * 1000).toISOString().replace(/\..*/, "Z")}, because`;
    if (!isKept)
      return `${note} Docker deletes old logs. To keep them from now on, set \`logRetention.days\``;
    if (trimmedUntil > missingUntil)
      return `${note} older lines have exceeded \`logRetention.days\` or the size limit on disk`;
    if (nodes.length > 0) return `${note} its nodes kept no logs until then`;
    return `${note} no node has kept any of its logs. Only the logs of stacks with the driver json-file are kept`;
  });
}
