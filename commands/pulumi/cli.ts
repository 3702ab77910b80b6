/** Runs the Pulumi CLI, or reads what it has printed into a file. */
import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";

import { decodeText } from "../../components/common/text";
import { announceStack } from "../common/print";
import { CommandFailed, messageOf, type Result, run } from "../common/process";
import { prompt } from "../common/prompt";
import { withLockAdvice } from "./lock";
import { adviceForLogin } from "./login";
import { adviceForPassphrase } from "./passphrase";
import { userPath } from "./project-folder";
import { isWrongPassphrase } from "./secret-errors";

/** The stack or the file that outputs are read from. */
export interface Source {
  /** The name of a stack of the project in this directory. @default the stack that is selected */
  readonly stack?: string;
  /** A file with the output of `pulumi stack output --json --show-secrets`, read instead of a stack. `-` is stdin. */
  readonly outputs?: string;
}

/** Pulumi does not prompt for the passphrase when its output is piped, so this message tells the user how to provide it. */
const NO_PASSPHRASE =
  "Pulumi lacks the passphrase of the stack's secrets. Run `read -rs PULUMI_CONFIG_PASSPHRASE && export PULUMI_CONFIG_PASSPHRASE`, type the passphrase, and run this command again";

/** The time limit for a Pulumi CLI command, in seconds. It may have to transfer a large state and decrypt many secrets. */
export const PULUMI_SECONDS = 300;

/** Reads a file that was named on the command line. `-` is stdin. @throws CommandFailed if it cannot be read. */
export async function readFileOrStdin(file: string): Promise<string> {
  try {
    // Read stdin as a stream. A synchronous read would fail if the program at the other end of the pipe has not written
    // anything yet.
    return decodeText(await (file === "-" ? buffer(process.stdin) : readFile(userPath(file))));
  } catch (error) {
    throw new CommandFailed(`${file} cannot be read: ${messageOf(error)}`);
  }
}

/** Runs a Pulumi CLI command on the stack and returns its stdout. @throws CommandFailed with stderr if the command fails. */
export async function pulumi(
  { stack }: Pick<Source, "stack">,
  args: readonly string[],
  stdin?: string,
): Promise<string> {
  if (stack !== undefined) announceStack(stack);

  const stackFlag = stack === undefined ? [] : ["--stack", stack];
  const result = await run("pulumi", [...args, ...stackFlag, "--non-interactive"], {
    stdin,
    seconds: PULUMI_SECONDS,
  });
  if (result.code === 0) return result.stdout;

  const loginAdvice = adviceForLogin(result.stderr);
  if (loginAdvice) throw new CommandFailed(loginAdvice);

  const advice = adviceFor(result);
  const errors = await withAdvice(result.stderr.trim(), stack);
  throw new CommandFailed(
    `\`pulumi ${args.join(" ")}\` failed${advice ? `; ${advice}` : ""}:\n${errors}`.trimEnd(),
  );
}

/**
 * Adds advice below Pulumi's error about a lock or about a passphrase that does not fit.
 * @param stack - The name of the Pulumi stack, unless the command has used the selected stack.
 */
export async function withAdvice(errors: string, stack?: string): Promise<string> {
  const advice = await adviceForPassphrase(errors, stack);
  return advice ? `${errors.trimEnd()}\n${advice}` : withLockAdvice(errors);
}

/**
 * Prompts for the passphrase if Pulumi's error says that it is missing, and sets it for later runs of Pulumi.
 * @returns Whether the user was prompted.
 */
export async function promptIfPassphraseMissing(error: string): Promise<boolean> {
  const isMissing =
    error.includes("PULUMI_CONFIG_PASSPHRASE") && process.env.PULUMI_CONFIG_PASSPHRASE === undefined;
  if (!isMissing || !process.stdin.isTTY) return false;
  process.env.PULUMI_CONFIG_PASSPHRASE = await prompt("Passphrase: ", true);
  return true;
}

/** Returns what to do about a failed Pulumi CLI command, if the cause is known. */
function adviceFor({ code, stderr }: Result): string | undefined {
  if (code === null)
    return "it was killed before it finished. Run `pulumi stack` to check that this machine can read the stack, and then run this command again";
  if (stderr.includes("PULUMI_CONFIG_PASSPHRASE") && !isWrongPassphrase(stderr)) return NO_PASSPHRASE;
  return /no (stack|(current )?project|Pulumi\.yaml)|fully qualified/i.test(stderr)
    ? "run this in the directory of the Pulumi project, and select the stack with --stack"
    : undefined;
}

/**
 * Parses the JSON that a command of Pulumi has printed.
 * @param from - The source of the JSON, for the error message.
 * @param printed - The command that produces the expected JSON, for the error message.
 * @throws CommandFailed if the text is not a JSON object.
 */
export function parse(
  json: string,
  from: string,
  printed = "pulumi stack output --json --show-secrets",
  reviver?: (key: string, value: unknown) => unknown,
): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(json, reviver);
  } catch {
    value = undefined;
  }
  if (typeof value === "object" && value !== null) return value as Record<string, unknown>;
  throw new CommandFailed(`${from} is not valid JSON: expected the output of \`${printed}\``);
}
