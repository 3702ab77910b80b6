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
import { asRoot } from "../../ssh/sudo";
import { BOUNDS } from "../commands/script";
import type { ListedNode } from "./members";

/** members.py waits up to four times, and the engine needs up to 30 s to say that it has no leader. */
const SURVEY_SECONDS = 4 * BOUNDS.WAIT_SECONDS + 90;
const STATE_SECONDS = 60;
/** A demotion waits for a leader, for the change, and for the node to become a worker. */
const DEMOTION_SECONDS = 7 * BOUNDS.WAIT_SECONDS;
const TOKEN_SECONDS = 15;
/** How often a login is tried that is needed. The same update may have opened the firewall a moment ago. */
export const LOGIN_ROUNDS = 4;
export const PAUSE_MS = 5000;

/** A host that is, or was, a manager. */
export interface ManagerLogin {
  readonly name: string;
  readonly login: Login;
}

/** What a manager with a leader reports. See nodes-program/src/members.py. Secret. */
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

/** Returns a line for each failure, to follow a colon. */
export const listFailures = (failures: readonly Failure[]): string =>
  failures.map(({ name, reason }) => `\n  - ${name}: ${reason}`).join("");

/** Returns the question that runs a Python module of the scripts, whichever version of the scripts the host has. */
const runModule = (module: string, values: object): Pick<Question<unknown>, "command" | "stdin"> => ({
  command: `python3 -BIS -c ${quote(`${IMPORTER}\nimport ${module}`)} swarm`,
  stdin: `${packModules(module)}\n${JSON.stringify(values)}`,
});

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
  const { command, stdin } = runModule("members", { cluster: clusterId, is_repair: isRepair });
  const question = {
    // members.py would wait a minute for an engine that systemd has given up on.
    command: `sh -c ${quote(`[ "$(systemctl is-failed docker.service)" != failed ] || { echo Docker has failed >&2; exit 1; }; exec ${command}`)}`,
    stdin,
    seconds: SURVEY_SECONDS,
    isDecisive: (survey: Survey) => hasMajority(survey, managers.length),
  };

  const { responses, failures } = await askAll(managers, question);
  const [best] = [...responses.values()].sort(
    (a, b) => workingManagers(b).length - workingManagers(a).length,
  );
  return best ?? failures;
}

/** Lets the first of some working managers demote lost managers. Returns each manager's error if none of them can. */
export async function demoteManagers(
  managers: readonly ManagerLogin[],
  clusterId: string,
  ids: readonly string[],
): Promise<Failure[]> {
  const question = {
    ...runModule("demote_managers", { cluster: clusterId, ids }),
    seconds: DEMOTION_SECONDS,
  };
  const failures: Failure[] = [];
  for (const manager of managers) {
    const result = await askAll([manager], question);
    if (result.responses.size > 0) return [];
    failures.push(...result.failures);
  }
  return failures;
}

export type ModuleResult<Response> = { readonly response: Response } | Failure;

/**
 * Runs a Python module of the scripts on one manager, and returns the line of JSON that it prints, or why it has failed.
 * @param rounds - How often to try the login.
 */
export async function runModuleOn<Response>(
  manager: ManagerLogin,
  module: string,
  values: object,
  seconds: number,
  rounds = LOGIN_ROUNDS,
): Promise<ModuleResult<Response>> {
  const question = { ...runModule(module, values), seconds };
  const { responses, failures } = await askAll<Response>([manager], question, rounds);
  return failures[0] ?? { response: responses.get(manager.name) as Response };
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

/** The states of the managers' engines by the manager's name, and the managers that could not be asked. */
export interface EngineStates {
  readonly states: ReadonlyMap<string, EngineState>;
  readonly failures: readonly Failure[];
}

/** Asks each manager for the state of its engine. */
export async function engineStates(managers: readonly ManagerLogin[]): Promise<EngineStates> {
  const format =
    '{{with .Swarm}}{"isManager":{{.ControlAvailable}},"clusterId":"{{with .Cluster}}{{.ID}}{{end}}",' +
    '"state":"{{.LocalNodeState}}","error":{{json .Error}} }{{end}}';
  const silent = JSON.stringify({
    isManager: false,
    clusterId: "",
    state: "",
    error: "",
  } satisfies EngineState);
  // `docker info` prints default values if no engine responds.
  const ask = `state=$(timeout ${STATE_SECONDS} docker info --format ${quote(format)}) || state=${quote(silent)}; printf '%s\\n' "$state"`;
  const question = { command: `sh -c ${quote(ask)}`, stdin: "", seconds: 2 * STATE_SECONDS };

  // Every manager's response matters, so each login is repeated by itself.
  const results = await Promise.all(managers.map(manager => askAll<EngineState>([manager], question)));
  return {
    states: new Map(results.flatMap(({ responses }) => [...responses])),
    failures: results.flatMap(({ failures }) => failures),
  };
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
  rounds = LOGIN_ROUNDS,
): Promise<Responses<Response>> {
  for (let round = 1; ; round++) {
    const result = await askOnce(managers, question);
    const isAnyReachable = result.responses.size > 0 || result.failures.some(host => !host.isUnreachable);
    if (isAnyReachable || round === rounds) return result;
    await sleep(PAUSE_MS);
  }
}

async function askOnce<Response>(
  managers: readonly ManagerLogin[],
  { command, stdin, seconds, isDecisive }: Question<Response>,
): Promise<Responses<Response>> {
  const sessions = managers.map(({ name, login }) => {
    return { name, program: new RemoteProgram(login, asRoot(login.user) + command) };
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
