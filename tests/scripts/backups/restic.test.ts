import * as path from "node:path";

import execa from "execa";

import { needing } from "../../needs";

const HANGS_MS = 3_600_000;

needing(
  "python",
  "venv",
  "openssl",
  "restic",
)(
  "the tests in tests/python that run the real restic pass",
  async () => {
    const script = path.join(__dirname, "../../../tools/python/test.sh");
    const { stdout } = await execa(script, ["-m", "restic"], { timeout: HANGS_MS });
    expect(stdout).toMatch(/^\d+ passed/m);
  },
  HANGS_MS,
);
