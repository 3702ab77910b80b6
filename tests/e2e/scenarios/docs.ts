import * as assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { forThisKernel } from "../../../lab/engine/mesh";
import { fencesOf } from "../../../tools/markdown";
import { whilePacking } from "../../package/consumer";
import { limitDroplets } from "../account-api";
import { containersOf } from "../data";
import { onEachDroplet, provideBusybox } from "../images/images";
import { blockOf, Reader } from "../reader";
import type { Scenario } from "../scenario";
import { pageAt } from "../traffic";
import type { World } from "../world";
import { EXISTING_SWARM } from "./existing-swarm";

/** The documentation's own commands, as they are written. */
export const DOCS: readonly Scenario[] = [
  {
    name: "docs: the commands for a clone work, and then those of all other pages",
    run: world =>
      Reader.begin(world, async reader => {
        await limitDroplets(world, 3);
        await beginInClone(world, reader);
        await reader.paste("digitalocean-swarm replace worker");
        await growToThreeManagers(world, reader);
        onEachDroplet(world, hostname => makeWebServer(world, hostname));
        const [first] = fencesOf(await readFile(path.join(__dirname, "../../../docs/services.md"), "utf8"));
        await reader.save("compose.yaml", await forThisKernel(first?.text ?? ""));
        await reader.follow("docs/services.md");
        for (const page of ["configure", "networking", "operate", "security", "migrating", "recovery"])
          await reader.follow(`docs/${page}.md`);
        const nodes = await reader.run("docker --context swarm node ls --format '{{.Status}}'");
        assert.deepEqual(nodes.split("\n"), Array(6).fill("Ready"));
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
  await reader.follow("docs/projects.md");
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

/** Gives a droplet a stand-in for nginx, made from busybox, because droplets reach no registry. */
async function makeWebServer(world: World, hostname: string): Promise<void> {
  const change = `--change 'CMD ["sh", "-c", "echo Welcome >index.html && httpd -f -p 80"]' --change 'STOPSIGNAL SIGKILL'`;
  const command = `docker commit ${change} "$(docker create lab/workload:1)" nginx:alpine`;
  const { code, stderr } = await world.lab.exec(hostname, ["sh", "-c", command]);
  assert.equal(code, 0, stderr);
}
