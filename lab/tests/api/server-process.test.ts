import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { stopServer } from "../../server-process";

const home = mkdtempSync(path.join(tmpdir(), "lab-home-"));
const before = process.env.SWARM_LAB_HOME;
beforeAll(() => void (process.env.SWARM_LAB_HOME = home));
afterAll(() => {
  if (before === undefined) delete process.env.SWARM_LAB_HOME;
  else process.env.SWARM_LAB_HOME = before;
  rmSync(home, { recursive: true });
});

/** Starts a sleeping process with these extra arguments, and records it as the server of the lab "mine". */
async function sleeper(...words: string[]) {
  const child = spawn(process.execPath, [
    "-e",
    "console.log('started'); setInterval(() => {}, 1000)",
    ...words,
  ]);
  // When `spawn` returns, the kernel may still show an empty command line for the process.
  await once(child.stdout, "data");
  mkdirSync(path.join(home, "mine"), { recursive: true });
  writeFileSync(path.join(home, "mine", "server.pid"), String(child.pid));
  return child;
}

test("a lab's server is stopped, whichever checkout started it", async () => {
  const child = await sleeper("/elsewhere/lab/serve.ts", "mine");
  const ended = once(child, "exit");
  await stopServer("mine");
  expect(await ended).toEqual([null, "SIGTERM"]);
});

test.each([
  ["/elsewhere/lab/serve.ts", "theirs"],
  ["/elsewhere/other.ts", "mine"],
])("another process that has the server's pid by now is left alone: %s %s", async (...words) => {
  const child = await sleeper(...words);
  await stopServer("mine");
  expect(child.exitCode ?? child.signalCode).toBeNull();
  const ended = once(child, "exit");
  child.kill();
  await ended;
});
