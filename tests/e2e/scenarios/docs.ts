import * as assert from "node:assert/strict";
import * as path from "node:path";

import { whilePacking } from "../../package/consumer";
import { limitDroplets } from "../account-api";
import { containersOf } from "../data";
import { provideBusybox } from "../images/images";
import { blockOf, Reader } from "../reader";
import type { Scenario } from "../scenario";
import { pageAt } from "../traffic";
import type { World } from "../world";
import { EXISTING_SWARM } from "./existing-swarm";

/** The documentation's own commands, as they are written. */
export const DOCS: readonly Scenario[] = [
  {
    name: "docs: the commands for a clone work, within an account's limit of 3 droplets",
    run: world =>
      Reader.begin(world, async reader => {
        await limitDroplets(world, 3);
        await beginInClone(world, reader);
        await reader.paste("digitalocean-swarm replace worker");
        await growToThreeManagers(world, reader);
      }),
  },
  {
    name: "docs: a stack moves out of a clone without a change, and gets a release",
    run: world => Reader.begin(world, reader => moveOutOfClone(world, reader)),
  },
  EXISTING_SWARM,
];

async function beginInClone(world: World, reader: Reader): Promise<void> {
  provideBusybox(world);
  await reader.follow("CONTRIBUTING.md");
  const address = await reader.run("pulumi stack output controlEndpoint");
  assert.equal(await pageAt(`http://${address}/`), "Hello from your swarm");
}

async function growToThreeManagers(world: World, reader: Reader): Promise<void> {
  const grow = () => reader.paste("pulumi config set --path managers.count 3 && pulumi up");
  await assert.rejects(grow(), /droplets are in use, and the cluster needs 2 more\. Ask for a higher limit/);
  await world.lab.behaveAsUsual();
  await grow();
  const managers = await reader.run(
    "docker --context swarm node ls --filter role=manager --format '{{.Status}}'",
  );
  assert.deepEqual(managers.split("\n"), Array(3).fill("Ready"));
}

async function moveOutOfClone(world: World, reader: Reader): Promise<void> {
  await beginInClone(world, reader);
  const [droplets, containers] = [await world.lab.droplets(), await containersOf(world, "hello_web")];
  await reader.enter("../hello");
  await reader.run("cp ../clone/examples/hello/compose.yaml .");
  // The reader's clone consists of links, which npm does not pack.
  const commands = blockOf("docs/projects.md", "pulumi new").replace("cp CLONE", `cp ${reader.clone}`);
  await whilePacking(() => reader.paste(commands.replaceAll("CLONE", path.resolve(__dirname, "../../.."))));
  reader.workIn("deploy");
  await reader.run("pulumi up --yes --skip-preview --expect-no-changes");
  assert.deepEqual(await containersOf(world, "hello_web"), containers);
  await reader.run("echo GREETING=Moved >../.env && pulumi up --yes --skip-preview");
  const [url = ""] = JSON.parse(await reader.run("pulumi stack output --json urls")) as string[];
  assert.deepEqual([await pageAt(url), await world.lab.droplets()], ["Moved", droplets]);
}
