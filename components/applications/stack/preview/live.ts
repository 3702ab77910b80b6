/** Queries the managers for the live releases. Only the managers know of a rollback. */
import { ALLOW_ACCESS, printable } from "../../../common/advice";
import { reasonOf } from "../../../common/errors";
import type { Origin } from "../../../common/git";
import { log } from "../../../common/log";
import type { Rollback } from "../../../common/rollback";
import { deferred, oncePerRun } from "../../../common/run";
import { lastLogins } from "../../../last-state/stacks";
import { mayBeCluster } from "../../../ssh/access";
import { queryScript } from "../../../ssh/docker-query";
import { type Login, NO_CONNECTION, RemoteError, RemoteProgram } from "../../../ssh/remote-program";
import { WITH_DOCKER } from "../../../ssh/sudo";
import { surroundings } from "../../../surroundings/surroundings";
import { PLACE } from "../../../swarm/commands/script-copy";

const QUERY_SECONDS = 3;
const PLAN_SECONDS = 10;
const LABEL = "digitalocean-swarm.release";
const FORMAT = `[{{json (.Label "com.docker.stack.namespace")}},{{json (.Label "${LABEL}")}}]`;
const LIST_RELEASES = queryScript(
  { records: `docker config ls --filter label=${LABEL} --format '${FORMAT}'` },
  30,
);

/** The label of a release's record. */
export interface LiveRelease extends Origin, Rollback {
  readonly number: number;
  readonly time: string;
}

/** The time limit starts when the first stack has nothing else to wait for. Until then, the login delays nothing. */
const waiting = oncePerRun(() => deferred<unknown>());

/**
 * Returns the release of a stack that is running now, as reported by its manager over SSH. Returns `undefined` if
 * there is no login, no release or no response.
 * @param otherWork - Work that the preview must wait for anyway. The query's timeout starts when this work has ended.
 */
export async function liveRelease(
  stack: string,
  login: Login | undefined,
  otherWork: Promise<unknown>,
): Promise<LiveRelease | undefined> {
  if (!login || !surroundings().makesOptionalRequests) return undefined;
  const [, startWaiting] = waiting();
  void otherWork.then(startWaiting, startWaiting);

  // All stacks on a manager share one query, which returns the releases by stack name.
  return (await (await queries()).get(managerKeyOf(login)))?.get(stack);
}

/** What the planner says about a deployment. */
export interface PlannedMessages {
  readonly refusals: readonly string[];
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
}

/** A run of the planner on a manager. The planner changes nothing in the stack. */
export interface Planner {
  /**
   * Returns the notes, warnings and refusals of the deployment's plan. The time limit starts with this call.
   * @throws RemoteError if the manager does not respond, or has no scripts that can tell.
   */
  messages(): Promise<PlannedMessages>;
  close(): void;
}

/** What the same update does to the cluster before it deploys the stack. */
export interface ClusterUpdate {
  /** The value of `swarm.generation`, which tells the planner whether a recovery is about to begin. */
  readonly generation?: number;
  /** Whether all engines will run without Docker's userland proxy. */
  readonly turnsProxyOff?: boolean;
}

/**
 * Starts the script on a manager that plans a deployment without applying it. A failure to start is reported by
 * `messages()`.
 * @param request - The input of the deployment script, unless a part of that input is not known yet.
 */
export function startPlanner(
  stack: string,
  login: Login,
  request: string | undefined,
  { generation = 0, turnsProxyOff = false }: ClusterUpdate = {},
): Planner {
  const script = `for folder in ${PLACE} swarm-stacks/${stack}; do
    [ ! -e $folder/preview-stack.py ] || exec ${WITH_DOCKER}timeout 60 python3 -ES $folder/preview-stack.py ${stack} ${generation}${turnsProxyOff ? " without-proxy" : ""}
  done; echo "its scripts are from an earlier version" >&2`;
  try {
    if (!request) throw new Error("an input is not known yet");

    const program = new RemoteProgram(login, script);
    program.stdin.end(request);
    return {
      // LEGACY: the manager may still have the scripts of an earlier version, which send only warnings.
      messages: async () => ({
        refusals: [],
        notes: [],
        warnings: [],
        ...(await program.response<Partial<PlannedMessages>>(PLAN_SECONDS)),
      }),
      close: program.close,
    };
  } catch (error) {
    return { messages: () => Promise.reject(new Error(reasonOf(error))), close: () => undefined };
  }
}

const managerKeyOf = ({ host, port = 22, proxy }: Login): string => `${host} ${port} ${proxy?.host ?? ""}`;

/** Queries each manager once for its live releases. The queries run in parallel, so that the waits do not add up. */
const queries = oncePerRun(async () => {
  const logins = await lastLogins();
  const managers = new Map(logins.map(login => [managerKeyOf(login), login]));
  return new Map([...managers].map(([key, login]) => [key, releasesOn(login)]));
});

/** Returns the newest release of each stack on a manager. If the query fails, logs the reason and returns `undefined`. */
async function releasesOn(login: Login): Promise<ReadonlyMap<string, LiveRelease> | undefined> {
  let program: RemoteProgram | undefined;
  try {
    program = new RemoteProgram(login, LIST_RELEASES);
    const [hasStarted] = waiting();
    await hasStarted;
    const { records } = await program.response<{ records: [stack: string, label: string][] }>(QUERY_SECONDS);
    const releases = records.map(([stack, label]) => [stack, JSON.parse(label) as LiveRelease] as const);
    return new Map(releases.sort(([, a], [, b]) => a.number - b.number));
  } catch (error) {
    const isUnreachable = error instanceof RemoteError && (error.code ?? NO_CONNECTION) === NO_CONNECTION;
    const advice = isUnreachable && !login.proxy && mayBeCluster(login) ? `. ${ALLOW_ACCESS}` : "";
    // Docker's own error guesses that too few managers are online, but this manager may only be cut off.
    const { message } = error as Error;
    const reason = message.includes("not have a leader") ? "that manager sees no leader" : printable(message);
    const text = `could not ask the manager at ${login.host} what is live (${reason}), so this preview cannot tell whether a rollback holds`;

    // The job for a pull request has no access on purpose.
    void (process.env.GITHUB_EVENT_NAME?.startsWith("pull_request")
      ? log.info(text)
      : log.warn(text + advice));
    return undefined;
  } finally {
    program?.close();
  }
}
