import { execFileSync } from "node:child_process";

import { dependencies, devDependencies } from "../../package.json";
import { hasReleased, RELEASED } from "./released-program";

for (const commit of RELEASED)
  (hasReleased(commit) ? test : test.skip)(`a fresh clone has every package that ${commit} imports`, () => {
    const files = [":(glob)*.ts", "components/*.ts"];
    const grep = [
      "grep",
      "-hoP",
      String.raw`^import .* from "\K(?!node:)(@[\w-]+/)?\w[\w.-]*`,
      commit,
      "--",
      ...files,
    ];
    const imported = new Set(execFileSync("git", grep, { encoding: "utf8" }).trim().split("\n"));
    const installed = ["digitalocean-swarm", ...Object.keys({ ...dependencies, ...devDependencies })];
    expect([...imported].filter(name => !installed.includes(name))).toEqual([]);
  });
