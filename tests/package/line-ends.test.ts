import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

const ROOT = path.resolve(__dirname, "../..");
const git = (...args: string[]) => execFileSync("git", args, { encoding: "utf8" });

let clone: string;
beforeAll(() => {
  clone = mkdtempSync(path.join(tmpdir(), "clone-"));
  // The installer of Git for Windows sets this.
  git("clone", "--quiet", "--config", "core.autocrlf=true", "--config", "core.eol=crlf", ROOT, clone);
});
afterAll(() => {
  rmSync(clone, { recursive: true, force: true });
});

test("every text is checked out as it was committed, wherever it is", () => {
  const ends = git("-C", clone, "ls-files", "--eol", "-z")
    .split("\0")
    .filter(line => line !== "" && !line.startsWith("i/-text"));
  expect(ends.length).toBeGreaterThan(200);
  expect(ends.filter(line => !/^i\/(lf|none) +w\/(lf|none) /.test(line))).toEqual([]);
});
