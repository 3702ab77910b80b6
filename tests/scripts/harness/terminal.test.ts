import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { Terminal } from "../../e2e/clients/terminal";
import { needing } from "../../needs";

describe("the terminal in which scenarios follow the manual", () => {
  let dir: string;
  let terminal: Terminal;
  const paste = (commands: string) => terminal.paste(commands, [], 30_000);

  beforeEach(() => {
    dir = mkdtempSync(path.join(tmpdir(), "terminal-"));
    const env = { PATH: process.env.PATH ?? "", HOME: dir, HISTFILE: "/dev/null", TERM: "xterm" };
    terminal = new Terminal({ cwd: dir, dir, env, wrap: [], report: () => undefined });
  });
  afterEach(() => {
    terminal.close();
    rmSync(dir, { recursive: true });
  });

  needing("terminal").each([
    "cat missing && true\ntrue",
    "cat missing && true; true",
    "(cat missing && true; true)",
    "for name in missing /dev/null; do cat $name && true; done",
    "cat missing && true\nfalse || true",
    "cat missing\ntrue",
    "echo $(cat missing)",
    "cat missing &&\n  true",
  ])("fails with the error of %j, and then takes further commands", async commands => {
    await expect(paste(commands)).rejects.toThrow("No such file");
    await expect(paste("false || echo $((6 * 7))")).resolves.toContain("42");
  });

  needing("terminal")("lets each command of a subshell use the terminal", async () => {
    await expect(paste("(stty echo && stty echo && stty echo && echo $((6 * 7)))")).resolves.toContain("42");
  });
});
