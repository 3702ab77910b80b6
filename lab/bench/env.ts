/** Measures the CPU time of `env list` and `env set`, including their start, and excluding the Pulumi CLI. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import execa from "execa";
import { stringify } from "yaml";

import { markdownTable, spread } from "./table";

const ROOT = path.resolve(__dirname, "../..");
const RUNS = 3;
const TIMEOUT_MS = 300_000;
/** `cpuUsage` does not count child processes, such as Pulumi. */
const TIMER = `process.on("exit", () => {
  const { user, system } = process.cpuUsage();
  require("node:fs").writeFileSync("seconds", String((user + system) / 1e6));
});`;

export async function measureEnv(scratch: string): Promise<string> {
  await execa("npm", ["run", "build"], { cwd: ROOT });

  const folder = path.join(scratch, "env");
  const rows: string[][] = [];
  for (const count of [200, 2000]) {
    mkdirSync(folder, { recursive: true });
    const times = await measureCommands(folder, count).finally(() => rmSync(folder, { recursive: true }));
    rows.push([`${count.toLocaleString("en")} variables`, ...times]);
  }
  return markdownTable(
    ["`npm run bench -- env`", "`env list`, CPU s", "`env set`, CPU s", "`env set` of a new name, CPU s"],
    rows,
  );
}

async function measureCommands(cwd: string, count: number): Promise<string[]> {
  const files = {
    "Pulumi.yaml": "name: shop\nruntime: nodejs\n",
    "Pulumi.bench.yaml": stringify({ config: { "shop:stacks": { shop: { compose: "compose.yaml" } } } }),
    "compose.yaml": "services: { web: { image: shop, env_file: app.env } }",
    "timer.js": TIMER,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(cwd, name), text);

  const env = { PULUMI_HOME: cwd, PULUMI_BACKEND_URL: `file://${cwd}`, PULUMI_CONFIG_PASSPHRASE: "bench" };
  const options = { cwd, env, timeout: TIMEOUT_MS };
  const secrets = Array.from(
    { length: count },
    (_, i) => `--secret=stacks.shop.storedFiles["app.env"].K${i}=K${i}=value${i}`,
  );
  await execa("pulumi", ["stack", "init", "bench"], options);
  await execa("pulumi", ["config", "set-all", "--path", ...secrets], options);

  const secondsOf = async (words: readonly string[], expected: string, input?: string): Promise<number> => {
    const args = ["--require", "./timer.js", path.join(ROOT, "dist/commands/cli.js"), "env", ...words];
    const { stdout } = await execa(process.execPath, args, { ...options, input });
    if (!stdout.includes(expected)) throw new Error(`env ${words.join(" ")} did not print "${expected}"`);
    return Number(readFileSync(path.join(cwd, "seconds"), "utf8"));
  };
  const list: number[] = [];
  const set: number[] = [];
  const add: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    list.push(await secondsOf(["list"], `K${count - 1}`));
    set.push(await secondsOf(["set", "K1"], "K1 has a new value", `changed${run}`));
    add.push(await secondsOf(["set", `ADDED${run}`], `ADDED${run} has a new value`, "added"));
  }
  return [list, set, add].map(spread);
}
