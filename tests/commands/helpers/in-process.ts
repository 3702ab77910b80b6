/**
 * Runs a command line in the test's own process, which is much cheaper than `FakePrograms.start`. The runs of a test file share
 * the CLI's modules, so a project with several Pulumi stacks would leave its stack's name in all later advice.
 */
import { PassThrough, Readable } from "node:stream";

import { CommandFailed } from "../../../commands/common/process";
import { program } from "../../../commands/usage/program";

export interface Input {
  /** The text that is piped into the command. */
  readonly piped?: string | Iterable<string>;
  /** Makes stdin a terminal, in which the user types these keys at the first prompt, the second prompt, and so on. */
  readonly typed?: readonly string[];
}

export interface Outcome {
  /** The exit status, unless the command has ended with an error. */
  readonly status?: number;
  /** The message that the CLI prints before it exits with status 2. */
  readonly error?: string;
  readonly stdout: string;
  /** All that the user sees: stdout, stderr and the error. */
  readonly output: string;
}

const CTRL_D = "\u0004";

function stdinWith({ piped = "", typed }: Input): PassThrough {
  if (!typed) return Readable.from(piped).pipe(new PassThrough());

  const left = [...typed];
  const terminal = Object.assign(new PassThrough(), { isTTY: true });
  // Each prompt resumes stdin. Ctrl-D ends a prompt that the test does not expect.
  return terminal.on("resume", () => terminal.write(left.shift() ?? CTRL_D));
}

export async function runCli(line: string, input: Input = {}): Promise<Outcome> {
  let stdout = "";
  let output = "";
  const { isTTY } = process.stdout;
  const spies = [
    jest.spyOn(process, "stdin", "get").mockReturnValue(stdinWith(input) as unknown as typeof process.stdin),
    jest.spyOn(process.stdout, "write").mockImplementation(text => {
      stdout += String(text);
      output += String(text);
      return true;
    }),
    jest.spyOn(process.stderr, "write").mockImplementation(text => {
      output += String(text);
      return true;
    }),
  ];
  process.stdout.isTTY = input.typed !== undefined;

  try {
    await program.parseAsync(line.split(" "), { from: "user" });
    return { status: Number(process.exitCode ?? 0), stdout, output };
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    return { error: error.message, stdout, output: output + error.message };
  } finally {
    for (const spy of spies) spy.mockRestore();
    process.stdout.isTTY = isTTY;
    process.exitCode = undefined;
  }
}
