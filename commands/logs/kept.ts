/** Reads the logs that the nodes have kept, and says how far back they reach: see nodes-program/src/logs. */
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
export async function readLogArchives(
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
      kept.push(checkSummary(await Manager.with({ ...untrusted(session, node), ssh }, request, read, name)));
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
function checkSummary(kept: Kept): Kept {
  const times = [kept.began, ...Object.values(kept.first), ...Object.values(kept.trimmed)];
  if (Array.isArray(kept.known) && times.every(time => new Date(time * 1000).getTime() >= 0)) return kept;
  throw new CommandFailed("the node's response is invalid");
}

/**
 * Returns a note for each service whose logs may not reach back to `--since`, with the reason. All times are
 * Unix times. With `logRetention`, the nodes archive the logs that Docker would delete.
 * @param archives - For each node: when it `began` to archive, and by service, when the `first` archived
 * container was created and up to when lines were `trimmed`.
 * @param jobs - When each job was created. Docker knows only of a job's current run.
 */
export function missingLogNotes(
  { since, isKept: isRetentionOn, services }: History,
  archives: readonly Kept[],
  jobs: Readonly<Record<string, number>> = {},
): string[] {
  const archivedNames = archives.flatMap(({ first, trimmed }) => [first, trimmed]).flatMap(Object.keys);
  const names = [...Object.keys(services), ...archivedNames];
  return [...new Set(names)].sort().flatMap(name => {
    const nodes = archives.filter(({ first, trimmed }) => name in first || name in trimmed);
    const archivingStartedAt = Math.min(...nodes.map(node => node.began));
    const oldestContainerAt = Math.min(...nodes.flatMap(node => node.first[name] ?? []));
    // The first possible gap: an archive has dropped lines to stay within its limits.
    const trimmedGapEnd = Math.max(0, ...nodes.flatMap(node => node.trimmed[name] ?? []));

    // The second possible gap: Docker deleted lines before the nodes began to archive logs.
    const service = name in jobs ? undefined : services[name];
    const created = service?.created ?? jobs[name] ?? oldestContainerAt;
    const dockerLogStart = service?.lostUntil ?? services[name]?.created ?? archivingStartedAt;
    const wasAlwaysArchived = archivingStartedAt < created + HEAD_START_SECONDS;
    const unarchivedGapEnd = wasAlwaysArchived ? 0 : Math.min(dockerLogStart, archivingStartedAt);
    const completeFrom = Math.max(trimmedGapEnd, unarchivedGapEnd);
    if (completeFrom <= since) return [];

    const note = `${name} may lack lines before ${new Date(completeFrom * 1000).toISOString().replace(/\..*/, "Z")}, because`;
    if (!isRetentionOn)
      return `${note} Docker deletes old logs. To keep them from now on, set \`logRetention.days\``;
    if (trimmedGapEnd > unarchivedGapEnd)
      return `${note} older lines have exceeded \`logRetention.days\` or the size limit on disk`;
    if (nodes.length > 0) return `${note} its nodes kept no logs until then`;
    return `${note} no node has kept any of its logs. Only the logs of stacks with the driver json-file are kept`;
  });
}
