import * as assert from "node:assert/strict";

import { withWorkingTreeCopy } from "../../../package/working-tree";
import { blockOf, Reader } from "../../clients/reader";
import { pageAt } from "../../clients/traffic";
import { containersOf } from "../../fixtures/data";
import { provideBusybox } from "../../fixtures/public-images/images";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { beginInClone, PLAIN_SWARM } from "./plain-swarm";

/** The documentation's own commands, as they are written. */
export const DOCS: readonly Scenario[] = [
  PLAIN_SWARM,
  {
    name: "docs: a stack moves out of a clone without a change, and gets a release",
    run: world => Reader.begin(world, reader => moveOutOfClone(world, reader)),
  },
];

async function deployInClone(world: World, reader: Reader): Promise<void> {
  provideBusybox(world);
  await reader.configure({ "stacks.hello.compose": "examples/hello/compose.yaml" });
  await beginInClone(reader);
  const address = await reader.run("pulumi stack output controlEndpoint");
  assert.equal(await pageAt(`http://${address}/`), "Hello from your swarm");
}

async function moveOutOfClone(world: World, reader: Reader): Promise<void> {
  await deployInClone(world, reader);
  const [droplets, containers] = [await world.lab.droplets(), await containersOf(world, "hello_web")];
  await reader.enter("../hello");
  await reader.run("cp ../clone/examples/hello/compose.yaml .");
  // The reader's clone consists of links, which npm does not pack.
  const commands = blockOf("docs/projects.md", "pulumi new").replace("cp CLONE", `cp ${reader.clone}`);
  await withWorkingTreeCopy(copy => reader.paste(commands.replaceAll("CLONE", copy)));
  reader.workIn("deploy");
  await reader.run("pulumi up --yes --skip-preview --expect-no-changes");
  assert.deepEqual(await containersOf(world, "hello_web"), containers);
  await reader.run("echo GREETING=Moved >../.env && pulumi up --yes --skip-preview");
  const [url = ""] = JSON.parse(await reader.run("pulumi stack output --json urls")) as string[];
  assert.deepEqual([await pageAt(url), await world.lab.droplets()], ["Moved", droplets]);
}
