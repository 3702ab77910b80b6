/**
 * `npm run test:nodes` tests the component's graph and its errors with newer versions of Node.js. Each has the newest SDK of Pulumi at
 * the time when the version was set here. Both are installed as npm packages into `.nodes/`. If there is no such
 * package for this machine, the command says so. Its arguments go to `npm run e2e`: `--lab NAME`.
 */
import "../commands/common/broken-pipe";

import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import execa from "execa";

import { hasPulumiCli } from "../lab/drivers/cli";

const ROOT = path.resolve(__dirname, "..");
/** The versions to test. `node_modules` has the last SDK that runs on Node.js 20, so newer ones are tested here. */
const NEWER = [
  { node: "22.23.3", sdk: "3.280.0" },
  { node: "24.21.0", sdk: "3.280.0" },
];
/** The tests that make a graph and check it. */
const TESTS = [
  "swarm-cluster",
  "swarm/commands/connections",
  "cluster/inputs",
  "ssh/keys",
  "network/network",
  "swarm-cluster-order",
  "cluster/outputs",
  "swarm/membership/reconcile",
  "swarm/membership/credentials",
  "swarm/swarm",
  "two-clusters",
  "swarm/commands/when-commands-run",
].map(name => `tests/unit/${name}.test.ts`);
const ERRORS = "tests/unit/common/runner.slow.test.ts";
const say = (line: string) => void process.stderr.write(`${line}\n`);

async function main(): Promise<void> {
  const platform = `${process.platform}-${process.arch}`;
  if (!["linux-x64", "linux-arm64", "darwin-arm64", "darwin-x64"].includes(platform)) {
    say(`There is no npm package of Node.js for ${platform}: nothing was tested.`);
    return;
  }
  for (const { node, sdk } of NEWER) {
    const dir = path.join(ROOT, ".nodes", `${node}-${sdk}`);
    await install(dir, { [`node-${platform}`]: node, "@pulumi/pulumi": sdk });
    const binary = path.join(dir, "node_modules", `node-${platform}`, "bin/node");
    const { stdout: version } = await execa(binary, ["--version"]);
    say(`Node.js ${version}, @pulumi/pulumi ${sdk}`);
    const env = {
      PULUMI_SDK: path.join(dir, "node_modules/@pulumi/pulumi"),
      PATH: `${path.dirname(binary)}${path.delimiter}${process.env.PATH}`,
    };
    const npmRun = (script: string, ...args: string[]) =>
      execa("npm", ["run", "--silent", script, "--", ...args], { cwd: ROOT, env, stdio: "inherit" });
    await npmRun("test:unit", ...TESTS);
    await npmRun("test:slow", ERRORS);
    if (await hasPulumiCli()) await npmRun("e2e", "--grep", "errors: each", ...process.argv.slice(2));
    else say("There is no Pulumi CLI on PATH: the scenario of errors was left out.");
  }
}

async function install(dir: string, dependencies: Readonly<Record<string, string>>): Promise<void> {
  const done = path.join(dir, "done");
  if (existsSync(done)) return;
  mkdirSync(dir, { recursive: true });
  writeFileSync(path.join(dir, "package.json"), JSON.stringify({ private: true, dependencies }));
  // npm would warn that the SDK needs a newer Node.js than the one that npm runs on, so it shows only errors.
  const flags = ["--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts", "--loglevel=error"];
  await execa("npm", ["install", ...flags], { cwd: dir, stdio: "inherit" });
  writeFileSync(done, "");
}

main().catch((error: unknown) => {
  say(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
});
