/** `npm run bench` runs the benchmarks, and prints a table for each. */
import "../broken-pipe";

import { cpus, release, totalmem } from "node:os";
import * as path from "node:path";

import { Argument, program } from "commander";
import execa from "execa";

import { RunFailed } from "../drivers";
import { measureMove } from "./application/move";
import { measureRelease } from "./application/release";
import { withSite } from "./application/site";
import { measureBusy } from "./busy";
import { measureCompose } from "./compose";
import { measureHash } from "./hash";
import { measurePlan } from "./plan";
import { measureReadiness } from "./readiness/measure";
import { measureStock } from "./stock/measure";
import { measureWhole } from "./whole/measure";

const SCRATCH = path.resolve(__dirname, "../..", ".bench");
const say = (line: string) => void process.stderr.write(`${line}\n`);

/** Returns the number of runs for each cluster size: the defaults, or three runs of the size that `--nodes` gives. */
function chosen(usual: Readonly<Record<number, number>>): Readonly<Record<number, number>> {
  const { nodes } = program.opts<{ nodes?: number }>();
  return nodes ? { [nodes]: 3 } : usual;
}

/** The benchmarks by name. Each function measures and returns a table. */
const QUESTIONS = {
  stock: () => measureStock(chosen({ 5: 3, 20: 1 }), SCRATCH, say),
  readiness: () => measureReadiness(chosen({ 5: 3, 20: 3, 50: 3 }), SCRATCH, say),
  whole: () => measureWhole(chosen({ 5: 3, 50: 1 }), SCRATCH, say),
  release: () => withSite(SCRATCH, say, site => measureRelease(site, [3, 30], say)),
  busy: () => measureBusy(program.opts<{ stacks: string[] }>().stacks.map(Number), say),
  plan: measurePlan,
  move: () => withSite(SCRATCH, say, site => measureMove(site, say)),
  compose: () => measureCompose(SCRATCH),
  hash: () => measureHash(SCRATCH),
};
const NAMES = Object.keys(QUESTIONS) as (keyof typeof QUESTIONS)[];

async function machine(): Promise<string> {
  const { stdout: pulumi } = await execa("pulumi", ["version"]);
  const memory = Math.round(totalmem() / 2 ** 30);
  return `${cpus().length} cores (${cpus()[0]?.model.trim()}), ${memory} GiB, Linux ${release()}, Node ${process.version}, Pulumi ${pulumi}`;
}

program
  .name("bench")
  .description(
    "stock: from nothing to a swarm, on stock droplets\nreadiness: from ready hosts to a swarm\nwhole: up from nothing, up that changes nothing, and destroy\nrelease: from an edit to a served page\nbusy: a cluster with many stacks\nplan: planning the deployment of many services\nmove: a volume from one node to another\ncompose: reading large compose files\nhash: the hash of a large build context",
  )
  .addArgument(new Argument("[question]", "only one of them").choices(NAMES))
  .option("--nodes <count>", "only clusters of this size", Number)
  .option("--stacks <counts...>", "the numbers of stacks of the busy cluster", ["3", "30"])
  .action(async (only?: keyof typeof QUESTIONS) => {
    for (const name of only ? [only] : NAMES)
      process.stdout.write(`\n${await QUESTIONS[name]()}\n${name}: ${await machine()}\n`);
  })
  .parseAsync()
  .catch((error: unknown) => {
    if (error instanceof RunFailed) say(error.log);
    say(String(error instanceof Error ? error.stack : error));
    process.exitCode = 1;
  });
