import { execFileSync } from "node:child_process";

import { dependencies, devDependencies } from "../../package.json";
import { needing } from "../needs";
import { commitOf, RELEASED } from "./released-program";

const test = needing("history");

for (const version of RELEASED)
  test(`a fresh clone has every package that ${version} imports`, () => {
    const files = [":(glob)*.ts", "components/*.ts"];
    const lines = execFileSync("git", ["grep", "-h", "^import ", commitOf(version), "--", ...files], {
      encoding: "utf8",
    });
    const imported = new Set(lines.match(/(?<= from ")(?!node:)(@[\w-]+\/)?\w[\w.-]*/g));
    expect(imported).toContain("@pulumi/pulumi");
    const installed = ["digitalocean-swarm", ...Object.keys({ ...dependencies, ...devDependencies })];
    expect([...imported].filter(name => !installed.includes(name))).toEqual([]);
  });
