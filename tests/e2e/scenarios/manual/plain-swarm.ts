/** Follows docs/swarm.md from its first command to its last, and changes the clone's cluster on the way. */
import * as assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";

import { pack } from "../../../package/consumer";
import { ask, limitDroplets } from "../../clients/account-api";
import { blockOf, ownAddress, Reader, runnableIn } from "../../clients/reader";
import { gone } from "../../clients/swarm";
import { createDroplet } from "../../fixtures/plain-droplet";
import { needs, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { renames } from "./renames";

export const SWARM_PAGE = "docs/swarm.md";

type Step = (reader: Reader, world: World) => Promise<void>;

/** `--from` takes these names. */
const STEPS: Readonly<Record<string, Step>> = {
  clone: async (reader, world) => {
    await limitDroplets(world, 3);
    await beginInClone(reader);
  },
  replaceWorker,
  threeManagers,
  poolTags,
  wrongRoles,
  removeClone,
  ownProgram,
  connect,
  joinByHand,
  stackReference,
  unitTest,
  renames,
  destroy,
};

export const PLAIN_SWARM: Scenario = {
  name: "docs: the page on a plain swarm works in a clone and in an own program, within an account's limit of 3 droplets",
  run: async world => {
    needs("jq");
    const follow = async (reader: Reader) => {
      await world.selection.runSteps(STEPS, step => step(reader, world));
      const left = runnableIn(SWARM_PAGE).filter(({ line }) => !reader.followed.has(`${SWARM_PAGE}:${line}`));
      assert.deepEqual(left, []);
    };
    // The ingress looks up its domain in the lab. npm keeps this machine's certificate authorities.
    const { NODE_OPTIONS = "", SWARM_LAB_NAME_SERVER = "" } = await world.lab.visitorEnvironment();
    await Reader.begin(world, follow, { NODE_OPTIONS, SWARM_LAB_NAME_SERVER });
  },
};

/** Creates the cluster of the clone, and the Docker context `swarm`. */
export async function beginInClone(reader: Reader): Promise<void> {
  await reader.follow(SWARM_PAGE, "Prepare");
  await reader.follow(SWARM_PAGE, "From a clone");
}

async function replaceWorker(reader: Reader): Promise<void> {
  await reader.paste("digitalocean-swarm replace worker");
}

/** The workers' pool changes too, so that its script runs while the new managers are being promoted. */
async function threeManagers(reader: Reader, world: World): Promise<void> {
  await reader.configure({ "managers.count": 3, "workers.worker.labels.step": "growth" });
  await assert.rejects(
    reader.paste("pulumi up"),
    /droplets are in use, and the cluster needs 2 more\. Ask for a higher limit/,
  );
  await world.lab.behaveAsUsual();
  assert.doesNotMatch(await reader.paste("pulumi up"), /in the configuration/);
  assert.deepEqual(await rolesIn(reader), [
    "Ready manager",
    "Ready manager",
    "Ready manager",
    "Ready worker",
  ]);
}

/** Returns the state and the role of each node in the clone's swarm, in the order of the hostnames. */
async function rolesIn(reader: Reader): Promise<string[]> {
  const nodes = await reader.run("docker --context swarm node ls --format '{{.Status}} {{.ManagerStatus}}'");
  return nodes
    .split("\n")
    .map(node => node.replace(/ (Leader|Reachable)$/, " manager").replace(/ $/, " worker"));
}

async function poolTags(reader: Reader, world: World): Promise<void> {
  const poolsWith = async (tag: string) => {
    const { droplets } = await ask<{ droplets: { name: string }[] }>(
      world,
      "GET",
      `droplets?tag_name=${tag}`,
    );
    return droplets.map(({ name }) => name.split("-")[1]);
  };
  const changedTypes = async () => {
    const events = await reader.run("pulumi up --yes --skip-preview --json");
    const steps = [
      ...events.matchAll(/"resourcePreEvent":\{"metadata":\{"op":"([\w-]+)","urn":"[^"]+:(\w+)::/g),
    ];
    return steps.filter(([, op]) => op !== "same").map(([, op, type]) => `${op} ${type}`);
  };

  await reader.configure({ "managers.tags": ["control"], "workers.worker.tags": ["web", "front", "web"] });
  assert.match(await reader.run("pulumi preview"), /\+ 3 to create\n +~ 4 to update\n.*\d+ unchanged/);
  assert.deepEqual((await changedTypes()).sort(), [
    ...Array<string>(3).fill("create Tag"),
    ...Array<string>(4).fill("update Droplet"),
  ]);
  assert.deepEqual(await poolsWith("control"), ["manager", "manager", "manager"]);
  assert.deepEqual(await poolsWith("web"), ["worker"]);

  await reader.configure({ "workers.worker.tags": ["front"] });
  assert.deepEqual(await changedTypes(), ["update Droplet", "delete Tag"]);
  assert.deepEqual([await poolsWith("web"), await poolsWith("front")], [[], ["worker"]]);
  assert.match(await reader.paste("digitalocean-swarm orphans"), /The stack knows every droplet/);
  assert.match(await reader.paste("digitalocean-swarm status"), /Nothing is wrong/);
}

async function wrongRoles(reader: Reader, world: World): Promise<void> {
  const configured = await rolesIn(reader);
  const idOf = (node: string) => `"$(pulumi stack output --json | jq -r '.${node}.nodeId')"`;
  await reader.run(`docker --context swarm node promote ${idOf("workers[0]")}`);
  await world.eventually(120, "four managers", async () =>
    assert.deepEqual(await rolesIn(reader), Array(4).fill("Ready manager")),
  );
  await reader.run(`docker --context swarm node demote ${idOf("managers[2]")}`);
  const swapped = ["Ready manager", "Ready manager", "Ready worker", "Ready manager"];
  await world.eventually(120, "the demotion", async () => assert.deepEqual(await rolesIn(reader), swapped));

  for (const command of ["pulumi up", "digitalocean-swarm deploy"]) {
    await reader.configure({ "workers.worker.labels.step": command });
    const screen = stripVTControlCharacters(await reader.paste(command));
    // In a terminal, Pulumi erases the lines that come before its diagnostics.
    const lastPart = screen.split("Diagnostics:").at(-1) ?? "";
    // `deploy` wraps its warnings.
    const end = lastPart.replaceAll(/\r*\n {2}(?=\S)/g, " ");
    assert.equal(end.match(/warning: .*manager-2 is a worker in the swarm, but a manager/g)?.length, 1);
    assert.equal(end.match(/warning: .*worker-0\S* is a manager in the swarm, but a worker/g)?.length, 1);
  }
  assert.deepEqual(await rolesIn(reader), swapped);

  const advised = await reader.paste("pulumi config set --path swarm.reconcile monday && pulumi up");
  assert.doesNotMatch(advised, /in the configuration/);
  assert.deepEqual(await rolesIn(reader), configured);
}

async function removeClone(reader: Reader, world: World): Promise<void> {
  await reader.follow(SWARM_PAGE, "Remove the clone's swarm");
  // `destroy` leaves the tags that a user has named.
  for (const tag of ["control", "web", "front"]) await ask(world, "DELETE", `tags/${tag}`);
}

async function ownProgram(reader: Reader, world: World): Promise<void> {
  await limitDroplets(world, 3);
  reader.substitutes.set("SOURCE", (await pack(world.dir)).file);
  reader.substitutes.set("203.0.113.7", await ownAddress(world));
  await reader.follow(SWARM_PAGE, "In your own program");
  reader.workIn("../home/my-swarm");

  // The lab has Docker's repository at another address.
  const program = blockOf(SWARM_PAGE, "new SwarmCluster").replace(
    "region:",
    `dockerMirror: "${world.lab.dockerMirror}", region:`,
  );
  await reader.save("index.ts", reader.adapted(program));
  // DigitalOcean often refuses a droplet whose SSH key is seconds old.
  await world.lab.behave({ newKeyLagMs: 30_000 });
  await reader.follow(SWARM_PAGE, "Create the swarm");
  assert.match((await world.lab.requests(500)).join("\n"), /422 POST \/v2\/droplets/);
  await world.lab.behaveAsUsual();
}

async function connect(reader: Reader): Promise<void> {
  await reader.follow(SWARM_PAGE, "Read the outputs");
  for (const heading of ["Connect over SSH", "Connect over TLS"]) {
    await reader.follow(SWARM_PAGE, heading);
    assert.equal(reader.shown.match(/swarm-(manager|web)-\d\S* +Ready +Active/g)?.length, 3, heading);
  }
}

async function joinByHand(reader: Reader, world: World): Promise<void> {
  await reader.follow(SWARM_PAGE, "The join tokens");
  const [join] = /docker swarm join --token SWMTKN.*:2377/.exec(reader.shown) ?? [];
  assert.ok(join);
  const { tag, vpcId } = JSON.parse(await reader.run("pulumi stack output --json")) as Record<string, string>;
  await createDroplet(world, "by-hand", { tags: [tag], vpc_uuid: vpcId });
  await world.eventually(120, "the droplet to join", async () => {
    const { stdout, stderr } = await world.lab.exec("by-hand", join.split(" "));
    assert.match(stdout + stderr, /This node joined a swarm as a worker/);
  });
  await world.lab.deleteDroplet("by-hand");
  await gone(world, "by-hand");
}

async function stackReference(reader: Reader): Promise<void> {
  await reader.run("mkdir -p other");
  await reader.save("other/index.ts", blockOf(SWARM_PAGE, "clusterFromStack"));
  await reader.follow(SWARM_PAGE, "Use the swarm from another Pulumi stack");

  const { dockerHost, workers } = JSON.parse(await reader.run("pulumi stack output --json")) as {
    dockerHost: string;
    workers: { privateAddress: string }[];
  };
  assert.deepEqual(JSON.parse(await reader.run("pulumi --cwd other stack output --json")), {
    dockerHost,
    workerAddresses: workers.map(({ privateAddress }) => privateAddress),
    workerToken: "[secret]",
  });
}

async function unitTest(reader: Reader): Promise<void> {
  await reader.save("index.test.ts", blockOf(SWARM_PAGE, "swarmMocks"));
  await reader.follow(SWARM_PAGE, "Test your program");
  assert.match(reader.shown, /pass 1\b/);

  // docs/program.md advises this variable, and the page has just installed its own ts-node.
  await reader.run("PULUMI_NODEJS_TRANSPILE_ONLY=true pulumi preview --expect-no-changes");

  await reader.run("sed -i s,node:test,@jest/globals, index.test.ts");
  await reader.follow(SWARM_PAGE, "With Jest");
  assert.match(stripVTControlCharacters(reader.shown), /Tests: +1 passed, 1 total/);
}

async function destroy(reader: Reader, world: World): Promise<void> {
  await reader.follow(SWARM_PAGE, "Remove the swarm");
  await world.eventually(60, "nothing to be left in the account", async () =>
    assert.deepEqual(await world.lab.leftovers(), []),
  );
}
