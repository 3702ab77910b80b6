/** Upgrades of stacks whose last release did not go well. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { isBefore, RELEASED, releasedProgram, type Version } from "../../../upgrade/released-program";
import { run, swarm } from "../../clients/commands";
import { inContainer } from "../../fixtures/data";
import { sleeper } from "../../fixtures/workloads";
import { needsRelease, ofItsOwnCluster } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { managers } from "../cluster/configs";
import { keepFilesAfterUpgrade, shopWithFiles, writeBeforeUpgrade } from "./written-files";

/** Earlier versions have no `rollback`. */
const VERSIONS = RELEASED.filter(version => !isBefore(version, "0.8.0"));

function stackOf(VERSION: number, more: object = {}): { compose: string } {
  const web = sleeper({
    environment: { VERSION },
    restart: "always",
    depends_on: { migrate: { condition: "service_completed_successfully" } },
    ...more,
  });
  const migrate = { image: "lab/workload:1", command: `echo ${VERSION}` };
  return { compose: JSON.stringify({ services: { web, migrate } }) };
}

export const UPGRADE_RELEASES = VERSIONS.map(version => ({
  release: version,
  ...ofItsOwnCluster(
    `upgrade: stacks of ${version} keep their history and their tasks, with a rollback that holds and after a failed release`,
    world => upgradeStacks(world, version),
  ),
}));

async function upgradeStacks(world: World, version: Version): Promise<void> {
  needsRelease(version);
  const dir = path.join(world.dir, "released");
  const program = releasedProgram(version, dir);
  const tasks = () =>
    world.onControl("docker service ps --format '{{.Name}} {{.ID}}' $(docker service ls --quiet) | sort");
  // This is the last version that lets a release drop a file of unknown format.
  const hasShop = version === "0.13.0";
  const configOf = (held: object, failed: object) => ({
    managers: managers(1),
    workers: {},
    stacks: { held, failed, ...(hasShop ? { shop: shopWithFiles() } : {}) },
  });
  const versionOf = (stack: string) => inContainer(world, `${stack}_web`, "echo $VERSION");

  for (const version of [1, 2]) await world.upgrade(program, configOf(stackOf(version), stackOf(version)));
  const rolledBack = await swarm(world, ["rollback", "held", "--yes"], {
    entry: path.join(dir, "commands/cli.ts"),
  });
  assert.equal(rolledBack.exitCode, 0, rolledBack.stderr);
  const broken = configOf(stackOf(2), stackOf(2, { command: "false" }));
  assert.match(await failing("up", world.upgrade(program, broken)), /The stack was rolled back/);
  if (hasShop) await writeBeforeUpgrade(world);
  const before = await tasks();

  await world.up(configOf(stackOf(2), stackOf(2)));
  assert.equal(await tasks(), before);
  assert.deepEqual([await versionOf("held"), await versionOf("failed")], ["1", "2"]);
  const history = await run(world, "releases");
  assert.deepEqual(
    history
      .match(/^(failed|held) +\d/gm)
      ?.join()
      .replaceAll(/ +/g, " "),
    "failed 3,failed 2,failed 1,held 3,held 2,held 1",
  );
  assert.match(history, /held is rolled back to release 1/);

  const { log } = await world.up(configOf({ ...stackOf(2), timeoutSeconds: 700 }, stackOf(2)));
  assert.match(log, /keeps the rollback of held to release 1/);
  assert.match(await run(world, "run held_migrate", 2), /was rolled back/);
  assert.equal(await tasks(), before);

  await run(world, "rollback held --to 2 --yes");
  await run(world, "rollback failed --to 1 --yes");
  assert.deepEqual([await versionOf("held"), await versionOf("failed")], ["2", "1"]);

  if (hasShop)
    await keepFilesAfterUpgrade(world, configOf({ ...stackOf(2), timeoutSeconds: 700 }, stackOf(2)));
}
