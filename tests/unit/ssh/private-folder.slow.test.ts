import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";

const PROGRAM = `const { PrivateFolder } = require(${JSON.stringify(require.resolve("../../../components/ssh/private-folder"))});
process.stdout.write(new PrivateFolder().path);
process.stdin.resume();`;

test.each(["SIGHUP", "SIGINT", "SIGTERM", "SIGUSR2", "SIGKILL"])(
  "%s to the process group leaves no folder for keys",
  async signal => {
    const child = spawn(
      process.execPath,
      ["--require", require.resolve("../../../tools/register.cjs"), "--eval", PROGRAM],
      { detached: true },
    );
    const folder = String(await once(child.stdout, "data"));
    expect(existsSync(folder)).toBe(true);

    process.kill(-Number(child.pid), signal);
    for (let tries = 0; tries < 300 && existsSync(folder); tries++) await setTimeout(100);
    expect(existsSync(folder)).toBe(false);
  },
  120_000,
);
