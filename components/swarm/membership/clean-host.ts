/**
 * Takes a removed host out of swarm mode, and deletes this package's timers and files there. A Command cannot do that,
 * because a Command fails the update if its host is down. So the program logs in with the system's `ssh`.
 */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { printable } from "../../common/advice";
import { reasonOf } from "../../common/errors";
import { quote } from "../../common/quote";
import { SCRIPTS } from "../../common/scripts-folder";
import { DOCKER_API_PORT } from "../../network/ports";
import { type Login, RemoteProgram } from "../../ssh/remote-program";
import { asRoot } from "../../ssh/sudo";

/** The sum of the script's own time limits, and the time for a restart of Docker. */
const SECONDS = 480;

/** What the user must be told about a removed host. */
export interface CleaningReport {
  readonly level: "info" | "warn";
  readonly text: string;
}

/** Cleans a host if it still has the ID of the removed node. A failure is only reported. */
export async function cleanHost(name: string, nodeId: string, login: Login): Promise<CleaningReport> {
  const lines = readFileSync(path.join(SCRIPTS, "removed", "clean-host.sh"), "utf8").split("\n");
  const script = lines.filter(line => !line.startsWith("#")).join("\n");
  const command = `${asRoot(login.user)}bash -c ${quote(script.trim())} clean-host ${quote(nodeId)}`;

  const program = new RemoteProgram(login, command);
  try {
    program.stdin.end();
    const { result } = await program.response<{ result: string }>(SECONDS);
    return reportOf(name, nodeId, result);
  } catch (error) {
    const reason = printable(reasonOf(error).split("\n").at(-1) ?? "");
    return {
      level: "warn",
      text:
        `${name} was removed from the swarm, but its host could not be cleaned (${reason}). ` +
        "If you keep that host, it must leave swarm mode before it can be added again. " +
        `Log in as ${login.user ?? "root"}@${login.host}, and run this command, which keeps the host's volumes and its own containers:\n${command}`,
    };
  } finally {
    program.close();
  }
}

function reportOf(name: string, nodeId: string, result: string): CleaningReport {
  if (result === "other-node")
    return {
      level: "info",
      text: `${name} was removed from the swarm. Its host no longer has the node ID ${nodeId}, so the host was not changed`,
    };

  const cleaned = `${name} has left the swarm. Its host keeps its volumes and its own containers`;
  if (result === "cleaned") return { level: "info", text: cleaned };
  return {
    level: "warn",
    text: `${cleaned}. The host serves the Docker API on port ${DOCKER_API_PORT} until Docker restarts. Run \`systemctl restart docker\` there, which also stops or restarts its containers`,
  };
}
