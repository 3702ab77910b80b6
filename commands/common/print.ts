/** The output and the exit status of a command. */
import { addStackFlag } from "../../components/common/advice";
import { hasOtherStacks } from "../../components/common/pulumi-stacks";

/** The exit status of a command that ran and found a problem. */
export const EXIT_PROBLEM = 1;
/** The exit status of a command that could not run to completion. */
export const EXIT_ERROR = 2;

export interface Json {
  readonly json?: boolean;
}

let announced: string | undefined;

/**
 * Prints the name of the Pulumi stack to stderr, and makes later messages add `--stack` to the commands that
 * they suggest. Does nothing on a second call, or if the project has only one Pulumi stack.
 */
export function announceStack(stack: string): void {
  if (announced !== undefined || !hasOtherStacks(stack)) return;
  announced = stack;
  report(`Pulumi stack: ${stack}`);
}

export const announcedStack = (): string | undefined => announced;

/** Prints a message. Users' own output, such as a log, must go directly to `process.stdout`, so that it stays unchanged. */
export const print = (text: string): void => void process.stdout.write(addStackFlag(text, announced));

/** Prints a line of progress to stderr. */
export const report = (line: string): void => void process.stderr.write(`${addStackFlag(line, announced)}\n`);

/** Prints a result as JSON with `--json`, and otherwise as text formatted by `textFor`. */
export function show<T>({ json }: Json, result: T, textFor: (result: T) => string): void {
  if (json) process.stdout.write(`${JSON.stringify(result, addStackFlagToAdvice, 2)}\n`);
  else print(textFor(result));
}

/** A replacer for `JSON.stringify` that adds `--stack` to the commands in each problem's fix. */
function addStackFlagToAdvice(key: string, value: unknown): unknown {
  return key === "todo" && typeof value === "string" ? addStackFlag(value, announced) : value;
}
