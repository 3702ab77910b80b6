/** Compares the uses that uses.ts has recorded with all commands and components. */
import { readFileSync } from "node:fs";

import { ComponentResource } from "@pulumi/pulumi";
import type { Command } from "commander";

import { program } from "../../../commands/usage/program";
import * as exported from "../../../components";

const CLI = program as unknown as Command;
const COMPONENTS = Object.entries(exported)
  .filter(([, value]) => typeof value === "function" && value.prototype instanceof ComponentResource)
  .map(([name]) => name);

/** Returns the commands of the CLI and the exported components that a file of uses lacks. */
export function unusedIn(file: string): string[] {
  const used = readFileSync(file, "utf8")
    .split("\n")
    .map(line => {
      const [kind, ...words] = line.split(" ");
      const asksForHelp = words.some(word => ["help", "--help", "-h"].includes(word));
      return kind === "component" ? words[0] : !asksForHelp && commandIn(words, CLI).join(" ");
    });
  return [...commandsOf(CLI), ...COMPONENTS].filter(name => !used.includes(name));
}

/** Returns the names of the command and the subcommand in a command line. Global options may precede the command. */
function commandIn(words: readonly string[], parent: Command): string[] {
  for (const [index, word] of words.entries()) {
    const command = parent.commands.find(child => [child.name(), ...child.aliases()].includes(word));
    if (command) return [command.name(), ...commandIn(words.slice(index + 1), command)];
  }
  return [];
}

/** Returns the commands below `parent`, without those that only group other commands. */
function commandsOf(parent: Command): string[] {
  return parent.commands.flatMap(command => [
    ...(Reflect.get(command, "_actionHandler") ? [command.name()] : []),
    ...commandsOf(command).map(name => `${command.name()} ${name}`),
  ]);
}
