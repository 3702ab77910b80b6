/** Reads the logs that the nodes have kept, and says how far back they reach: see components/scripts/logs. */
import { CommandFailed, eachOf, messageOf } from "../common/process";
import { type ServiceList } from "../inspect/swarm";
import { Manager } from "../remote/manager";
import { type Session } from "../remote/session";
import { type Entry, receive } from "./entries";

const AT_A_TIME = 12;
const SILENT_SECONDS = 60;
/** A service's first container may be this much younger than the service, because its image must be pulled. */
const FIRST_START_SECONDS = 600;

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

/** What a node has. */
export interface Kept {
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

export async function readKept(
  session: Session,
  swarm: ServiceList,
  { names, tail, since, until, sent }: Selection & History,
  take: (entries: Entry[]) => void,
): Promise<{ kept: Kept[]; warnings: string[] }> {
  const kept: Kept[] = [];
  const warnings: string[] = [];
  const request = { action: "kept-logs", names, tail, since, until, sent } as const;

  await eachOf(session.cluster.nodes, AT_A_TIME, async ({ name, nodeId }) => {
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), SILENT_SECONDS * 1000);
    const read = (script: Manager) =>
      receive<Kept>(script, entries => {
        timer.refresh();
        take(entries);
      });
    try {
      if (swarm.nodes.some(({ ID, Status }) => ID === nodeId && Status.State === "down"))
        throw new CommandFailed("it is down");
      kept.push(
        await Manager.with({ ...session, ssh: session.ssh.until(silence.signal) }, request, read, name),
      );
    } catch (error) {
      const reason = silence.signal.aborted ? `it sent nothing for ${SILENT_SECONDS} s` : messageOf(error);
      warnings.push(`the logs on ${name} are missing: ${reason}`);
    } finally {
      clearTimeout(timer);
    }
  });
  return { kept, warnings };
}

/** Returns a note for each service whose logs do not reach as far back as they were asked to. */
export function reachNotes({ since, isKept, services }: History, kept: readonly Kept[]): string[] {
  const names = new Set([...Object.keys(services), ...kept.flatMap(({ trimmed }) => Object.keys(trimmed))]);
  return [...names].sort().flatMap(name => {
    const { created = 0, lostUntil = 0 } = services[name] ?? {};
    const first = Math.min(...kept.flatMap(node => node.first[name] ?? []));
    const trimmed = Math.max(0, ...kept.flatMap(node => node.trimmed[name] ?? []));
    const isFromStart = first < Math.min(lostUntil, created + FIRST_START_SECONDS);
    const missing = isFromStart ? 0 : Math.min(lostUntil, first);
    if (Math.max(trimmed, missing) <= since) return [];

    const note = (time: number, cause: string) =>
      `${name} may lack lines before ${new Date(time * 1000).toISOString().replace(/\..*/, "Z")}, because ${cause}`;
    if (trimmed > since)
      return note(Math.max(trimmed, missing), "of `logRetention.days` or its limit on disk");
    if (!isKept)
      return note(missing, "Docker deletes old logs. To keep them from now on, set `logRetention.days`");
    return note(
      missing,
      first === Infinity
        ? "only logs of the driver json-file are kept, and only for stacks"
        : "no present node kept its logs then",
    );
  });
}
