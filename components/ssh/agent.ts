import { spawnSync } from "node:child_process";

import type { ValidationError } from "../common/errors";

/** Timeout for connecting to the SSH agent, in ms. */
const TIMEOUT_MS = 30_000;
/**
 * A script that connects to a socket and prints any error. It runs in a child process, because a constructor cannot
 * await the connection.
 */
const CONNECT_SCRIPT = `require("node:net").connect(process.argv[1])
  .on("connect", () => process.exit(0))
  .on("error", error => process.stdout.write(String(error.code)));`;
const errorsBySocket = new Map<string, ValidationError[]>();

/**
 * Returns a validation error if `SSH_AUTH_SOCK` points to an SSH agent that does not respond. The command provider
 * connects to the agent before each Command, even if a key is given, and fails if the agent is dead. A program cannot
 * turn that off (`tryGetDefaultAgentSocket` in pulumi-command's provider/pkg/provider/remote/connection_unix.go).
 *
 * @param socket - Path of the agent's socket.
 */
export function sshAgentErrors(socket = process.env.SSH_AUTH_SOCK): ValidationError[] {
  if (!socket) return [];
  const errors = errorsBySocket.get(socket) ?? checkAgent(socket);
  errorsBySocket.set(socket, errors);
  return errors;
}

/** Connects to an SSH agent's socket, and returns a validation error if that fails. */
function checkAgent(socket: string): ValidationError[] {
  const { stdout, error } = spawnSync(process.execPath, ["-e", CONNECT_SCRIPT, socket], {
    encoding: "utf8",
    env: {},
    timeout: TIMEOUT_MS,
  });
  const failure = error ? error.message : stdout;
  if (failure === "") return [];

  return [
    {
      path: "SSH_AUTH_SOCK",
      reason: `names an SSH agent that does not respond (${socket}: ${failure}): every SSH connection would fail, although none needs an agent. Run \`unset SSH_AUTH_SOCK\` or restart the agent, then run this command again`,
    },
  ];
}
