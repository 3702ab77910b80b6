/**
 * `npm run keep-state -- VERSION` makes clusters on a lab of its own with the program of a released version and the Pulumi CLI, and
 * writes the states that it leaves behind, without their secrets, for the tests of upgrades. On a further cluster, it keeps
 * samples of what that version stores elsewhere.
 */
import "../../commands/common/broken-pipe";

import * as assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { Command } from "commander";

import { RunFailed } from "../../lab/drivers";
import { CliDriver } from "../../lab/drivers/cli";
import { say, withWorlds } from "../e2e/runner/make-world";
import type { World } from "../e2e/runner/world";
import { KEPT_STATES, toKeep } from "./kept-state";
import { type Cluster, clustersOf } from "./released-clusters";
import { commitOf, isBefore, programFor, RELEASED, releasedProgram, type Version } from "./released-program";
import { hasSamples } from "./samples";
import { keepAbandoned } from "./sampling/keep-abandoned";
import { keepSamples } from "./sampling/keep-samples";

/** Returns the functions that keep a version's samples, by the name of their cluster. */
const samplersOf = (version: Version): Record<string, typeof keepSamples> => ({
  ...(hasSamples(version) && { samples: keepSamples }),
  ...(!isBefore(version, "0.10.0") && { abandoned: keepAbandoned }),
});

async function main(): Promise<void> {
  const command = new Command("keep-state")
    .argument("<version>")
    .argument("[clusters...]", 'the names of the clusters, "samples" or "abandoned"; default: all')
    .option("--lab <name>", "the lab to make the clusters on, which is removed", "keep-state")
    .parse();
  const [argument, ...names] = command.args;
  const version =
    RELEASED.find(released => released === argument) ??
    assert.fail(
      `"${argument}" is no released version. First add the version to tests/upgrade/released-program.ts`,
    );
  // The state must be readable without this user's passphrase.
  delete process.env.PULUMI_CONFIG_PASSPHRASE;
  await mkdir(KEPT_STATES, { recursive: true });
  const { lab } = command.opts<{ lab: string }>();
  await withWorlds(lab, 1, { driver: "cli", verbose: true }, async ([world = assert.fail()]) => {
    await keep(world, version, names).finally(() => world.tidy());
  });
}

async function keep(world: World, version: Version, names: readonly string[]): Promise<void> {
  const dir = path.join(world.dir, "released");
  releasedProgram(version, dir);
  const clusters = clustersOf(version);
  const samplers = samplersOf(version);
  const all = Object.keys({ ...clusters, ...samplers });
  for (const name of names)
    assert.ok(all.includes(name), `${version} has no cluster "${name}". It has: ${all.join(", ")}`);

  for (const name of names.length > 0 ? names : all) {
    const cluster = clusters[name];
    await (cluster
      ? keepState(world, version, dir, name, cluster)
      : samplers[name]?.(world, commitOf(version), dir));
  }
}

/** @param dir - The folder with the version's program. */
async function keepState(
  world: World,
  version: Version,
  dir: string,
  name: string,
  cluster: Cluster,
): Promise<void> {
  await cluster(world, async ({ configs, env }) => {
    for (const config of configs) await world.upgrade(programFor(config, dir), config, { env });
    assert.ok(world.driver instanceof CliDriver);
    const kept = { config: world.config(configs.at(-1)), state: await world.driver.exportState() };
    const file = path.join(KEPT_STATES, `${commitOf(version)}-${name.replaceAll(/\W+/g, "-")}.json.gz`);
    await writeFile(file, toKeep(kept));
    say(`The state is kept in ${path.relative(process.cwd(), file)}`);
    await world.destroy();
  });
}

main().catch((error: unknown) => {
  if (error instanceof RunFailed) say(error.log);
  say(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
