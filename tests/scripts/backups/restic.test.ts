import * as path from "node:path";

import { execa } from "execa";

import { needing } from "../../needs";

// Each test here runs dozens of tests, which take minutes even on an idle machine.
const HANGS_MS = 3_600_000;
const NEEDS = ["python", "venv", "openssl", "restic"] as const;

/** Runs the tests in nodes-program/tests that use the real restic and match `keywords`. None of them may be skipped. */
async function expectToPass(keywords: string): Promise<void> {
  const script = path.join(__dirname, "../../../tools/python/test.sh");
  const { stdout } = await execa(script, ["-m", "restic", "-k", keywords], { timeout: HANGS_MS });
  expect(stdout).toMatch(/^\d+ passed, \d+ deselected/m);
}

needing(...NEEDS, "ctimes")(
  "the tests of the pause pass with the real restic",
  () => expectToPass("test_capture"),
  HANGS_MS,
);

needing(...NEEDS)(
  "the other tests in nodes-program/tests that run the real restic pass",
  () => expectToPass("not test_capture"),
  HANGS_MS,
);
