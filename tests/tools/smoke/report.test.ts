import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { Report } from "../../../tools/smoke/report";
import { Transcript } from "../../../tools/smoke/transcript";

test("the smoke test shows, saves and reports warnings and an interrupted step's output, without secrets", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "smoke-"));
  const shown: string[] = [];
  const transcript = new Transcript(folder, line => shown.push(line));
  transcript.mask("correct horse");
  const report = new Report(transcript);
  const print = (...lines: string[]) => {
    for (const line of lines) transcript.add(line);
    return Promise.resolve(undefined);
  };
  const key = ["-----BEGIN OPENSSH PRIVATE KEY-----", "b3BlbnNzaC1r", "-----END OPENSSH PRIVATE KEY-----"];

  await report.run(["Create", () => print("warning: it is slow", "  and loud", "Done")]);
  await report.run(
    [
      "Deploy",
      () => print(...key, "joining with correct horse").then(() => Promise.reject(new Error("ended"))),
    ],
    AbortSignal.abort(),
  );
  const files = readdirSync(folder);
  const saved = files.map(file => readFileSync(path.join(folder, file), "utf8")).join("");
  rmSync(folder, { recursive: true });

  expect(files).toEqual(["01-create.log", "02-deploy.log"]);
  expect(report.text([])).toMatch(/\| Deploy \| interrupted [^]*and loud\n```/);
  for (const text of [shown.join("\n"), saved, report.text([])]) {
    expect(text).toMatch(/warning: it is slow[^]*joining with \[secret\]/);
    expect(text).not.toMatch(/horse|b3Blbn/);
  }
});
