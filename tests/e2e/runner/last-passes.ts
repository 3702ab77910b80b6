/** Reads and writes last-passes.tsv, which has each scenario's time and its last pass. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";

/** The file's path in the repository. */
export const LAST_PASSES = "tests/e2e/last-passes.tsv";

const HEADER = "scenario\tseconds\tlast pass\tcommit";
const ESTIMATED = "unknown; the time is an estimate";
/** The time of a scenario that the file lacks. */
const GUESSED_SECONDS = 300;

interface Pass {
  readonly seconds: number;
  /** In ISO 8601. It is empty if no pass is recorded, in which case `seconds` is an estimate. */
  readonly time: string;
  readonly commit: string;
}

export class LastPasses {
  private readonly passes = new Map<string, Pass>();

  /** @param text - The content of the file. */
  public constructor(text: string) {
    for (const line of text.trim().split(/\r?\n/).slice(1)) {
      const [name = "", seconds = "", time = "", commit = ""] = line.split("\t");
      if (!/^\d+$/.test(seconds))
        throw new Error(`${LAST_PASSES} has a line without a time. Delete that line: ${line}`);
      this.passes.set(name, { seconds: Number(seconds), time: time === ESTIMATED ? "" : time, commit });
    }
  }

  public secondsOf(name: string): number {
    return this.passes.get(name)?.seconds ?? GUESSED_SECONDS;
  }

  /** Returns the time of a scenario's last pass in ISO 8601, or an empty string, which sorts first. */
  public timeOf(name: string): string {
    return this.passes.get(name)?.time ?? "";
  }

  /**
   * Adds a pass to a file, which another run may have changed meanwhile.
   * @param names - The names of all scenarios. The lines of other scenarios are dropped.
   */
  public static record(file: string, name: string, pass: Pass, names: readonly string[]): void {
    const { passes } = new LastPasses(readFileSync(file, "utf8"));
    passes.set(name, pass);
    const lines = [...passes]
      .filter(([scenario]) => names.includes(scenario))
      .map(([scenario, { seconds, time, commit }]) =>
        [scenario, Math.round(seconds), ...(time ? [time, commit] : [ESTIMATED])].join("\t"),
      );
    // The file is replaced in one step, as the run may be ended at any moment.
    writeFileSync(`${file}.${process.pid}`, `${[HEADER, ...lines.sort()].join("\n")}\n`);
    renameSync(`${file}.${process.pid}`, file);
  }
}
