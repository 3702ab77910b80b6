/** Collects the outcomes of a run. If they are kept in a file, an interrupted run goes on with the rest. */
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import type { Driver } from "../../../lab/drivers";
import { LAST_PASSES } from "./last-passes";
import { git, ROOT, uncommittedEdits } from "./repository";

/** The outcome of a scenario or a walk. */
export interface Outcome {
  readonly name: string;
  readonly seconds: number;
  readonly result: "passed" | "failed" | "skipped";
  /** The CPU time of its droplets and of the programs that it started. */
  readonly cpuSeconds?: number;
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
   */
  public static async begin(driver: Driver["kind"], file?: string, root = ROOT): Promise<Run> {
    if (file === undefined) return new Run({ driver, program: "", seconds: 0, outcomes: [] });
    const program = await idOf(root);
    const kept = existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Kept) : undefined;
    const goesOn = kept?.driver === driver && kept.program === program;
    return new Run(goesOn ? kept : { driver, program, seconds: 0, outcomes: [] }, file);
  }

  public count(result: Outcome["result"]): number {
    return this.outcomes.filter(outcome => outcome.result === result).length;
  }

  /** Whether the run goes on with the outcomes of an interrupted run. */
  public get isResumed(): boolean {
    return this.before.outcomes.length > 0;
  }

  /** Returns whether this name has an outcome, also from before an interruption. */
  public has(name: string): boolean {
    return this.outcomes.some(outcome => outcome.name === name);
  }

  /** Adds an outcome. It is final: a resumed run does not try a failure again. */
  public add(outcome: Outcome): void {
    this.outcomes.push(outcome);
    if (this.file === undefined) return;
    const kept: Kept = { ...this.before, seconds: this.seconds, outcomes: this.outcomes };
    // The file is replaced in one step, as the run may be ended at any moment.
    mkdirSync(path.dirname(this.file), { recursive: true });
    writeFileSync(`${this.file}.new`, JSON.stringify(kept, undefined, 2));
    renameSync(`${this.file}.new`, this.file);
  }

  /** Returns a table with a line for each outcome, in the order of these names, and one for the whole run. */
  public table(names: readonly string[]): string {
    const column = (seconds?: number) => (seconds?.toFixed(1) ?? "").padStart(8);
    const lines = names
      .flatMap(name => this.outcomes.filter(outcome => outcome.name === name))
      .map(
        ({ name, result, seconds, cpuSeconds }) =>
          `${result.padEnd(7)}${column(seconds)}${column(cpuSeconds)}  ${name}`,
      );
    const skipped = this.outcomes
      .filter(({ result }) => result === "skipped")
      .map(({ name, detail }) => `Left out: ${name} (${detail})`);
    const all = `${this.count("passed")} passed, ${this.count("failed")} failed, ${this.count("skipped")} skipped`;
    return [
      "result        s  CPU, s",
      ...lines,
      "",
      ...skipped,
      `${all} in ${Math.round(this.seconds)} s`,
    ].join("\n");
  }

  private get seconds(): number {
    return this.before.seconds + (Date.now() - this.started) / 1000;
  }
}

/**
 * Returns a hash of all files in the repository, except the file of last passes.
 *
 * @throws If there are uncommitted edits: the ID would not identify the tested code.
 */
async function idOf(root: string): Promise<string> {
  const edits = await uncommittedEdits(root);
  if (edits) throw new Error(`commit these edits first, so that the results say what they are of:\n${edits}`);
  return hash("sha256", await git(["ls-files", "--stage", "--", ".", `:!${LAST_PASSES}`], root));
}
