import { mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { LAST_PASSES } from "../e2e/runner/last-passes";
import { type Outcome, Run } from "../e2e/runner/outcomes";
import { changedFiles } from "../e2e/runner/repository";

const passed: Outcome = { name: "a cluster forms", seconds: 60, cpuSeconds: 31, result: "passed" };
const failed: Outcome = { name: "up again", seconds: 9.96, result: "failed" };
const skipped: Outcome = { name: "mesh", seconds: 0, result: "skipped", detail: "there is no IPVS" };

/** A repository with something to test. */
let root: string;
let file: string;
beforeEach(async () => {
  root = await mkdtemp(path.join(tmpdir(), "run-"));
  file = path.join(root, ".git", "results", "run.json");
  await execa("git", ["init", "--quiet"], { cwd: root });
  await commit("components/swarm.ts", "one");
});
afterEach(() => rm(root, { recursive: true }));

async function commit(name: string, text: string): Promise<void> {
  await mkdir(path.dirname(path.join(root, name)), { recursive: true });
  await writeFile(path.join(root, name), text);
  const git = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  await execa("git", ["add", name], { cwd: root });
  await execa("git", [...git, "commit", "--quiet", "--message", name], { cwd: root });
}
const begin = (driver: "cli" | "rehearsal" = "cli") => Run.begin(driver, file, root);

test("a run continues where it was interrupted, and remembers what failed", async () => {
  const first = await begin();
  first.add(passed);
  first.add(failed);
  expect(await readdir(path.dirname(file))).toEqual(["run.json"]);

  const second = await begin();
  expect([passed, failed, skipped].map(({ name }) => second.has(name))).toEqual([true, true, false]);
  second.add(skipped);
  expect(second.count("failed")).toBe(1);
  const table = second.table([failed.name, passed.name, skipped.name]).replaceAll(/ +/g, " ");
  expect(table.split("\n").slice(1)).toEqual([
    "failed 10.0 up again",
    "passed 60.0 31.0 a cluster forms",
    "skipped 0.0 mesh",
    "",
    "Left out: mesh (there is no IPVS)",
    expect.stringMatching(/^1 passed, 1 failed, 1 skipped in \d+ s$/),
  ]);
});

test("a run starts over with another driver or after any change, and names files that are not committed", async () => {
  (await begin()).add(passed);
  expect((await begin("rehearsal")).has(passed.name)).toBe(false);
  await commit("lab/README.md", "two");
  expect((await begin()).has(passed.name)).toBe(false);
  await writeFile(path.join(root, "components/new.ts"), "");
  await expect(begin()).rejects.toThrow("components/new.ts");
});

test("the file of last passes is no edit of the tested code", async () => {
  await commit(LAST_PASSES, "before");
  (await begin()).add(passed);
  await writeFile(path.join(root, LAST_PASSES), "after");
  expect((await begin()).has(passed.name)).toBe(true);
  await commit(LAST_PASSES, "after");
  expect((await begin()).has(passed.name)).toBe(true);
});

test("a change consists of the branch's commits, its edits and its new files", async () => {
  await execa("git", ["branch", "--move", "main"], { cwd: root });
  await execa("git", ["switch", "--create", "work"], { cwd: root });
  await commit("committed.ts", "");
  await commit(LAST_PASSES, "");
  for (const name of ["components/swarm.ts", "new ü.ts"]) await writeFile(path.join(root, name), "two");
  expect(await changedFiles(root)).toEqual(["committed.ts", "components/swarm.ts", "new ü.ts"]);
});
