import ora from "ora";

/** Shows the progress on stderr: a spinner in a terminal, plain lines elsewhere. */
export interface Progress {
  /** Marks the previous step as successful, and starts a new step. */
  step(text: string): void;
  /** Receives output of the current step, and shows its last informative line beside the step's title. */
  output(text: string): void;
  done(): void;
  fail(): void;
}

export function startProgress(): Progress {
  const spinner = ora({ stream: process.stderr });
  let current = "";
  return {
    step(text) {
      if (current) spinner.succeed(current);
      current = text;
      spinner.start(text);
    },
    output(text) {
      const line = text.trim().split("\n").findLast(isInformative);
      if (!line) return;
      const room = (process.stderr.columns || 110) - current.length - 6;
      if (spinner.isSpinning) spinner.text = `${current}: ${line.trim().slice(0, room)}`;
      else process.stderr.write(`  ${line.trim()}\n`);
    },
    done() {
      if (current) spinner.succeed(current);
      current = "";
    },
    fail() {
      if (current) spinner.fail(current);
      current = "";
    },
  };
}

/** Returns whether a line of output is worth showing. Pulumi's progress dots and its notices about plugin paths are not. */
function isInformative(line: string): boolean {
  return /[a-z]/i.test(line) && !line.startsWith("@") && !line.includes("from $PATH");
}
