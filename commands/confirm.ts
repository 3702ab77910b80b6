import { createInterface } from "node:readline/promises";

import { CommandFailed } from "./process";

/** Asks the user for confirmation. @throws CommandFailed if stdin is not a terminal. */
export async function confirm(): Promise<boolean> {
  if (!process.stdin.isTTY)
    throw new CommandFailed("cannot ask for confirmation without a terminal: add `--yes`");
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await terminal.question("Continue? (yes/no) ");
  terminal.close();
  return answer.trim().toLowerCase() === "yes";
}
