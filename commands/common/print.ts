/** The output and the exit status of a command. */

/** The exit status of a command that ran and found a problem. */
export const EXIT_PROBLEM = 1;
/** The exit status of a command that could not run to completion. */
export const EXIT_ERROR = 2;

export interface Json {
  readonly json?: boolean;
}

export const print = (text: string): void => void process.stdout.write(text);

/** Prints a line of progress to stderr. */
export const report = (line: string): void => void process.stderr.write(`${line}\n`);

/** Prints a result as JSON with `--json`, and otherwise as text formatted by `textFor`. */
export function show<T>({ json }: Json, result: T, textFor: (result: T) => string): void {
  print(json ? `${JSON.stringify(result, null, 2)}\n` : textFor(result));
}
