/** A node needs a repair while one of its containers has a database outside its volumes. */
import * as assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

import type { Case, Cases } from "../../../fixtures/status-cases";
import { onNode, repair, SWARM_FOLDER } from "./cluster";
import { outputOf } from "./follow";
import { statusSays } from "./user";

const ARCHIVES = "/var/backups/digitalocean-swarm";
const DATABASE = "/rows/app.db";

/** Returns a case in which the database must be saved or kept. `breakNode` must leave the container on the node. */
const keepsDatabase =
  (node: string, breakNode: Case): Case =>
  async cluster => {
    const { world } = cluster;
    const id = await onNode(cluster, node, "docker ps --quiet --filter name=app_agent");
    const row = randomUUID();
    const write = `mkdir /rows && printf "SQLite format 3\\0%4096s" ${row} >${DATABASE} && sync`;
    await onNode(cluster, node, `docker exec ${id} sh -c '${write}'`);

    await breakNode(cluster);
    await statusSays(cluster, ({ succeeded }) => assert.ok(!succeeded));
    const output = outputOf(await repair(cluster));

    const printsRow = async (script: string) =>
      (await world.inside(world.node(node), `${script} | grep --text --count ${row}`)).code === 0;
    if (await printsRow(`find ${ARCHIVES} -type f -exec tar -xOf {} ';'`)) {
      assert.ok(output.includes(ARCHIVES), "no message says where the database was saved");
      return;
    }

    assert.ok(await printsRow(`docker cp ${id}:${DATABASE} -`), "the database was neither saved nor kept");
    assert.match(output, new RegExp(`${node}.*(containers.*\\bke(pt|eps)|\\bke(pt|eps).*containers)`));
    await onNode(cluster, node, `docker rm --force ${id}`);
  };

export const FILES_OUTSIDE_VOLUMES: Cases = {
  "files-with-engine": keepsDatabase("manager-0", async cluster => {
    await onNode(cluster, "manager-1", `docker node demote ${cluster.world.node("manager-0").nodeId}`);
  }),

  // A regular stop of Docker would delete the containers.
  "files-without-engine": keepsDatabase("worker-0", async cluster => {
    const tasks = `${SWARM_FOLDER}/worker/tasks.db`;
    await onNode(
      cluster,
      "worker-0",
      `systemctl kill --kill-whom=main --signal=STOP docker &&
       dd if=/dev/zero of=${tasks} bs=4096 seek=2 count=$(($(stat -c %s ${tasks}) / 4096 - 2)) conv=notrunc &&
       systemctl kill --kill-whom=main --signal=KILL docker`,
    );
    await cluster.world.eventually(60, "the engine to fail", () =>
      onNode(cluster, "worker-0", "systemctl is-failed docker"),
    );
  }),
};
