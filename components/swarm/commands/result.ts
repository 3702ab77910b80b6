/** Extracts results and warnings from the output of a Command's script. */
import { isDeepStrictEqual } from "node:util";

import type { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { formatForDeploy, log } from "../../common/log";
import { messagesIn } from "../../common/messages";
import { ifCreated } from "../../common/skipped";

/**
 * Regular expressions that match each kind of result at the end of a line of a script's output. Node IDs have 25
 * characters: https://github.com/moby/swarmkit/blob/v2.0.0/identity/randomid.go
 */
const RESULTS = {
  "node ID": /[a-z0-9]{25}$/gm,
  "unlock key": /SWMKEY-[\w+/-]+$/gm,
  "report of the swarm": /\{"clusterId".*\}$/gm,
  "join tokens": /\{"worker".*\}$/gm,
  "list of services": /\[\{"name".*\}\]$/gm,
} as const;
type ResultKind = keyof typeof RESULTS;

/** Returns the result, such as a node ID, that a Command's script printed. The result is unknown if the Command was skipped. */
export function resultOf(command: remote.Command, what: ResultKind): pulumi.Output<string> {
  return command.urn.apply(urn =>
    stdoutOf(command).apply(text => resultIn(text, what, urn.split("::").at(-1) ?? "")),
  );
}

/** Returns all that a Command has printed on stdout. The text is unknown if the Command was skipped. */
export function stdoutOf(command: remote.Command): pulumi.Output<string> {
  return ifCreated(command, command.stdout);
}

/**
 * Returns a Command's ID. The provider invents an ID in a preview, which the update does not keep. So the ID counts as
 * unknown for as long as the Command's output is unknown.
 */
export function idOf(command: local.Command | remote.Command): pulumi.Output<string> {
  return pulumi.unsecret(command.stdout).apply(() => command.id);
}

/** Like {@link resultIn}, for a Command that may have run no script. */
export const findResult = (stdout: string | undefined, what: ResultKind): string | undefined =>
  stdout?.match(RESULTS[what])?.at(-1);

/**
 * Finds a script's result in a Command's stdout. The host's login shell may have printed other text too, because bash reads
 * ~/.bashrc for each command over SSH.
 *
 * @param command - The Command's name.
 * @throws UserError if the result is missing. The message does not quote stdout, which may be secret.
 */
export function resultIn(stdout: string | undefined, what: ResultKind, command: string): string {
  const result = findResult(stdout, what);
  if (result === undefined)
    throw new UserError(
      `${command}: the host returned no ${what}. Something on the host, such as ~/.bashrc, aborts SSH commands or hides their output: fix that on the host, and in the image or \`cloudInit\` that it came from. Then run \`pulumi up --replace '**::${command}'\``,
    );
  return result;
}

/**
 * Repeats the `plan:`, `note:` and `warning:` lines of a Command's script as Pulumi log messages. Otherwise they would be lost,
 * because in a terminal each line of a script's progress overwrites the previous one.
 *
 * @param last - The value of `cause` in the last state. If it is unchanged, the script did not run and nothing is logged.
 * @param cause - The input whose change runs the script.
 */
export function relayWarnings(
  command: remote.Command,
  last: Promise<unknown>,
  cause: pulumi.Output<unknown> = command.triggers,
): void {
  // `stderr` may be missing from a stored state, although its type says otherwise.
  const stderrOutput: pulumi.Output<string | undefined> = command.stderr;
  pulumi.all([stderrOutput, cause]).apply(async ([stderr = "", present]) => {
    if (isDeepStrictEqual(await last, present)) return;

    const messages = messagesIn(stderr);
    for (const { kind, text } of messages)
      if (kind === "plan" || kind === "note") void log.info(formatForDeploy({ kind, text }), command);

    const warnings = messages.filter(({ kind }) => kind === "warning").map(({ text }) => text);
    for (const text of new Set(warnings)) void log.warn(text, command);
  });
}
