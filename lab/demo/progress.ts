import ora from "ora";

/** Shows the progress on stderr: a spinner in a terminal, plain lines elsewhere. */
export interface Progress {
  /** Ends the previous step, and begins a new one. */
  step(text: string): void;
  /** Takes output of a step. Its last line is shown beside the step. */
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
      const line = text.trim().split("\n").findLast(isNews);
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

/** Returns whether a line is worth showing. The engine's dots and its notes on where it found its plugins are not. */
function isNews(line: string): boolean {
  return /[a-z]/i.test(line) && !line.startsWith("@") && !line.includes("from $PATH");
}
