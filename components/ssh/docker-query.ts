/** Asks a manager's Docker engine for lists of objects, in one login. */
import { type Login, RemoteProgram } from "./remote-program";
import { WITH_DOCKER } from "./sudo";

/**
 * Returns a script that runs shell commands, and prints one JSON object with the list that each command prints.
 * @param commands - By the name of its list, a command that prints one line of JSON for each entry. Its `docker` uses `sudo`
 * if the login needs that.
 * @param seconds - The time limit of each call of `docker`.
 */
export function queryScript(commands: Readonly<Record<string, string>>, seconds: number): string {
  const entries = Object.entries(commands);
  const format = entries.map(([name]) => `"${name}":[%s]`).join(",");
  const lists = entries.map(([name]) => `"$(printf %s "$${name}" | paste -sd, -)"`).join(" ");
  return [
    `docker() { ${WITH_DOCKER}timeout ${seconds} docker "$@"; }`,
    ...entries.map(([name, command]) => `${name}=$(${command})`),
    `printf '{${format}}\\n' ${lists}`,
  ].join(" && ");
}

/**
 * Runs {@link queryScript} on a host, and returns its lists.
 * @throws RemoteError if a command fails, or if the host does not respond within `seconds`.
 */
export async function queryDocker<Lists extends { readonly [Name in keyof Lists]: readonly unknown[] }>(
  login: Login,
  commands: Readonly<Record<keyof Lists & string, string>>,
  seconds: number,
): Promise<Lists> {
  const program = new RemoteProgram(login, queryScript(commands, seconds));
  try {
    return await program.response<Lists>(seconds);
  } finally {
    program.close();
  }
}
