/** Runs the steps of a smoke test, and writes their results in Markdown, for a bug report. */
import * as path from "node:path";

import { messageOf } from "../../commands/common/process";
import type { Step } from "./steps";
import type { Transcript } from "./transcript";

/** The most lines of one output that the report shows. */
const MOST_LINES = 60;

export class Report {
  public hasFailed = false;
  private readonly rows: string[] = [];
  /** The paragraphs below the table. */
  private readonly notes: string[] = [];

  public constructor(private readonly transcript: Transcript) {}

  /** Runs a step, and returns whether the test may continue. */
  public run([title, act]: Step, signal?: AbortSignal): Promise<boolean> {
    const start = Date.now();
    const addRow = (result: string) =>
      this.rows.push(`| ${title} | ${result} | ${Math.round((Date.now() - start) / 1000)} |`);

    if (typeof act === "string") {
      addRow(`skipped (${act})`);
      return Promise.resolve(true);
    }

    return this.transcript.during(title, async () => {
      try {
        const remark = await act();
        addRow(remark ? `ok (${remark})` : "ok");
        const warnings = warningsIn(this.transcript.lines);
        if (warnings.length > 0) this.quote(`Warnings of "${title}"`, warnings);
        return true;
      } catch (error) {
        this.hasFailed = true;
        addRow(signal?.aborted ? "interrupted" : "FAILED");
        for (const line of messageOf(error).split("\n")) this.transcript.add(line);
        this.quote(`"${title}" ${signal?.aborted ? "was interrupted" : "failed"}`, this.transcript.lines);
        return false;
      }
    });
  }

  public note(paragraph: string): void {
    this.notes.push(paragraph);
  }

  /** Adds the last lines of an output. */
  public quote(heading: string, lines: readonly string[]): void {
    this.note([`${heading}:`, "", "```text", ...lines.slice(-MOST_LINES), "```"].join("\n"));
  }

  /**
   * Returns the report, without secrets.
   * @param facts - Versions and settings.
   */
  public text(facts: readonly string[]): string {
    const logs = `the full output is in ${path.relative(".", this.transcript.folder)}`;
    const paragraphs = [
      `## Smoke test: ${this.hasFailed ? "failed" : "passed"}`,
      [...facts, logs].map(fact => `- ${fact}`).join("\n"),
      ["| step | result | seconds |", "| --- | --- | ---: |", ...this.rows].join("\n"),
      ...this.notes,
    ];
    return paragraphs.map(paragraph => this.transcript.redact(paragraph)).join("\n\n");
  }
}

/** Returns the warnings in a step's output, each with the further indented lines that continue it. */
function warningsIn(lines: readonly string[]): string[] {
  const warnings = lines.join("\n").match(/^( *).*\bwarning: .*(\n\1 .*)*/gim) ?? [];
  return warnings.flatMap(warning => warning.split("\n"));
}
