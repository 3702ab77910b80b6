/** Measures what components/common/lazy-sdk.ts saves each time that Pulumi starts a JavaScript program, such as `init`'s. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";
import { ModuleKind, ScriptTarget, transpile } from "typescript";

import { markdownTable, spread } from "./table";

const RUNS = 5;
const LAZY_SDK = path.join(__dirname, "../../components/common/lazy-sdk.ts");
const PROJECT = "name: start\nruntime: { name: nodejs, options: { typescript: false } }\n";
const PROGRAM = `if (process.env.LOADING === "lazy") require("./lazy-sdk");
new (require("@pulumi/pulumi").ComponentResource)("bench:index:Empty", "empty");
process.on("exit", () => {
  const { user, system } = process.cpuUsage();
  require("node:fs").writeFileSync("seconds", String((user + system) / 1e6));
});`;

export async function measureStart(scratch: string): Promise<string> {
  const cwd = path.join(scratch, "start");
  const target = { module: ModuleKind.CommonJS, target: ScriptTarget.ES2022 };
  const files = {
    "Pulumi.yaml": PROJECT,
    "package.json": "{}",
    "index.js": PROGRAM,
    "lazy-sdk.js": transpile(readFileSync(LAZY_SDK, "utf8"), target),
  };
  mkdirSync(cwd, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(cwd, name), text);

  const env = { PULUMI_HOME: cwd, PULUMI_BACKEND_URL: `file://${cwd}`, PULUMI_CONFIG_PASSPHRASE: "" };
  const seconds = { lazy: [] as number[], eager: [] as number[] };
  try {
    await execa("pulumi", ["stack", "init", "bench"], { cwd, env });
    for (let run = 0; run < RUNS; run++)
      for (const [LOADING, times] of Object.entries(seconds)) {
        await execa("pulumi", ["preview"], { cwd, env: { ...env, LOADING } });
        times.push(Number(readFileSync(path.join(cwd, "seconds"), "utf8")));
      }
  } finally {
    rmSync(cwd, { recursive: true });
  }
  return markdownTable(
    ["`npm run bench -- start`", "CPU time, s"],
    [
      ["with `lazy-sdk.ts`", spread(seconds.lazy)],
      ["without it", spread(seconds.eager)],
    ],
  );
}
