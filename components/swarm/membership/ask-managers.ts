/**
 * Asks the managers for the present facts about the swarm. A Command cannot do that, because a Command fails the update
 * if its one host is down. So these functions log in to all managers at once with the system's `ssh`.
 */
import { setTimeout as sleep } from "node:timers/promises";

import { printable } from "../../common/advice";
import { messagesIn } from "../../common/messages";
import { quote } from "../../common/quote";
import type { Role } from "../../nodes/node";
import { IMPORTER, packModules } from "../../ssh/python-modules";
import { type Login, NO_CONNECTION, RemoteError, RemoteProgram } from "../../ssh/remote-program";
import { BOUNDS } from "../commands/script";
import type { ListedNode } from "./members";

/** members.py waits up to four times, and the engine needs up to 30 s to say that it has no leader. */
const SURVEY_SECONDS = 4 * BOUNDS.WAIT_SECONDS + 90;
const STATE_SECONDS = 60;
const TOKEN_SECONDS = 15;
/** How often the logins are tried while none succeeds. The same update may have opened the firewall a moment ago. */
const LOGIN_ROUNDS = 4;
const PAUSE_MS = 5000;

/** A host that is, or was, a manager. */
export interface ManagerLogin {
  readonly name: string;
  readonly login: Login;
}

/** What a manager with a leader reports. See scripts/members.py. Secret. */
export interface Survey {
  readonly nodes: readonly ListedNode[];
  /** The host paths in which services store data. */
  readonly paths: readonly string[];
  readonly tokens: Readonly<Record<Role, string>>;
  /** Empty unless autolock is on. */
  readonly unlockKey: string;
  /** The manager's clock, in seconds since 1970. */
  readonly time: number;
}

/** Returns the addresses of the managers that are ready and reachable, as `ip:port`. */
export function workingManagers({ nodes }: Survey): string[] {
  return nodes.filter(({ role, works }) => role === "manager" && works).map(({ address }) => address);
}

/** Returns whether more than half of a number of managers work in the reporting manager's swarm. */
export const hasMajority = (survey: Survey, managers: number): boolean =>
  2 * workingManagers(survey).length > managers;

/** Why a manager has not responded. */
export interface Failure {
  readonly name: string;
  readonly reason: string;
  readonly isUnreachable: boolean;
}

/**
 * Returns the report of a manager that has a leader, or else each manager's error.
 *
 * Managers disagree if somebody has made one of them a swarm of its own, which keeps the swarm's ID. So the report with
 * the most working managers counts. The first report in which most of the managers work ends the wait.
 *
 * @param isRepair - Whether the managers first wait for nodes that may return by themselves.
 */
export async function surveySwarm(
  managers: readonly ManagerLogin[],
  clusterId: string,
  isRepair = false,
): Promise<Survey | Failure[]> {
  const question = {
    command: `python3 -BIS -c ${quote(`${IMPORTER}\nimport members`)} swarm`,
    stdin: `${packModules("members")}\n${JSON.stringify({ cluster: clusterId, is_repair: isRepair })}`,
    seconds: SURVEY_SECONDS,
    isDecisive: (survey: Survey) => hasMajority(survey, managers.length),
  };

  const { responses, failures } = await askAll(managers, question);
  const [best] = [...responses.values()].sort(
    (a, b) => workingManagers(b).length - workingManagers(a).length,
  );
  return best ?? failures;
}

/** Returns the swarm's join tokens, or `undefined` if no manager reports them at the first attempt. Secret. */
export async function askForTokens(
  managers: readonly ManagerLogin[],
  clusterId: string,
): Promise<Survey["tokens"] | undefined> {
  const isOfSwarm = ({ ID }: { ID?: string }) => ID === clusterId;
  const { responses } = await askOnce<{ ID?: string; JoinTokens: Record<"Worker" | "Manager", string> }>(
    managers,
    {
      command: `curl --silent --max-time ${TOKEN_SECONDS} --unix-socket "\${DOCKER_SOCKET:-/var/run/docker.sock}" http://docker/swarm`,
      stdin: "",
      seconds: TOKEN_SECONDS,
      isDecisive: isOfSwarm,
    },
  );

  const tokens = [...responses.values()].find(isOfSwarm)?.JoinTokens;
  return tokens && { worker: tokens.Worker, manager: tokens.Manager };
}

