import { mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import execa from "execa";

import { type Outcome, Run } from "../e2e/outcomes";

const passed: Outcome = { name: "a cluster forms", seconds: 60, result: "passed" };
const failed: Outcome = { name: "up again", seconds: 9.96, result: "failed" };

/** A repository with something to test. */
let root: string;
let file: string;
beforeEach(async () => {
  root = await mkdtemp(path.join(tmpdir(), "run-"));
  file = path.join(root, "results", "run.json");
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
const begin = (driver: "cli" | "rehearsal" = "cli") => Run.begin(driver, file, ["components"], root);

test("a run continues where it was interrupted, and repeats what failed", async () => {
  const first = await begin();
  first.add(passed);
  first.add(failed);
  expect([first.has(passed.name), first.hasFailed]).toEqual([false, true]);
  expect(await readdir(path.dirname(file))).toEqual(["run.json"]);

  await commit("README.md", "about it");
  const second = await begin();
  expect([passed.name, failed.name].map(name => second.has(name))).toEqual([true, false]);
  second.add({ ...failed, result: "passed", tries: 2 });
  expect(second.hasFailed).toBe(false);
  expect(second.table([failed.name, passed.name]).replaceAll(/ +/g, " ")).toMatch(
    /^passed at try 2 10\.0 s up again\npassed 60\.0 s a cluster forms\n\n2 passed, 0 failed, 0 skipped in \d+ s$/,
  );
});

test("a run starts over with another driver or program, and names files that are not committed", async () => {
  (await begin()).add(passed);
  expect((await begin("rehearsal")).has(passed.name)).toBe(false);
  await commit("components/swarm.ts", "two");
  expect((await begin()).has(passed.name)).toBe(false);
  await writeFile(path.join(root, "components/new.ts"), "");
  await expect(begin()).rejects.toThrow("components/new.ts");
});
