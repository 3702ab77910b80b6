/** `npm run bench` runs the benchmarks, and prints a table for each. */
import "../../commands/common/broken-pipe";

import { cpus, release, totalmem } from "node:os";
import * as path from "node:path";

import { Argument, InvalidArgumentError, Option, program } from "commander";
import { execa } from "execa";

import { RunFailed } from "../drivers";
import { measureMove } from "./application/move";
import { withSite } from "./application/site";
import { measureBackup } from "./backup";
import { measureBackupOfFiles } from "./backup-files";
import { measureBusy } from "./busy";
import { measureCompose } from "./compose";
import { measureDaily, measureRollback } from "./daily";
import { measureEnv } from "./env";
import { measureHash } from "./hash";
import { measureImages } from "./images";
import { measureNodes } from "./nodes";
import { measurePlan } from "./plan";
import { measureReadiness } from "./readiness/measure";
import { CASES } from "./releases/cases";
import { measureReleases, type ReleaseOptions } from "./releases/measure";
import { measureStart } from "./start";
import { measureStock } from "./stock/measure";
import { measureWhole } from "./whole/measure";

const SCRATCH = path.resolve(__dirname, "../..", ".bench");
const say = (line: string) => void process.stderr.write(`${line}\n`);

/** Returns the number of runs for each cluster size: the defaults, or three runs of the size that `--nodes` gives. */
function runsBySize(defaults: Readonly<Record<number, number>>): Readonly<Record<number, number>> {
  const { nodes } = program.opts<{ nodes?: number }>();
  return nodes ? { [nodes]: 3 } : defaults;
}

function parseCount(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("It must be a whole number.");
  return Number(text);
}

/** The benchmarks by name. Each function runs one benchmark and returns its results as a Markdown table. */
const BENCHMARKS = {
  stock: () => measureStock(runsBySize({ 5: 3, 20: 1 }), SCRATCH, say),
  readiness: () => measureReadiness(runsBySize({ 5: 3, 20: 3, 50: 3 }), SCRATCH, say),
  whole: () => measureWhole(runsBySize({ 5: 3, 50: 1 }), SCRATCH, say),
  start: () => measureStart(SCRATCH),
  daily: () => measureDaily("bench"),
  releases: () => measureReleases(program.opts<ReleaseOptions>(), SCRATCH),
  rollback: () => measureRollback("bench"),
  nodes: measureNodes,
  images: measureImages,
  busy: () => measureBusy(program.opts<{ stacks: string[] }>().stacks.map(Number), say),
  plan: measurePlan,
  move: () => withSite(SCRATCH, say, site => measureMove(site, say)),
  backup: () => measureBackup([200, 2000]),
  "backup-files": () => measureBackupOfFiles([20_000, 200_000]),
  compose: () => measureCompose(SCRATCH),
  env: () => measureEnv(SCRATCH),
  hash: () => measureHash(SCRATCH),
};
const NAMES = Object.keys(BENCHMARKS) as (keyof typeof BENCHMARKS)[];

async function machine(): Promise<string> {
  const { stdout: pulumi } = await execa("pulumi", ["version"]);
  const memory = Math.round(totalmem() / 2 ** 30);
  return `${cpus().length} cores (${cpus()[0]?.model.trim()}), ${memory} GiB, Linux ${release()}, Node ${process.version}, Pulumi ${pulumi}`;
}

program
  .name("bench")
  .description(
    [
      "Runs the benchmarks, and prints a table of results for each:",
      "stock: creating a swarm on new droplets, including the installation of Docker",
      "readiness: creating a swarm on running hosts that already have Docker",
      "whole: a cluster's first `pulumi up`, an unchanged `up`, and `destroy`",
      "start: loading Pulumi's SDK in a preview",
      "daily: `logs`, `exec`, `run` and `status` of the installed package, on one droplet",
      "releases: `deploy` and `pulumi up` of a small change, compared with released commits",
      "rollback: `rollback` on one droplet, compared with Docker's own",
      "nodes: what checking every node adds to a release",
      "images: releases of a large built image, through the image store and through a registry",
      "busy: operating a cluster with many stacks",
      "plan: planning the deployment of many services",
      "move: moving a volume from one node to another",
      "backup: backing up and restoring a volume",
      "backup-files: backing up a volume with many small files",
      "compose: reading large compose files",
      "env: `env list` and `env set` with many variables",
      "hash: hashing a large build context",
    ].join("\n"),
  )
  .addArgument(new Argument("[benchmark]", "run only this benchmark").choices(NAMES))
  .option("--nodes <count>", "measure only clusters with this number of nodes", Number)
  .option("--stacks <counts...>", "the numbers of stacks to measure in the `busy` benchmark", ["3", "30"])
  .optionsGroup("Options of `releases`:")
  .option("--rounds <count>", "the number of rounds on one droplet", parseCount, 5)
  .option("--latency-rounds <count>", "further rounds with 50 ms to SSH and the API", parseCount, 0)
  .option("--worker-rounds <count>", "further rounds with the application on a worker", parseCount, 0)
  .addOption(
    new Option("--cases <names...>", "the releases to measure")
      .choices(Object.keys(CASES))
      .default(Object.keys(CASES)),
  )
  .option("--lab <name>", "the name of the lab, which replaces any lab of that name", "bench")
  .action(async (only?: keyof typeof BENCHMARKS) => {
    for (const name of only ? [only] : NAMES)
      process.stdout.write(`\n${await BENCHMARKS[name]()}\n${name}: ${await machine()}\n`);
  })
  .parseAsync()
  .catch((error: unknown) => {
    if (error instanceof RunFailed) say(error.log);
    say(String(error instanceof Error ? error.stack : error));
    process.exitCode = 1;
  });
