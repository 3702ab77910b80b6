import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

test("twenty folders for keys give no warning of Node.js, and are removed at the exit", () => {
  const program = `
    const { PrivateFolder } = require(${JSON.stringify(require.resolve("../../components/ssh/private-folder"))});
    for (let count = 0; count < 20; count++) console.log(new PrivateFolder().path);`;
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ["--require", "ts-node/register/transpile-only", "--eval", program],
    { encoding: "utf8" },
  );

  expect(stderr).not.toContain("MaxListenersExceededWarning");
  expect(stdout.trim().split("\n").map(existsSync)).toEqual(Array(20).fill(false));
});
