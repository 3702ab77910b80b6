import * as path from "node:path";

import { execa } from "execa";

import { needing } from "./needs";

const HANGS_MS = 900_000;

needing("python", "venv")(
  "the planner's tests pass under pytest",
  async () => {
    const script = path.join(__dirname, "../tools/python/test.sh");
    const { stdout } = await execa(script, ["-m", "not restic"], { timeout: HANGS_MS });
    expect(stdout).toMatch(/^\d+ passed/m);
  },
  HANGS_MS,
);
