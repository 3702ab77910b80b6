/** What a user does in the project's folder: edit the configuration, deploy, and run `status`. */
import * as assert from "node:assert/strict";

import { execa } from "execa";

import { CliDriver } from "../../../../../lab/drivers/cli";
import { storedOutputs } from "../../../../../lab/drivers/stored-outputs";
import { startCommand } from "../../../clients/commands";
import type { Cluster } from "../../../fixtures/status-cluster";
import { say } from "../../../runner/make-world";
import { type PrintedProblem, problemsIn } from "./advice";

/** A command that has ended. */
export interface Ran {
  readonly line: string;
  readonly succeeded: boolean;
  readonly output: string;
}

/** A run of `status`. */
export interface Report extends Ran {
  readonly problems: readonly PrintedProblem[];
}

const LONGEST_MS = 900_000;
const SHOWN_LINES = 100;
/** The commands that ask before they change the cluster. */
const ASKS = /^(digitalocean-swarm (deploy|replace)|pulumi (up|refresh))\b/;

/** Prints a text as a quotation. */
export const show = (text: string): void => say(text.trim().replaceAll(/^/gm, "       | "));

/** Runs a command of `digitalocean-swarm` or `pulumi`, and confirms its question. The command may fail. */
async function execute({ world }: Cluster, words: readonly string[]): Promise<Ran> {
  const { driver } = world;
  assert.ok(driver instanceof CliDriver);
  const line = words.join(" ");
  const [program, ...args] = ASKS.test(line) ? [...words, "--yes"] : words;
  const options = {
    stdin: "ignore",
    all: true,
    reject: false,
    timeout: LONGEST_MS * world.patience,
  } as const;

  const { exitCode, all: output } = await (program === "pulumi"
    ? execa(program, [...args, "--stack", "lab"], { ...driver.place, ...options })
    : startCommand(world, args, options));
  assert.ok(!output.includes("SWMTKN-"), `\`${line}\` has printed a join token`);
  return { line, succeeded: exitCode === 0, output };
}

/** Runs a command, prints its output, and reads the stack's outputs again. The command may fail. */
export async function run(cluster: Cluster, words: readonly string[]): Promise<Ran> {
  const { world } = cluster;
  say(`       $ ${words.join(" ")}`);
  const ran = await execute(cluster, words);
  show(ran.output.split("\n").slice(-SHOWN_LINES).join("\n"));

  assert.ok(world.driver instanceof CliDriver);
  const passphrase = world.driver.place.env.PULUMI_CONFIG_PASSPHRASE ?? "";
  const outputs = Object.entries(await storedOutputs(await world.driver.storedState(), passphrase));
  world.adopt(JSON.stringify(Object.fromEntries(outputs.map(([name, { value }]) => [name, value]))));
  return ran;
}

/** Asserts that a command has succeeded. */
export function succeeds({ line, succeeded }: Ran): void {
  assert.ok(succeeded, `\`${line}\` has failed`);
}

export async function status(cluster: Cluster): Promise<Report> {
  const ran = await execute(cluster, ["digitalocean-swarm", "status"]);
  return { ...ran, problems: problemsIn(ran.output) };
}

export const deploy = (cluster: Cluster): Promise<Ran> => run(cluster, ["digitalocean-swarm", "deploy"]);

const swarmOf = ({ config }: Cluster) => (config.swarm ?? {}) as Readonly<Record<string, unknown>>;

/** Changes settings below `swarm`, without a deployment. */
export function setSwarm(cluster: Cluster, settings: Readonly<Record<string, unknown>>): Promise<void> {
  say(`       swarm: ${JSON.stringify(settings)}`);
  return cluster.configure({ swarm: { ...swarmOf(cluster), ...settings } });
}

/** Raises a counter below `swarm` by one, without a deployment. */
export const raise = (cluster: Cluster, counter: string): Promise<void> =>
  setSwarm(cluster, { [counter]: Number(swarmOf(cluster)[counter] ?? 0) + 1 });

export const setReconcile = (cluster: Cluster): Promise<void> =>
  setSwarm(cluster, { reconcile: `at-${Date.now()}` });

/** Gives `swarm.reconcile` another value, and deploys. The deployment may fail. */
export async function reconcile(cluster: Cluster): Promise<Ran> {
  await setReconcile(cluster);
  return deploy(cluster);
}

/**
 * Runs `status` until its report passes a check, and returns that report.
 * @param always - A check that every report must pass.
 */
export async function statusSays(
  cluster: Cluster,
  check: (report: Report) => void,
  always: (report: Report) => void = () => undefined,
): Promise<Report> {
  const reports: Report[] = [];
  try {
    await cluster.world.eventually(240, "`status` to report the fault", async () => {
      const report = await status(cluster);
      reports.push(report);
      check(report);
    });
  } finally {
    show(reports.at(-1)?.output ?? "");
  }
  reports.forEach(always);
  return reports.at(-1) ?? assert.fail();
}
