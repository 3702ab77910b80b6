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

/** members.py waits up to three times, and the engine needs up to 30 s to say that it has no leader. */
const SURVEY_SECONDS = 3 * BOUNDS.WAIT_SECONDS + 90;
const STATE_SECONDS = 60;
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
 */
export async function surveySwarm(
  managers: readonly ManagerLogin[],
  clusterId: string,
): Promise<Survey | Failure[]> {
  const workingManagers = ({ nodes }: Survey) =>
    nodes.filter(({ role, works }) => role === "manager" && works).length;
  const question = {
    command: `python3 -BIS -c ${quote(`${IMPORTER}\nimport members`)} swarm`,
    stdin: `${packModules("members")}\n${JSON.stringify({ cluster: clusterId })}`,
    seconds: SURVEY_SECONDS,
    isDecisive: (survey: Survey) => 2 * workingManagers(survey) > managers.length,
  };

  const { responses, failures } = await askAll(managers, question);
  const [best] = [...responses.values()].sort((a, b) => workingManagers(b) - workingManagers(a));
  return best ?? failures;
}

/** What a manager's engine reports about itself, even without a leader. */
interface EngineState {
  readonly isManager: boolean;
  /** Empty without a leader. */
  readonly clusterId: string;
}

/**
 * Returns the name of the first manager that runs with a copy of the swarm's state, or `undefined` if none does.
 * @param clusterId - The ID of the swarm that is to be recovered. A manager with the leader of another swarm is passed over.
 */
export async function managerWithState(
  managers: readonly ManagerLogin[],
  clusterId: unknown,
): Promise<string | undefined> {
  const format =
    '{"isManager":{{.Swarm.ControlAvailable}},"clusterId":"{{with .Swarm.Cluster}}{{.ID}}{{end}}"}';
  const { responses } = await askAll<EngineState>(managers, {
    command: `timeout ${STATE_SECONDS} docker info --format ${quote(format)}`,
    stdin: "",
    seconds: STATE_SECONDS,
  });

  return managers.find(({ name }) => {
    const state = responses.get(name);
    return state?.isManager && ["", clusterId].includes(state.clusterId);
  })?.name;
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
    return { name, program: new RemoteProgram(login, asRoot + command) };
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
