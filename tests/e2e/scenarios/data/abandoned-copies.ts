/** A stack that is removed and deployed again, while a node has an abandoned copy of its volume. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";

import type { DataList } from "../../../../commands/verbs/volumes/list";
import { CliDriver } from "../../../../lab/drivers/cli";
import { cli, command, swarm } from "../../clients/commands";
import { advised, DirectStack } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { exported } from "../../fixtures/data";
import { stacks } from "../../fixtures/with-stacks";
import { keeper, onNode } from "../../fixtures/workloads";
import type { World } from "../../runner/world";

const file = (more: object = {}) => ({ services: { db: keeper("rows", more) }, volumes: { rows: null } });
const REFUSAL = /worker-0 \S+ has an abandoned copy of again_rows/;

/** Follows each piece of advice of the refusal. @param cluster - The configuration of a cluster with two workers. */
export async function startsOnNoAbandonedCopy(world: World, cluster: object): Promise<void> {
  const stack = new DirectStack(world, "again");
  const giveUp = (...names: string[]) => world.up({ ...cluster, deleteData: names });
  const read = () => stack.exec("db", "cat /data/file 2>/dev/null || echo nothing");
  const removeStack = async () => {
    await world.onControl("docker service rm again_db");
    for (const node of world.nodes)
      await world.eventually(60, "the task to stop", async () =>
        assert.equal(await must(world, node, "docker ps --quiet --filter name=again_db"), ""),
      );
  };
  /** Removes the stack and its current copy, and returns the refusal of the next deployment. */
  const loseCurrentCopy = async () => {
    const { hostname } = await stack.container("db");
    await removeStack();
    await command(world, `volumes remove again_rows --from ${hostname} --yes`);
    return stack.refuses(file(), REFUSAL);
  };

  await stack.deploy(file(onNode("worker-0")));
  await stack.exec("db", "echo outdated >/data/file");
  await giveUp("again_rows");
  await stack.deploy(file(onNode("worker-1")));
  await stack.exec("db", "echo current >/data/file");
  await giveUp();
  const archive = await exported(world, "volumes export again_rows");

  assert.match(await command(world, "volumes"), /again_rows +worker-0 .* abandoned copy/);
  const { copies } = JSON.parse((await swarm(world, ["volumes", "--json"])).stdout) as DataList;
  assert.deepEqual(
    copies.filter(({ name }) => name === "again_rows").map(({ state }) => state),
    ["old", "current"],
  );

  // With `deleteData`, a running service returns to the abandoned copy. The copy that it leaves keeps its files.
  // A copy that is in use again needs a new entry.
  for (const [node, content] of Object.entries({ "worker-0": "outdated", "worker-1": "current" })) {
    await giveUp("again_rows");
    assert.match(await stack.deploy(file(onNode(node))), /starts on an abandoned copy of again_rows/);
    assert.equal(await read(), content);
    await giveUp();
  }

  // While the current copy exists, the stack returns to it, and a constraint to the other node gets a warning.
  await removeStack();
  const selecting = stacks({ again: { compose: file(onNode("worker-0")) } });
  const { log: preview } = await world.driver.preview(world.config({ ...cluster, ...selecting }));
  assert.match(preview, /again_db starts on an abandoned copy of again_rows on worker-0/);
  assert.match(preview, /The current copy is on worker-1/);
  assert.doesNotMatch(await stack.deploy(file()), /abandoned/);
  assert.equal(await read(), "current");

  await refusedMoveStartsNothing(stack);

  let refusal = await loseCurrentCopy();
  await command(world, advised(refusal, /(volumes import \S+ \S+) </), 0, { input: archive });
  await stack.deploy(file());
  assert.equal(await read(), "current");

  refusal = await loseCurrentCopy();
  await giveUp(advised(refusal, /add (\S+) to the cluster's deleteData/));
  await stack.deploy(file());
  assert.equal(await read(), "nothing");
  await giveUp();
  await keepsEarlierArchive(world, advised(refusal, /To save that copy: digitalocean-swarm (.*)/));

  refusal = await loseCurrentCopy();
  await command(world, advised(refusal, /(volumes move \S+ \S+)/));
  assert.doesNotMatch(await stack.deploy(file()), /abandoned/);
  assert.equal(await read(), "outdated");

  await removeStack();
  await command(world, `${advised(refusal, /(volumes remove \S+ --from \S+)/)} --yes`);
}

/** Lets the database wait for its current copy, and moves the abandoned copy to a node that lacks space. */
async function refusedMoveStartsNothing(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const label = "digitalocean-swarm.data.volume.again_rows";
  const { nodeId } = world.node("worker-1");
  const copyId = await world.onControl(
    `docker node inspect --format '{{index .Spec.Labels "${label}"}}' ${nodeId}`,
  );
  const folder = "/var/lib/docker/volumes/again_rows/_data";

  // Without this label, the service waits as it does after the loss of its node.
  await world.onControl(`docker node update --label-rm ${label} ${nodeId}`);
  await world.eventually(60, "the database to wait for a node", async () => {
    assert.deepEqual(await stack.containers("db"), []);
    // After the restart delay, the task's desired state changes from Ready to Running.
    assert.match(await world.onControl("docker service ps again_db"), /Running +Pending/);
  });
  await world.onControl(`docker volume create again_rows && mount -t tmpfs -o size=1m small ${folder}`);

  await changesNothing(world, async () =>
    assert.match(
      await command(world, "volumes move again_rows manager-0 --from worker-0", 2),
      /nothing was stopped or copied[^]*has 1 MiB free/,
    ),
  );
  assert.deepEqual(await stack.containers("db"), []);

  await world.onControl(`umount ${folder} && docker volume rm again_rows`);
  await world.onControl(`docker node update --label-add ${label}=${copyId} ${nodeId}`);
  assert.equal(await stack.exec("db", "cat /data/file"), "current");
}

/** Asserts that `refused` leaves the nodes' labels, and the database's spec and tasks, as they are. */
async function changesNothing(world: World, refused: () => Promise<void>): Promise<void> {
  const state = () =>
    world.onControl(
      [
        "docker node inspect --format '{{json .Spec}}' $(docker node ls --quiet)",
        "docker service inspect --format '{{json .Spec}}' again_db",
        "docker service ps --format '{{.ID}} {{.Node}} {{.DesiredState}}' again_db",
      ].join(" && "),
    );
  const before = await state();
  await refused();
  assert.equal(await state(), before);
}

/** Saves the abandoned copy as advised, and then exports the empty current copy to the same file. */
async function keepsEarlierArchive(world: World, saving: string): Promise<void> {
  assert.ok(world.driver instanceof CliDriver);
  const { place } = world.driver;
  const inShell = (line: string) =>
    execa("bash", ["-c", `"$@" --stack lab ${line}`, "bash", process.execPath, ...cli()], {
      ...place,
      reject: false,
    });

  const saved = await inShell(saving);
  assert.equal(saved.exitCode, 0, saved.stderr);
  const repeated = await inShell(saving.replace(/ --from \S+/, ""));
  assert.match(repeated.stderr, /again_rows on \S+ has no files, and its export would replace/);
  await changesNothing(world, async () => {
    const stopping = await inShell(saving.replace(/ --from \S+/, " --stop"));
    assert.match(stopping.stderr, /has no files, and its export would replace/);
  });
  assert.ok(readFileSync(path.join(place.cwd, advised(saving, /(\S+)$/))).includes("outdated"));

  const cut = `head -c 2048 ${advised(saving, /(\S+)$/)} >cut.tar`;
  await execa("bash", ["-c", `${cut} && echo 'SELECT 1' >dump.sql`], place);
  for (const input of ["cut.tar", "dump.sql", "/dev/null"])
    await changesNothing(world, async () =>
      assert.match((await inShell(`volumes import again_new <${input}`)).stderr, /Nothing was imported/),
    );

  const first = await inShell("volumes export again_rows >empty.tar.part && mv empty.tar.part empty.tar");
  const second = await inShell("volumes export again_rows >empty.tar.part && mv empty.tar.part empty.tar");
  assert.deepEqual([first.exitCode, second.exitCode], [0, 0], second.stderr);
}

/**
 * Abandons a copy on the manager, loses the current copy, and restores its backup as the refusal advises.
 * @param giveUp - Sets the cluster's `deleteData`.
 */
export async function restoresBesideAbandonedCopy(
  stack: DirectStack,
  giveUp: (...names: string[]) => Promise<unknown>,
): Promise<void> {
  const { world } = stack;
  const name = `${stack.name}_rows`;
  const worker = world.node("worker-0");
  await stack.deploy(file(onNode("manager-0")));
  await stack.exec("db", "echo outdated >/data/file");
  await giveUp(name);
  await stack.deploy(file(onNode("worker-0")));
  await stack.exec("db", "echo current >/data/file");
  await giveUp();
  await command(world, "volumes backup");

  await world.onControl(`docker service rm ${stack.name}_db`);
  await world.eventually(60, "the volume to be unused", () =>
    must(world, worker, `docker volume rm ${name}`),
  );
  await world.onControl(
    `docker node update --label-rm digitalocean-swarm.data.volume.${name} ${worker.nodeId}`,
  );

  const restore = advised(await stack.refuses(file(), /abandoned copy/), /(volumes restore .*)/);
  assert.match(await command(world, restore, 2), /choose the node with --from/);
  await command(world, `${restore} --from worker-0`);
  await stack.deploy(file());
  assert.equal(await stack.exec("db", "cat /data/file"), "current");

  // A restore replaces the abandoned copy only if its node is named.
  await world.onControl(`docker service rm ${stack.name}_db`);
  await command(world, `volumes restore ${name} manager-0 --from worker-0 --yes`);
  assert.doesNotMatch(await stack.deploy(file(onNode("manager-0"))), /abandoned/);
  assert.equal(await stack.exec("db", "cat /data/file"), "current");
}
