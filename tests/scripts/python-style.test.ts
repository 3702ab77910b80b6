import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { SCRIPTS } from "./helpers/fake-host";

const files = readdirSync(SCRIPTS, { recursive: true, encoding: "utf8" }).filter(file =>
  file.endsWith(".py"),
);

/** A program that fails on syntax that Debian 11's Python does not know. */
const PARSE = `
import ast, sys
for file in sys.argv[1:]:
    compile(ast.parse(open(file, encoding="utf-8").read(), file, feature_version=(3, 9)), file, "exec")`;

test("no script has newer syntax than Python 3.9", () => {
  expect(files).toContain("leave.py");
  const { status, stderr } = spawnSync("python3", ["-c", PARSE, ...files], {
    cwd: SCRIPTS,
    encoding: "utf8",
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});

test.each(files)("%s has no long line", file => {
  const lines = readFileSync(path.join(SCRIPTS, file), "utf8").split("\n");
  expect(lines.filter(line => line.length > 110)).toEqual([]);
});
