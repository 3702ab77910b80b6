/**
 * `npm run keep-state -- COMMIT` makes clusters on a lab of its own with the program of a released commit and the Pulumi CLI, and
 * writes the states that it leaves behind, without their secrets, for the tests of upgrades.
 */
import "../../lab/broken-pipe";

import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { Command } from "commander";

import { labConfig, RunFailed } from "../../lab/drivers";
import { CliDriver, CLUSTER } from "../../lab/drivers/cli";
import type { Lab } from "../../lab/lab";
import { withCleanup, withLab } from "../../lab/with-lab";
import { inProject } from "../e2e/with-stacks";
import { KEPT_STACK, KEPT_STATES, toKeep } from "./kept-state";
import { clustersOf, programFor, releasedProgram } from "./released-program";

const say = (line: string) => void process.stderr.write(`${line}\n`);
const OPERATOR = "198.18.0.0/15";

async function main(): Promise<void> {
  const command = new Command("keep-state")
    .argument("<commit>")
    .option("--lab <name>", "the lab to make the clusters on, which is removed", "keep-state")
    .parse();
  const [commit = ""] = command.args;
  // The state must be readable without this user's passphrase.
  delete process.env.PULUMI_CONFIG_PASSPHRASE;
  const dir = await mkdtemp(path.join(tmpdir(), "keep-state-"));
  const keep = async (lab: Lab) => {
    // A region's first VPC becomes its default one, which is never deleted.
    await lab.seed();
    releasedProgram(commit, path.join(dir, "program"));
    const base = await labConfig(lab.endpoint);
    await mkdir(KEPT_STATES, { recursive: true });
    for (const [name, edits] of Object.entries(clustersOf(commit, OPERATOR))) {
      const main = programFor(edits[0], path.join(dir, "program"));
      const driver = new CliDriver(path.join(dir, name), KEPT_STACK, { ...CLUSTER, main });
      let config = base;
      for (const edit of edits) {
        config = { ...base, ...inProject(edit) };
        await driver.up(config, { onOutput: text => void process.stderr.write(text) });
      }
      const file = path.join(KEPT_STATES, `${commit}-${name.replaceAll(/\W+/g, "-")}.json.gz`);
      await writeFile(file, toKeep({ config, state: await driver.exportState() }));
      say(`The state is kept in ${path.relative(process.cwd(), file)}`);
      await driver.destroy();
    }
  };
  await withCleanup(
    () => withLab(command.opts<{ lab: string }>().lab, say, keep),
    () => rm(dir, { recursive: true, force: true }),
    say,
  );
}

main().catch((error: unknown) => {
  if (error instanceof RunFailed) say(error.log);
  say(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
