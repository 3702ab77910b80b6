import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { waitFor } from "../../lab/engine/wait";

/** Prompts, each with the line that is typed when the terminal shows it. */
export type Answers = readonly (readonly [shown: RegExp, answer: string])[];

/** Options of a terminal. */
export interface TerminalOptions {
  /** The folder in which its shell begins. */
  readonly cwd: string;
  /** All that is set there. */
  readonly env: Readonly<Record<string, string>>;
  /** Has the shell's own files. */
  readonly dir: string;
  /** Stands before the command line of the terminal. */
  readonly wrap: readonly string[];
  /** Is told all that is shown. */
  readonly report: (text: string) => void;
}

/** Programs ask where the cursor is, and wait for some seconds if no terminal tells them. */
const CURSOR = ["\u001b[6n", "\u001b[1;1R"] as const;
/** The shell prints this when it has taken the commands. All later output is theirs. */
const TAKEN = "\u001b[?2004l";

/** A terminal with a shell, into which somebody pastes commands. */
export class Terminal {
  private screen = "";
  private prompts = 1;
  /** File of the commands that failed. */
  private readonly failed: string;
  private readonly shell: ChildProcess;

  public constructor({ cwd, env, dir, wrap, report }: TerminalOptions) {
    this.failed = path.join(dir, "failed");
    const settings = path.join(dir, "bashrc");
    // `-E`: a command in `$(...)` may fail while the one around it goes on.
    writeFileSync(
      settings,
      `set -E -o pipefail
trap 'echo "$BASH_COMMAND" >>"${this.failed}"' ERR
PROMPT_COMMAND='((++PROMPTS))'
PS1='[prompt $PROMPTS] '
stty cols 120 rows 50
`,
    );
    const bash = `bash --noprofile --rcfile '${settings}' -i`;
    const [program = "", ...args] = [
      ...wrap,
      ...["script", "--quiet", "--flush", "--command", bash, "/dev/null"],
    ];
    this.shell = spawn(program, args, { cwd, env, stdio: ["pipe", "pipe", "inherit"] });
    this.shell.stdout?.setEncoding("utf8").on("data", (text: string) => {
      this.screen += text;
      report(text);
      const [asked, position] = CURSOR;
      if (text.includes(asked)) this.write(position);
    });
  }

  /**
   * Pastes commands, and waits until all of them have ended.
   * @param answers - For what they ask on the way.
   * @throws Where one of them fails, or does not end in so many ms.
   */
  public async paste(commands: string, answers: Answers, timeoutMs: number): Promise<void> {
    await this.prompt([], 10_000);
    rmSync(this.failed, { force: true });
    this.prompts++;
    this.screen = "";
    // So terminals mark what is pasted, and the shell takes all of it before it runs the first line.
    this.write(`\u001b[200~${commands.trimEnd()}\u001b[201~\r`);
    await this.prompt(answers, timeoutMs);
    if (existsSync(this.failed))
      throw new Error(`failed: ${readFileSync(this.failed, "utf8").trim()}\n${this.screen}`);
  }

  /** Closes it, which ends the shell and what it runs. */
  public close(): void {
    this.shell.kill("SIGKILL");
  }

  /** Waits for the shell's next prompt. */
  private async prompt(answers: Answers, timeoutMs: number): Promise<void> {
    let answered = -1;
    const what = `prompt ${this.prompts} of the shell`;
    await waitFor({ what, timeoutMs, advice: () => `The terminal shows:\n${this.screen}` }, () => {
      if (this.shell.exitCode !== null) throw new Error(`the shell has ended:\n${this.screen}`);
      answered = Math.max(answered, this.screen.indexOf(TAKEN));
      for (const [shown, answer] of answered < 0 ? [] : answers) {
        const match = shown.exec(this.screen.slice(answered));
        if (!match) continue;
        answered += match.index + match[0].length;
        this.write(`${answer}\r`);
      }
      return Promise.resolve(this.screen.includes(`[prompt ${this.prompts}]`) || undefined);
    });
  }

  private write(text: string): void {
    this.shell.stdin?.write(text);
  }
}
