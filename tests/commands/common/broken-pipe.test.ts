import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as path from "node:path";

const ROOT = path.resolve(__dirname, "../../..");

/** Runs a script whose reader is gone before it writes. */
async function unread(script: string): Promise<{ code: number | null; stderr: string }> {
  const child = spawn(process.execPath, ["-r", "sucrase/register/ts", "-e", script], {
    cwd: ROOT,
    stdio: ["pipe", "pipe", "pipe"],
  });
  child.stdout.destroy();
  let stderr = "";
  child.stderr.on("data", chunk => (stderr += String(chunk)));
  child.stdin.end("go\n");
  const [code] = (await once(child, "close")) as [number | null];
  return { code, stderr };
}

const WRITE =
  'process.stdin.once("data", () => { process.stdout.write("one\\n"); setTimeout(() => { process.stdout.write("two\\n"); process.exitCode = 3; }, 50); });';

test("without commands/common/broken-pipe, a reader that closes the pipe early causes a stack trace", async () => {
  expect((await unread(WRITE)).stderr).toContain("EPIPE");
});

test("with commands/common/broken-pipe, the program runs to its end, and keeps its exit status", async () => {
  expect(await unread(`require("./commands/common/broken-pipe"); ${WRITE}`)).toEqual({ code: 3, stderr: "" });
});

test.each([
  [0, "error: the output is incomplete, because it could not be written: disk full\n"],
  [1, "error: the output is incomplete, because it could not be written: disk full\n"],
  // The command has printed its own error.
  [2, ""],
])(
  "another error of the output fails a command that ends with %i, without a stack trace",
  async (code, stderr) => {
    const script = `require("./commands/common/broken-pipe"); process.stdout.emit("error", new Error("disk full")); process.exitCode = ${code};`;
    expect(await unread(script)).toEqual({ code: 2, stderr });
  },
);

const { scripts } = JSON.parse(readFileSync(path.join(ROOT, "package.json"), "utf8")) as {
  scripts: Record<string, string>;
};
const clis = Object.values(scripts).flatMap(line => /register\.cjs .*?(\S+\.ts)$/.exec(line)?.[1] ?? []);

test("package.json has CLIs to check", () => {
  expect(clis.length).toBeGreaterThanOrEqual(6);
});

test.each(clis)("%s imports broken-pipe first", file => {
  const [first] = /^import .*$/m.exec(readFileSync(path.join(ROOT, file), "utf8")) ?? [];
  expect(first).toMatch(/^import "\.{1,2}\/([\w.]+\/)*broken-pipe";$/);
});
