/** Runs repair-node.sh on a host with the system's `ssh`, and logs its messages as a Command's messages are logged. */
import { UserError } from "../../common/errors";
import { formatForDeploy, log, logActivity } from "../../common/log";
import { addLine, type Message } from "../../common/messages";
import { known } from "../../common/run";
import type { SwarmNode } from "../../nodes/node";
import { RemoteError, RemoteProgram } from "../../ssh/remote-program";
import type { SwarmContext } from "../commands/context";
import { command, input, type Inputs } from "../commands/script";
import type { SwarmSettings } from "../resolve";

/** The time for a repair to try the engine without each set of its files, and to save the containers' files. */
export const REPAIR_SECONDS = 1800;

/** Only `generation` or `reconcile` can take a host out of its swarm. */
export function mayRepair({ generation, reconcile }: SwarmSettings): boolean {
  return generation > 0 || reconcile !== "";
}

/**
 * Returns whether the host is outside any swarm afterwards.
 * @throws UserError with the script's error.
 */
export async function repairHost(
  context: SwarmContext,
  node: SwarmNode,
  values: Inputs["repair-node"],
): Promise<{ readonly isOutside: boolean }> {
  const { parent, settings } = context;
  const login = await known(context.connectionTo(node));
  // Pulumi has skipped the host, and will skip its join too.
  if (!login) return { isOutside: false };
  await context.uploadTo(node);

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
    const scriptError = messages.findLast(({ kind }) => kind === "error")?.text;
    throw new UserError(
      `${node.name}: ${scriptError ?? `could not be checked before its join (${error.message}). Run \`digitalocean-swarm status\`, and then \`pulumi up\` again`}`,
    );
  } finally {
    program.close();
  }
}
