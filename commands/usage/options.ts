/** The options that several verbs share. */
import { InvalidArgumentError } from "commander";

import { isProjectStack } from "../../components/common/pulumi-stacks";
import { CommandFailed } from "../common/process";
import type { Source } from "../pulumi/cli";

export const STACK_FLAG = [
  "--stack <pulumi-stack>",
  "the Pulumi stack, such as prod; by default the selected stack",
] as const;
export const YES_FLAG = ["--yes", "do not ask for confirmation"] as const;
export const JSON_FLAG = ["--json", "print JSON"] as const;
export const CONFIG_FLAG = [
  "--config <file>",
  "read the configuration from a file with the output of `pulumi config --json --show-secrets`",
] as const;
export const NODE_FLAG = [
  "--node <name>",
  "the node of the task; by default the first replica's node",
] as const;
export const USER_FLAG = [
  "-u, --user <user>",
  "the user name or ID to run as in the container; by default the service's own user",
] as const;
export const DISMISS_FLAG = [
  "--dismiss",
  "end the alert for the job's last failed run, without running the job",
] as const;
export const FORCE_RUN_FLAG = [
  "--force",
  "run a one-off even if its deployment failed or was rolled back",
] as const;

export function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("It must be a whole number of at least 1.");
  return Number(text);
}

export function onOrOff(text: string): "on" | "off" {
  const word = text.toLowerCase();
  if (word !== "on" && word !== "off") throw new InvalidArgumentError("It must be `on` or `off`.");
  return word;
}

export const MAX_PORT = 65_535;

/** Parses a TCP port on the command line. */
export function tcpPort(text: string): number {
  if (!/^[1-9]\d*$/.test(text) || Number(text) > MAX_PORT)
    throw new InvalidArgumentError("It must be one TCP port of the container, such as 5432.");
  return Number(text);
}

/**
 * Returns `source` with a `--stack` that came later on the command line.
 * @throws CommandFailed if the two name different stacks.
 */
export function withStack(source: Source, stack = source.stack): Source {
  if ((source.stack ?? stack) !== stack)
    throw new CommandFailed(
      `--stack is given twice, as "${source.stack}" and "${stack}": remove one of the two flags`,
    );
  return { ...source, stack };
}

/**
 * Refuses a misplaced `--stack`, with which the command could run on the wrong cluster.
 * @throws CommandFailed if a remote command has a `--stack` that names one of the project's Pulumi stacks.
 */
export function refuseTrailingStack(verb: "exec" | "run" | "ssh", command: readonly string[]): void {
  for (const [i, word] of command.entries()) {
    const stack = word === "--stack" ? command[i + 1] : /^--stack=(.*)/.exec(word)?.[1];
    if (stack !== undefined && isProjectStack(stack))
      throw new CommandFailed(
        `\`--stack ${stack}\` is part of the remote command, where it selects no Pulumi stack, so nothing was run. Move the flag to the front: \`digitalocean-swarm --stack ${stack} ${verb} ...\`. If the flag is meant for the remote command, put \`--\` directly before that command`,
      );
  }
}

/** Reads a flag that can be repeated. */
export const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];