/** What a manager's engine reports about itself, even without a leader. */
export interface EngineState {
  readonly isManager: boolean;
  /** Empty without a leader. */
  readonly clusterId: string;
  /** Docker's `LocalNodeState`. Empty if the engine does not respond. */
  readonly state: string;
  readonly error: string;
}

/** Returns the state of each manager's engine, by the manager's name. A host that refuses the login has no entry. */
export async function engineStates(
  managers: readonly ManagerLogin[],
): Promise<ReadonlyMap<string, EngineState>> {
  const format =
    '{{with .Swarm}}{"isManager":{{.ControlAvailable}},"clusterId":"{{with .Cluster}}{{.ID}}{{end}}",' +
    '"state":"{{.LocalNodeState}}","error":{{json .Error}} }{{end}}';
  const silent = JSON.stringify({
    isManager: false,
    clusterId: "",
    state: "",
    error: "",
  } satisfies EngineState);
  const { responses } = await askAll<EngineState>(managers, {
    command: `timeout ${STATE_SECONDS} docker info --format ${quote(format)} || echo ${quote(silent)}`,
    stdin: "",
    seconds: 2 * STATE_SECONDS,
  });
  return responses;
}

interface Question<Response> {
  /** A command that prints a line of JSON. It runs as root. */
  readonly command: string;
  readonly stdin: string;
  readonly seconds: number;
  /** Whether a response makes the other managers' responses needless. */
  readonly isDecisive?: (response: Response) => boolean;
}

interface Responses<Response> {
  /** The responses by the manager's name, in the order of the managers. */
  readonly responses: ReadonlyMap<string, Response>;
  readonly failures: Failure[];
}

async function askAll<Response>(
  managers: readonly ManagerLogin[],
  question: Question<Response>,
): Promise<Responses<Response>> {
  for (let round = 1; ; round++) {
    const result = await askOnce(managers, question);
    const isAnyReachable = result.responses.size > 0 || result.failures.some(host => !host.isUnreachable);
    if (isAnyReachable || round === LOGIN_ROUNDS) return result;
    await sleep(PAUSE_MS);
  }
}

async function askOnce<Response>(
  managers: readonly ManagerLogin[],
  { command, stdin, seconds, isDecisive }: Question<Response>,
): Promise<Responses<Response>> {
  const sessions = managers.map(({ name, login }) => {
    const asRoot = (login.user ?? "root") === "root" ? "" : "sudo -n ";
    return { name, program: new RemoteProgram({ ...login, trustsUnknownHosts: true }, asRoot + command) };
  });
  const closeAll = () => sessions.forEach(({ program }) => program.close());

  const results = await Promise.all(
    sessions.map(async ({ name, program }) => {
      try {
        program.stdin.end(stdin);
        const response = await program.response<Response>(seconds);
        if (isDecisive?.(response)) closeAll();
        return { name, response };
      } catch (error) {
        return failureOf(name, error);
      }
    }),
  );
  closeAll();

  return {
    responses: new Map(results.flatMap(host => ("response" in host ? [[host.name, host.response]] : []))),
    failures: results.filter(host => "reason" in host),
  };
}

function failureOf(name: string, error: unknown): Failure {
  // The error of a response that is not JSON would quote the response, which has the tokens.
  if (!(error instanceof RemoteError))
    return { name, reason: "its response is not JSON", isUnreachable: false };

  const scriptError = messagesIn(error.message).findLast(({ kind }) => kind === "error");
  const reason = scriptError?.text ?? printable(error.message.split("\n").at(-1) ?? "");
  return { name, reason, isUnreachable: error.code === NO_CONNECTION };
}
