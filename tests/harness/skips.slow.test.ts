import { spawnSync } from "node:child_process";
import * as path from "node:path";

const FILE = "tests/python.test.ts";

test.each([
  [{}, 0],
  [{ CI: "true", EXPECTED_SKIPS: "pulumi" }, 1],
  [{ CI: "true", EXPECTED_SKIPS: "pulumi,python" }, 0],
])("a run without Python names what it left out, and with %j exits with %i", (env, expected) => {
  const flags = ["--experimental-vm-modules", "--disable-warning=ExperimentalWarning"];
  const args = [...flags, require.resolve("jest/bin/jest"), "--config", "tests/jest.config.mjs", FILE];
  const { status, stderr } = spawnSync(process.execPath, args, {
    cwd: path.join(__dirname, "../.."),
    env: { ...env, PATH: "/nowhere" },
    encoding: "utf8",
  });
  expect(stderr.trim().split("\n").slice(-2)).toContain(`  1 in ${FILE}: needs Python 3.9 or newer (python)`);
  expect(status).toBe(expected);
});
