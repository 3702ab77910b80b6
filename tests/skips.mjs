/** A Jest reporter that ends a run with what was skipped, and why. In CI, a skip fails unless `EXPECTED_SKIPS` names its cause. */
import * as path from "node:path";
import process from "node:process";

/* eslint-disable @typescript-eslint/explicit-member-accessibility -- JavaScript has no `public`. */
export default class Skips {
  error;

  onRunComplete(_contexts, { testResults: files }) {
    const expected = process.env.EXPECTED_SKIPS?.split(/[\s,]+/) ?? [];
    const counts = new Map();
    for (const { testFilePath, testResults } of files)
      for (const { title } of testResults.filter(({ status }) => status === "pending")) {
        const [, cause = "none", need] = /\[needs (\w+): (.*)\]$/.exec(title) ?? [];
        const line = `${path.relative(process.cwd(), testFilePath)}: ${need ? `needs ${need} (${cause})` : "not selected"}`;
        counts.set(line, (counts.get(line) ?? 0) + 1);
        if (process.env.CI && !expected.includes(cause))
          this.error = new Error(
            "In CI, a skip fails the run. Provide what is missing, or add the name in parentheses to EXPECTED_SKIPS.",
          );
      }
    const lines = [...counts].sort().map(([line, count]) => `  ${count} in ${line}\n`);
    // Jest prints its own summary after all other reporters.
    const text = `\nTests that were left out:\n${lines.join("")}${this.error?.message ?? ""}\n`;
    if (lines.length > 0) process.once("exit", () => process.stderr.write(text));
  }

  getLastError() {
    return this.error;
  }
}
