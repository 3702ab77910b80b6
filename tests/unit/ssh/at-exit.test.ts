import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

test("twenty folders for keys give no warning of Node.js, and are removed at the exit", () => {
  const program = `
    const { PrivateFolder } = require(${JSON.stringify(require.resolve("../../../components/ssh/private-folder"))});
    for (let count = 0; count < 20; count++) console.log(new PrivateFolder().path);`;
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ["--require", require.resolve("../../../tools/register.cjs"), "--eval", program],
    { encoding: "utf8" },
  );

  expect(stderr).not.toContain("MaxListenersExceededWarning");
  expect(stdout.trim().split("\n").map(existsSync)).toEqual(Array(20).fill(false));
});

test.each([
  ["is idle", ""],
  ["was closed during a wait", "remote.response(900).catch(() => undefined); remote.close();"],
])("a process waits for a response over SSH, and then ends if the connection %s", (_, last) => {
  // This `ssh` repeats its input, and so runs until its stdin closes.
  const bin = mkdtempSync(path.join(tmpdir(), "bin-"));
  writeFileSync(path.join(bin, "ssh"), "#!/bin/sh\nexec cat\n", { mode: 0o755 });
  const program = `
    const { RemoteProgram } = require(${JSON.stringify(require.resolve("../../../components/ssh/remote-program"))});
    const remote = new RemoteProgram({ host: "127.0.0.1" }, "");
    remote.stdin.write('{"text":"hello"}\\n');
    remote.response(900).then(({ text }) => { console.log(text); ${last} });`;
  const { stdout, status } = spawnSync(
    process.execPath,
    ["--require", require.resolve("../../../tools/register.cjs"), "--eval", program],
    {
      encoding: "utf8",
      env: { ...process.env, PATH: `${bin}${path.delimiter}${process.env.PATH}` },
      timeout: 60_000,
    },
  );
  rmSync(bin, { recursive: true });

  expect({ stdout, status }).toEqual({ stdout: "hello\n", status: 0 });
});
