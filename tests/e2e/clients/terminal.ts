import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { waitFor } from "../../../lab/engine/wait";

/** Prompts, each with the line that is typed when the terminal shows it. `once` is for a prompt that is redrawn. */
export type Answers = readonly (readonly [shown: RegExp, answer: string, times?: "once"])[];

export interface TerminalOptions {
  /** The folder in which its shell begins. */
  readonly cwd: string;
  /** The shell's whole environment. */
  readonly env: Readonly<Record<string, string>>;
  /** The folder for the shell's own files. */
  readonly dir: string;
  /** The command prefix with which the terminal is started. */
  readonly wrap: readonly string[];
  /** Receives everything that the terminal shows. */
  readonly report: (text: string) => void;
}

export const CTRL_C = "\u0003";
/** The query for the cursor's position, and the reply. Programs wait for some seconds if the terminal does not reply. */
const CURSOR = ["\u001b[6n", "\u001b[1;1R"] as const;
/** The shell prints this when it has taken the commands. All later output is theirs. */
const TAKEN = "\u001b[?2004l";

/** In a block with a condition, a failure before `&&` is not noticed, because some are intended there. */
const CONDITION = /\|\||(^|[\s;(])(if|while|until|!)\s/;

/** A terminal with a shell, into which somebody pastes commands. */
export class Terminal {
  private screen = "";
  private prompts = 1;
  /** The file that lists the commands that failed. */
  private readonly failed: string;
  /** The file that lists all non-zero exit statuses, also those of conditions. */
  private readonly nonZero: string;
  private readonly shell: ChildProcess;

  public constructor({ cwd, env, dir, wrap, report }: TerminalOptions) {
    this.failed = path.join(dir, "failed");
    this.nonZero = path.join(dir, "non-zero");
    const settings = path.join(dir, "bashrc");
    // `-E`: a command in `$(...)` may fail while the one around it goes on.
    // The ERR trap misses a failure before `&&`. So the exit status is also checked after each line (PS0 and the prompt),
    // and before each command (DEBUG).
    // `+m`: with job control, the DEBUG trap takes the terminal from a subshell, and that stops its next command.
    // A later terminal with the same `dir` goes on with this one's variables and folder.
    writeFileSync(
      settings,
      `[ ! -e "${dir}/session" ] || . "${dir}/session"
set -E -T -o pipefail
trap 'echo "$BASH_COMMAND" >>"${this.failed}"' ERR
PROMPT_COMMAND='(($? == 0)) || echo "(the last command)" >>"${this.failed}"; { export -p; printf "cd %q" "$PWD"; } >"${dir}/session"; set +m; ((++PROMPTS))'
PS0='$( (($? == 0)) || echo "(a line of the block)" >>"${this.failed}")'
PS1='[prompt $PROMPTS] '
stty cols 120 rows 50
trap '(($? == 0)) || echo "(the command before $BASH_COMMAND)" >>"${this.nonZero}"' DEBUG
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
   * Pastes commands, and waits until all of them have ended. Returns what the terminal has shown since.
   * @param answers - The replies to their prompts.
   * @throws If one of them fails, or they do not end within `timeoutMs`.
   */
  public async paste(commands: string, answers: Answers, timeoutMs: number): Promise<string> {
    await this.prompt([], timeoutMs);
    for (const file of [this.failed, this.nonZero]) rmSync(file, { force: true });
    const screen = await this.enter(commands, answers, timeoutMs);

    const file = [this.failed, ...(CONDITION.test(commands) ? [] : [this.nonZero])].find(existsSync);
    if (!file) return screen;
    const error = new Error(`failed: ${readFileSync(file, "utf8").trim()}\n${screen}`);
    // The next block must not find this one's exit status.
    await this.enter("true", [], timeoutMs);
    throw error;
  }

  private async enter(commands: string, answers: Answers, timeoutMs: number): Promise<string> {
    this.prompts++;
    this.screen = "";
    // This is a bracketed paste: the shell reads all of it before it runs the first line.
    this.write(`\u001b[200~${commands.trimEnd()}\u001b[201~\r`);
    await this.prompt(answers, timeoutMs);
    return this.screen;
  }

  /** Closes the terminal, which ends the shell and its commands. */
  public close(): void {
    this.shell.kill("SIGKILL");
  }

  /** Waits for the shell's next prompt. */
  private async prompt(answers: Answers, timeoutMs: number): Promise<void> {
    let answered = -1;
    const done = new Set<RegExp>();
    const what = `prompt ${this.prompts} of the shell`;
    await waitFor({ what, timeoutMs, advice: () => `The terminal shows:\n${this.screen}` }, () => {
      if (this.shell.exitCode !== null) throw new Error(`the shell has ended:\n${this.screen}`);
      answered = Math.max(answered, this.screen.indexOf(TAKEN));
      for (const [shown, answer, times] of answered < 0 ? [] : answers) {
        const match = shown.exec(this.screen.slice(answered));
        if (!match || done.has(shown)) continue;
        if (times === "once") done.add(shown);
        answered += match.index + match[0].length;
        this.write(answer === CTRL_C ? answer : `${answer}\r`);
      }
      return Promise.resolve(this.screen.includes(`[prompt ${this.prompts}]`) || undefined);
    });
  }

  /** Types text, or a control character. */
  public write(text: string): void {
    this.shell.stdin?.write(text);
  }
}
