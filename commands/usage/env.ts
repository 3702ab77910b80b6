/** The subcommands of `env`. */
import type { Command } from "@commander-js/extra-typings";

import { verb } from "./action";
import { collect, JSON_FLAG } from "./options";

const IN_FLAG = [
  "--in <stack>",
  "a key of `stacks`, such as shop; needed only if there are several stacks",
] as const;
const SERVICE_FLAG = ["--service <name>", "only for this service; can be repeated", collect] as const;
const NAME = ["<name>", "the variable's name"] as const;

/** Declares the command `env` and its subcommands. */
export function addEnv(program: Command): void {
  const env = program
    .command("env")
    .summary("shows and changes variables and secrets")
    .description(
      "shows and changes the values in the Pulumi stack's configuration; the next deployment applies the changes",
    );
  env
    .command("list")
    .description("lists each name with its services and its source, without values")
    .option(...IN_FLAG)
    .option(...JSON_FLAG)
    .action(verb("env/env", "list"));
  env
    .command("get")
    .description("prints a value")
    .argument(...NAME)
    .option(...SERVICE_FLAG)
    .option(...IN_FLAG)
    .action(verb("env/env", "get"));
  env
    .command("set")
    .description("stores an encrypted value, read from a prompt or from stdin")
    .argument(...NAME)
    .option(...SERVICE_FLAG)
    .option("--raw", "accept an empty value, and keep the trailing line breaks of a one-line value")
    .option(...IN_FLAG)
    .action(verb("env/env", "set"));
  env
    .command("unset")
    .description("removes a value")
    .argument(...NAME)
    .option(...SERVICE_FLAG)
    .option(...IN_FLAG)
    .action(verb("env/env", "unset"));
  env
    .command("edit")
    .description("opens all values in $EDITOR")
    .option(...IN_FLAG)
    .action(verb("env/env", "edit"));
}
