/** Measures the CPU time of `env list` and `env set`, including their start, and excluding the Pulumi CLI. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";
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

interface Case {
  readonly title: string;
  readonly services: number;
  readonly variables: number;
  /** How many of the variables are also used in a service's command. */
  readonly inCommands: number;
}

const CASES: readonly Case[] = [
  { title: "200 variables", services: 1, variables: 200, inCommands: 0 },
  { title: "2,000 variables", services: 1, variables: 2000, inCommands: 0 },
  { title: "`env-indirect`", services: 50, variables: 600, inCommands: 100 },
];

const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

export async function measureEnv(scratch: string): Promise<string> {
  await execa("npm", ["run", "build"], { cwd: ROOT });

  const folder = path.join(scratch, "env");
  const rows: string[][] = [];
  for (const sizes of CASES) {
    mkdirSync(folder, { recursive: true });
    const times = await measureCommands(folder, sizes).finally(() => rmSync(folder, { recursive: true }));
    rows.push([sizes.title, ...times]);
  }
  return markdownTable(
    ["`npm run bench -- env`", "`env list`, CPU s", "`env set`, CPU s", "`env set` of a new name, CPU s"],
    rows,
  );
}

/** Returns a compose file whose services all read `.env`. */
function composeFile({ services, inCommands }: Case): string {
  const definitions = range(services).map(service => {
    const flags = range(inCommands)
      .filter(i => i % services === service)
      .map(i => `--k${i}=\${K${i}}`);
    return [
      `s${service}`,
      { image: "shop", env_file: ".env", command: ["serve", ...flags].join(" ") },
    ] as const;
  });
  return stringify({ services: Object.fromEntries(definitions) });
}

async function measureCommands(cwd: string, sizes: Case): Promise<string[]> {
  const count = sizes.variables;
  const files = {
    "Pulumi.yaml": "name: shop\nruntime: nodejs\n",
    "Pulumi.bench.yaml": stringify({ config: { "shop:stacks": { shop: { compose: "compose.yaml" } } } }),
    "compose.yaml": composeFile(sizes),
    "timer.js": TIMER,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(cwd, name), text);

  const env = { PULUMI_HOME: cwd, PULUMI_BACKEND_URL: `file://${cwd}`, PULUMI_CONFIG_PASSPHRASE: "bench" };
  const options = { cwd, env, timeout: TIMEOUT_MS };
  const secrets = range(count).map(i => `--secret=stacks.shop.storedFiles[".env"].K${i}=K${i}=value${i}`);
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
    add.push(
      await secondsOf(["set", `ADDED${run}`, "--service", "s0"], `ADDED${run} has a new value`, "added"),
    );
  }
  return [list, set, add].map(spread);
}
