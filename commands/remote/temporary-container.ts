/** Runs a command in a container of its own. nodes-program/src/cli/run_command.py provides the container. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { report } from "../common/print";
import { CommandFailed } from "../common/process";
import type { Manager } from "./manager";
import type { Session } from "./session";
import { hasTerminal, stdinFlag } from "./terminal";

const SCRIPT = readFileSync(path.join(__dirname, "scripts/run-command.sh"), "utf8");

interface Started {
  /** The node's ID. */
  readonly node: string;
  readonly container: string;
  /** The service's `entrypoint`, which replaces that of the image. `[""]` stands for none. */
  readonly entrypoint: readonly string[] | null;
}

/**
 * Waits for the container, and runs `command` in it with this process's stdin and output.
 * @param manager - A connection with the request `run-command`. The container is removed when it closes.
 * @returns the command's exit status.
 */
export async function runInContainer(
  { cluster, ssh }: Session,
  manager: Manager,
  command: readonly string[],
): Promise<number> {
  const started = await manager.response<Started>();
  const node = cluster.nodes.find(({ nodeId }) => nodeId === started.node);
  if (!node)
    throw new CommandFailed(
      `nothing was run, because the service's node ${started.node} is not in Pulumi's state; run \`digitalocean-swarm status\``,
    );

  const given = started.entrypoint?.filter(isWord);
  const entrypoint = given ? ["given", String(given.length), ...given] : ["image"];
  const args = [started.container, stdinFlag(), ...entrypoint, ...command];
  const status = await ssh.attach(node.name, ["bash", "--norc", "-c", SCRIPT, "run", ...args], hasTerminal());

  try {
    const { interruption } = await manager.response<{ interruption: string }>("done");
    if (status !== 0 && interruption) report(`the command's container was stopped: ${interruption}`);
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    report(`the command's container ends with its connection to the manager: ${error.message.trim()}`);
  }
  return status;
}

/** Only the first word of an entrypoint cannot be an empty argument. */
const isWord = (word: string, index: number): boolean => word !== "" || index > 0;
