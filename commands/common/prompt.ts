import { createInterface } from "node:readline";
import { Writable } from "node:stream";

import { announcedStack } from "./print";
import { CommandFailed, Interrupted } from "./process";

/** Reads one line from the terminal. @throws CommandFailed after Ctrl-C or Ctrl-D, or if the terminal is closed. */
export function prompt(question: string, isSecret = false): Promise<string> {
  const output = isSecret ? new Writable({ write: (_text, _encoding, done) => done() }) : process.stdout;
  const terminal = createInterface({ input: process.stdin, output, terminal: true });
  // A terminal that was closed fails when it is read, and again when the prompt restores its mode.
  terminal.on("error", () => undefined).once("error", () => terminal.close());
  if (isSecret) process.stdout.write(question);

  return new Promise((resolve, reject) => {
    let answer: string | undefined;
    terminal.once("close", () => {
      if (isSecret || answer === undefined) process.stdout.write("\n");
      if (answer === undefined) reject(new Interrupted());
      else resolve(answer);
    });

    terminal.question(question, line => {
      answer = line;
      terminal.close();
    });
  });
}

/** Asks the user for confirmation. @throws CommandFailed if stdin is not a terminal. */
export async function confirm(): Promise<boolean> {
  if (!process.stdin.isTTY)
    throw new CommandFailed("cannot ask for confirmation without a terminal: add `--yes`");

  const stack = announcedStack();
  const where = stack === undefined ? "" : ` in the Pulumi stack ${stack}`;
  return (await prompt(`Continue${where}? (yes/no) `)).trim().toLowerCase() === "yes";
}
