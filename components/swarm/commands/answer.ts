/** Reads what the script of a Command has printed. */
import { isDeepStrictEqual } from "node:util";

import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/faults";

/**
 * Patterns of the answers that scripts print at the end of a line. Node IDs have 25 characters:
 * https://github.com/moby/swarmkit/blob/v2.0.0/identity/randomid.go
 */
const ANSWERS = {
  "node ID": /[a-z0-9]{25}$/gm,
  "unlock key": /SWMKEY-[\w+/-]+$/gm,
  "report of the swarm": /\{"clusterId".*\}$/gm,
  "join tokens": /\{"worker".*\}$/gm,
  "list of nodes": /\[\{"id".*\}\]$/gm,
  "list of services": /\[\{"name".*\}\]$/gm,
} as const;
type Answer = keyof typeof ANSWERS;

/** Returns the answer of the script that a Command ran. */
export function answerOf({ urn, stdout }: remote.Command, what: Answer): pulumi.Output<string> {
  return urn.apply(urn => stdout.apply(text => answerIn(text, what, urn.split("::").at(-1) ?? "")));
}

/**
 * Finds an answer in a Command's stdout. The host's login shell may have printed something there too, because bash reads
 * ~/.bashrc for each command over SSH.
 *
 * @param command - The Command's name.
 * @throws UserError if there is no answer. The message does not quote stdout, which may be secret.
 */
export function answerIn(stdout: string, what: Answer, command: string): string {
  const answer = stdout.match(ANSWERS[what])?.at(-1);
  if (answer === undefined)
    throw new UserError(
      `${command}: its host gave no ${what}. Something there, such as ~/.bashrc, ends commands over SSH or hides what they print: remove that, then run \`pulumi up --replace '**::${command}'\``,
    );
  return answer;
}

/**
 * Shows the plan and the warnings of a Command's script as Pulumi's own messages. In a terminal, a script's progress is gone with its next line.
 *
 * @param last - Its triggers in the last state. Warnings are only for the `up` in which it runs.
 */
export function relayWarnings(command: remote.Command, last: Promise<readonly string[] | undefined>): void {
  // A state may lack this output.
  const said: pulumi.Output<string | undefined> = command.stderr;
  pulumi.all([said, command.triggers]).apply(async ([stderr = "", triggers]) => {
    if (isDeepStrictEqual(await last, triggers)) return;
    for (const [, text = ""] of stderr.matchAll(/^[^:\n]+: (plan: .+)$/gm))
      void pulumi.log.info(text, command);
    for (const [, text = ""] of stderr.matchAll(/^[^:\n]+: warning: (.+)$/gm))
      void pulumi.log.warn(text, command);
  });
}
