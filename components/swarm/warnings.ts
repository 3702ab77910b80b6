import { isDeepStrictEqual } from "node:util";

import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { LastCommand } from "./last-commands";

/**
 * Shows the warnings of a Command's script as Pulumi's own. In a terminal, a script's progress is gone with its next line.
 *
 * @param last - The Command in the last state. Warnings are only for the `up` in which it runs.
 */
export function relayWarnings(command: remote.Command, last: Promise<LastCommand | undefined>): void {
  // A state may lack this output.
  const said: pulumi.Output<string | undefined> = command.stderr;
  pulumi.all([said, command.triggers]).apply(async ([stderr = "", triggers]) => {
    if (isDeepStrictEqual((await last)?.triggers, triggers)) return;
    for (const [, text = ""] of stderr.matchAll(/^[^:\n]+: warning: (.+)$/gm))
      void pulumi.log.warn(text, command);
  });
}
