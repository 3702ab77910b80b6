import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

const ROOT = path.resolve(__dirname, "../../..");
const CLI = path.join(ROOT, "commands/cli.ts");

/**
 * Fake programs that come first on PATH. Their directory is the working directory until `remove`, and the home directory of
 * the CLI that `start` runs, so none of this machine's own files is touched.
 */
export class FakePrograms {
  public readonly dir = mkdtempSync(path.join(tmpdir(), "programs-"));
  private readonly before = { path: process.env.PATH, cwd: process.cwd() };

  /** @param scripts - The Bash code of each program, by its name. `$DIR` is the directory. */
  public constructor(scripts: Readonly<Record<string, string>>) {
    for (const [name, script] of Object.entries(scripts)) {
      this.write(name, `#!/bin/bash\nDIR='${this.dir}'\necho "${name} $*" >>"$DIR/calls"\n${script}\n`);
      chmodSync(this.at(name), 0o755);
    }
    this.write("calls", "");
    process.env.PATH = `${this.dir}:${this.before.path ?? ""}`;
    process.chdir(this.dir);
  }

  public at(name: string): string {
    return path.join(this.dir, name);
  }

  public write(name: string, text: string): void {
    writeFileSync(this.at(name), text);
  }

  public read(name: string): string {
    return readFileSync(this.at(name), "utf8");
  }

  /** Starts this package's CLI. */
  public start(...args: readonly string[]) {
    const loader = require.resolve("../../../tools/register.cjs");
    const child = spawn(process.execPath, ["--require", loader, CLI, ...args], {
      env: { ...process.env, HOME: this.dir, TMPDIR: this.dir },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const said = { stdout: "", stderr: "" };
    child.stdout.on("data", chunk => (said.stdout += String(chunk)));
    child.stderr.on("data", chunk => (said.stderr += String(chunk)));
    const end = once(child, "close").then(([code]) => ({ code: code as number | null, ...said }));
    return { child, end };
  }

  /** Returns the calls of the programs since this method was last called. */
  public calls(): string[] {
    const calls = this.read("calls").trim();
    this.write("calls", "");
    return calls === "" ? [] : calls.split("\n");
  }

  /** Returns the temporary directories with keys that are still there. */
  public temporary(): string[] {
    return readdirSync(this.dir).filter(name => /^swarm-(ssh|tls)-/.test(name));
  }

  public remove(): void {
    process.chdir(this.before.cwd);
    process.env.PATH = this.before.path;
    // A command that fails does not wait for its other logins. Those must not create a file during the removal.
    const removed = `${this.dir}-removed`;
    renameSync(this.dir, removed);
    rmSync(removed, { recursive: true });
  }
}
