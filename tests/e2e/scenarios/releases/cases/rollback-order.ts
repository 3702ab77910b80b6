/** A service that starts first in its update also starts first in its rollback. */
import * as assert from "node:assert/strict";

import { deployDirectly, type DirectStack } from "../../../clients/direct-stack";
import { uploadScriptsOf } from "../../../fixtures/released-scripts";
import { assertStatus, READY, routed, serving } from "../../../fixtures/small-apps";
import { shell } from "../../../fixtures/workloads";
import { needsRelease } from "../../../runner/scenario";

/** Version 0.9.0, whose specs have no rollback order if the compose file sets the update's order. */
const WITHOUT_ORDER = "0.9.0";

function fileOf(stack: DirectStack, status: number): object {
  const deploy = { update_config: { order: "start-first" } };
  return {
    services: {
      web: shell(serving(status), { ...routed(stack), volumes: ["uploads:/uploads"], deploy }),
      unchanged: shell(serving(200), { deploy }),
    },
    volumes: { uploads: null },
  };
}

export async function rollbackOrder(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf(stack, 200), READY);
  await assertRollbackStartsFirst(stack);
}

export async function rollbackOrderAfterUpgrade(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  needsRelease(WITHOUT_ORDER);
  const scripts = await uploadScriptsOf(world, WITHOUT_ORDER);
  const { code, stderr } = await deployDirectly(world, name, fileOf(stack, 200), READY, scripts);
  assert.equal(code, 0, stderr);

  await assertRollbackStartsFirst(stack);
}

async function assertRollbackStartsFirst(stack: DirectStack): Promise<void> {
  const unchanged = await stack.container("unchanged");
  assert.match(await stack.fails(fileOf(stack, 500), READY), /The stack was rolled back/);
  await assertStatus(stack, "web", 200);
  assert.deepEqual(await stack.container("unchanged"), unchanged);

  const times = await stack.onHost(`set -- $(docker ps --all --quiet --filter name=^${stack.name}_web)
    docker inspect --format '{{.State.StartedAt}}' $1 && docker inspect --format '{{.State.FinishedAt}}' $2`);
  const [restoredStart = "", failedEnd = ""] = times.split("\n");
  assert.ok(
    Date.parse(restoredStart) < Date.parse(failedEnd),
    `the failed task ended at ${failedEnd}, before the restored task started at ${restoredStart}`,
  );
}
