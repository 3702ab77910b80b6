/** Collects the outcomes of a run. If they are kept in a file, an interrupted run goes on with the rest. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import execa from "execa";

import type { Driver } from "../../lab/drivers";

/** The outcome of a scenario or a walk. */
export interface Outcome {
  readonly name: string;
  readonly seconds: number;
  readonly result: "passed" | "failed" | "skipped";
  /** How often it was tried, if it failed at first. */
  readonly tries?: number;
  /** Why it failed or was skipped. */
  readonly detail?: string;
}

/** A run as it is in its file. */
interface Kept {
  readonly driver: Driver["kind"];
  /** The ID of the tested code: see {@link idOf}. */
  readonly program: string;
  /** The run's duration so far, without the time during which it was interrupted. */
  readonly seconds: number;
  readonly outcomes: readonly Outcome[];
}

/** One run of scenarios or walks. */
export class Run {
  private readonly started = Date.now();
  private readonly outcomes: Outcome[];

  private constructor(
    private readonly before: Kept,
    private readonly file?: string,
  ) {
    this.outcomes = [...before.outcomes];
  }

  /**
   * Begins a run, or resumes the one in the file if that has the same driver and tests the same code.
   *
   * @param root - The repository's folder.
   * @param folders - The folders of the tested code.
   */
  public static async begin(
    driver: Driver["kind"],
    file?: string,
    folders: readonly string[] = ["components"],
    root = path.resolve(__dirname, "../.."),
  ): Promise<Run> {
    if (file === undefined) return new Run({ driver, program: "", seconds: 0, outcomes: [] });
    const program = await idOf(root, folders);
    const kept = existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Kept) : undefined;
    const goesOn = kept?.driver === driver && kept.program === program;
    return new Run(goesOn ? kept : { driver, program, seconds: 0, outcomes: [] }, file);
  }

  public get hasFailed(): boolean {
    return this.outcomes.some(({ result }) => result === "failed");
  }

  /** Returns whether the outcome of this name was kept before the run was interrupted. */
  public has(name: string): boolean {
    return this.before.outcomes.some(outcome => outcome.name === name);
  }

  /** Adds an outcome. Failures are not written to the file, so a resumed run tries them again. */
  public add(outcome: Outcome): void {
    this.outcomes.push(outcome);
    if (this.file === undefined) return;
    const outcomes = this.outcomes.filter(({ result }) => result !== "failed");
    const kept: Kept = { ...this.before, seconds: this.seconds, outcomes };
    // The file is replaced in one step, as the run may be ended at any moment.
    mkdirSync(path.dirname(this.file), { recursive: true });
    writeFileSync(`${this.file}.new`, JSON.stringify(kept, undefined, 2));
    renameSync(`${this.file}.new`, this.file);
  }

  /** Returns a table with a line for each outcome, in the order of these names, and one for the whole run. */
  public table(names: readonly string[]): string {
    const count = (which: Outcome["result"]) => this.outcomes.filter(({ result }) => result === which).length;
    const lines = names
      .flatMap(name => this.outcomes.filter(outcome => outcome.name === name))
      .map(({ name, result, tries, seconds }) => {
        const said = tries === undefined ? result : `${result} at try ${tries}`;
        return `${said.padEnd(15)} ${seconds.toFixed(1).padStart(7)} s  ${name}`;
      });
    const all = `${count("passed")} passed, ${count("failed")} failed, ${count("skipped")} skipped`;
    return [...lines, "", `${all} in ${Math.round(this.seconds)} s`].join("\n");
  }

  private get seconds(): number {
    return this.before.seconds + (Date.now() - this.started) / 1000;
  }
}

/**
 * Returns git's IDs of the folders' contents, as `git rev-parse HEAD:components` shows them.
 *
 * @throws If there are uncommitted edits: the IDs would not identify the tested code.
 */
async function idOf(root: string, folders: readonly string[]): Promise<string> {
  const git = async (...args: readonly string[]) => (await execa("git", args, { cwd: root })).stdout;
  const edits = await git("status", "--porcelain", "--", ...folders);
  if (edits) throw new Error(`commit these edits first, so that the results say what they are of:\n${edits}`);
  return git("rev-parse", ...folders.map(folder => `HEAD:${folder}`));
}
