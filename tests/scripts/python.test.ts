import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { SCRIPTS } from "./fake-host";

const files = readdirSync(SCRIPTS, { recursive: true, encoding: "utf8" }).filter(file =>
  file.endsWith(".py"),
);

/** Runs a program with a text as its stdin. */
function python(program: string, input: string): string {
  const { status, stdout, stderr } = spawnSync("python3", ["-c", program], { input, encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return stdout;
}
/** Fails on syntax that Debian 11's Python does not know. */
const PARSE = "import ast, sys; tree = ast.parse(sys.stdin.read(), feature_version=(3, 9))";

test("there are some", () => {
  expect(files.length).toBeGreaterThan(10);
  expect(files).toContain("leave.py");
});

test.each(files)("%s has no newer syntax than Python 3.9, and no long line", file => {
  const text = readFileSync(path.join(SCRIPTS, file), "utf8");
  python(`${PARSE}; compile(tree, "text", "exec")`, text);
  expect(text.split("\n").filter(line => line.length > 110)).toEqual([]);
});

const pyflakes = spawnSync("python3", ["-m", "pyflakes", "--version"]).status === 0;
(pyflakes ? test : test.skip)("pyflakes finds nothing", () => {
  const { status, stdout } = spawnSync("python3", ["-m", "pyflakes", ...files], {
    cwd: SCRIPTS,
    encoding: "utf8",
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
});
