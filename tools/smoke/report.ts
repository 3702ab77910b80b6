/** Runs the steps of a smoke test, and writes their results in Markdown, for a bug report. */
import { messageOf } from "../../commands/common/process";
import type { Step } from "./steps";

/** The most lines of an error that the report shows. */
const MOST_LINES = 60;

export class Report {
  private readonly rows: string[] = [];
  private readonly errors: string[] = [];

  /** @param say - Shows the progress. */
  public constructor(private readonly say: (line: string) => void) {}

  public get hasFailed(): boolean {
    return this.errors.length > 0;
  }

  /** Runs a step, and returns whether it has succeeded. */
  public async run([title, act]: Step, signal?: AbortSignal): Promise<boolean> {
    this.say(`${title} ...`);
    const start = Date.now();
    const add = (result: string) =>
      this.rows.push(`| ${title} | ${result} | ${Math.round((Date.now() - start) / 1000)} |`);
    try {
      const remark = await act();
      add(remark ? `ok (${remark})` : "ok");
      return true;
    } catch (error) {
      add(signal?.aborted ? "interrupted" : "FAILED");
      this.errors.push(
        signal?.aborted ? "The test was interrupted." : `${title}:\n\n${excerptOf(messageOf(error))}`,
      );
      return false;
    }
  }

  /** @param facts - Versions and settings. */
  public text(facts: readonly string[]): string {
    return [
      `## Smoke test: ${this.hasFailed ? "failed" : "passed"}`,
      facts.map(fact => `- ${fact}`).join("\n"),
      ["| step | result | seconds |", "| --- | --- | ---: |", ...this.rows].join("\n"),
      ...this.errors,
    ].join("\n\n");
  }
}

/** Pulumi's last diagnostics have its errors. */
function excerptOf(output: string): string {
  const lines = output.slice(Math.max(0, output.lastIndexOf("Diagnostics:"))).split("\n");
  return ["```text", ...lines.slice(-MOST_LINES), "```"].join("\n");
}
