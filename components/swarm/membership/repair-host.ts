/** Runs repair-node.sh on a host with the system's `ssh`, and logs its messages as a Command's messages are logged. */
import { setTimeout as sleep } from "node:timers/promises";

import { UserError } from "../../common/errors";
import { formatForDeploy, log, logActivity } from "../../common/log";
import { addLine, type Message } from "../../common/messages";
import { known } from "../../common/run";
import type { SwarmNode } from "../../nodes/node";
import { type Login, NO_CONNECTION, RemoteError, RemoteProgram } from "../../ssh/remote-program";
import type { SwarmContext } from "../commands/context";
import { command, input, type Inputs } from "../commands/script";
import type { SwarmSettings } from "../resolve";
import { LOGIN_ROUNDS, PAUSE_MS } from "./ask-managers";

/** The time for a repair to try the engine without each set of its files, and to save the containers' files. */
export const REPAIR_SECONDS = 1800;

/** Only `generation` or `reconcile` can take a host out of its swarm. */
export function mayRepair({ generation, reconcile }: SwarmSettings): boolean {
  return generation > 0 || reconcile !== "";
}

interface Outcome {
  /** Whether the host is outside any swarm. */
  readonly isOutside: boolean;
}

/** @throws UserError with the script's error. */
export async function repairHost(
  context: SwarmContext,
  node: SwarmNode,
  values: Inputs["repair-node"],
): Promise<Outcome> {
  const login = await known(context.connectionTo(node));
  // An update that skips the upload skips the join too, and must leave the host alone.
  if (!login || !(await context.uploadTo(node))) return { isOutside: false };

  for (let round = 1; ; round++) {
    const result = await attempt(context, node, login, values);
    if (!(result instanceof RemoteError)) return result;
    if (round === LOGIN_ROUNDS)
      throw new UserError(
        `${node.name} could not be checked before its join: ${result.message}. Run \`digitalocean-swarm status\`, and then \`pulumi up\` again`,
      );
    await sleep(PAUSE_MS);
  }
}

/** Runs the script once. Returns the error if the connection has failed, because the script is safe to run again. */
async function attempt(
  { parent, settings }: SwarmContext,
  node: SwarmNode,
  login: Login,
  values: Inputs["repair-node"],
): Promise<Outcome | RemoteError> {
  const messages: Message[] = [];
  const relay = (line: string) => {
    const { source, kind, text = "" } = addLine(messages, line) ?? {};
    if (kind === "warning") void log.warn(text, parent);
    else if (kind === "note") void log.info(formatForDeploy({ kind, text: `${source}: ${text}` }), parent);
    else if (kind === "progress" && source) logActivity(parent, `repairing ${node.name}`, text);
  };

  const seconds = 2 * settings.timeouts.boot + REPAIR_SECONDS;
  const line = command("repair-node", node.name, seconds, login.user);
  const program = new RemoteProgram(login, line, relay);
  try {
    program.stdin.end(input(values));
    return await program.response(seconds + 60);
  } catch (error) {
    if (!(error instanceof RemoteError)) throw error;
    if (error.code === NO_CONNECTION) return error;
    throw new UserError(
      `${node.name}: ${messages.findLast(({ kind }) => kind === "error")?.text ?? error.message}`,
    );
  } finally {
    program.close();
  }
}
