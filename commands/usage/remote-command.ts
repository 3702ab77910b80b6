/** Reads the arguments that follow a service's name: further options, and then a command for its container. */
import { Command } from "commander";

import { withoutSecrets } from "../common/usage-errors";
import { refuseTrailingStack, STACK_FLAG } from "./options";

type Verb = "exec" | "run";

/**
 * Splits the arguments into options and the command. Options after the command's first word belong to the command.
 * @param flags - The verb's options, besides `--stack`.
 */
export function parseRemoteCommand<Options extends object>(
  verb: Verb,
  words: readonly string[],
  flags: readonly (readonly [string, string])[],
): { options: Options; command: string[] } {
  const parser = new Command(`digitalocean-swarm ${verb} <name>`)
    .exitOverride()
    .configureOutput({ outputError: (text, write) => write(withoutSecrets(text)) })
    .passThroughOptions()
    .argument("[command...]");
  for (const flag of [STACK_FLAG, ...flags]) parser.option(...flag);

  const { args: command } = parser.parse(words, { from: "user" });
  return { options: parser.opts<Options>(), command };
}

/** @throws CommandFailed if the command has a `--stack` that is probably meant for this CLI, and does not follow `--`. */
export function refuseMisplacedStack(verb: Verb, words: readonly string[], command: readonly string[]): void {
  const hasSeparator = words.at(-command.length - 1) === "--";
  if (!hasSeparator) refuseTrailingStack(verb, command);
}
