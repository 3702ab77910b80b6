import * as assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { generatePrivateKey } from "sshpk";

import { ssh } from "../../../../lab/ssh";
import { fencesOf } from "../../../../tools/markdown";
import { ask } from "../../clients/account-api";
import { gone } from "../../clients/swarm";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

const PAGE = path.resolve(__dirname, "../../../../docs/migrating.md");
const ROLES = { node1: "manager", node2: "worker", node3: "worker" } as const;

/** A swarm that somebody made with the commands of the tutorials. */
interface Existing {
  readonly hosts: readonly { name: string; role: string; publicAddress: string; privateAddress: string }[];
  /** Runs a command on the first host. */
  readonly run: (command: string) => Promise<string>;
  /** Runs a command on every host. */
  readonly runOnAll: (command: string) => Promise<void>;
  readonly privateKey: string;
  readonly remove: () => Promise<void>;
}

/** Runs the program of "Keep the swarm that you have" in docs/migrating.md. */
export const EXISTING_SWARM: Scenario = {
  name: "docs: a swarm that was made by hand is taken over by the page's program, and nothing in it restarts",
  async run(world) {
    await world.destroy();
    const existing = await makeByHand(world);
    const { hosts, privateKey, run } = existing;
    await run(
      "docker service create --quiet --detach --no-resolve-image --name web --replicas 3 lab/workload:1 sleep 1d",
    );
    const tasks =
      "docker service ps web --filter desired-state=running --format '{{.ID}} {{.Node}} {{.CurrentState}}'";
    await world.eventually(60, "the service to run", async () =>
      assert.equal((await run(tasks)).match(/Running/g)?.length, 3),
    );
    const look = async () => ({
      cluster: await run("docker info --format '{{.Swarm.Cluster.ID}}'"),
      nodes: (await run("docker node ls --format '{{.ID}} {{.Hostname}} {{.Status}}'")).split("\n").sort(),
      tasks: (await run(tasks))
        .replaceAll(/ Running.*/g, "")
        .split("\n")
        .sort(),
    });
    const before = await look();

    const owner = await world.beside("existing", await programOf(world));
    const config = { hosts, privateKey, controlAddress: hosts[0]?.publicAddress };
    await owner.up(config);
    assert.deepEqual(await look(), before);
    assert.equal(owner.output("clusterId"), before.cluster);
    await owner.unchanged(config);
    // A host that is taken off the list leaves the swarm, like a node of a cluster that the program made.
    await owner.up({ ...config, hosts: hosts.slice(0, 2) });
    assert.deepEqual(
      (await look()).nodes,
      before.nodes.filter(node => !node.includes("node3")),
    );
    await owner.destroy();
    assert.equal((await look()).nodes.length, 2);

    // The hosts can form a second swarm, whatever they still have from the first one.
    await existing.runOnAll("docker swarm leave --force");
    await owner.up(config);
    assert.notEqual(owner.output("clusterId"), before.cluster);
    assert.equal((await run("docker node ls --format '{{.Status}}'")).match(/Ready/g)?.length, 3);
    await owner.destroy();
    await existing.remove();
    assert.deepEqual(await world.lab.leftovers(), []);
  },
};

/** Writes the page's program into a file that the driver can run, and returns its path. */
async function programOf(world: World): Promise<string> {
  const program = fencesOf(await readFile(PAGE, "utf8")).find(({ language }) => language === "ts");
  assert.ok(program, `${PAGE} has no program`);
  const file = path.join(world.dir, "existing-swarm.ts");
  await writeFile(file, program.text);
  return file;
}

/** Creates droplets, and runs `docker swarm init` on the first and `docker swarm join` on the others. */
async function makeByHand(world: World): Promise<Existing> {
  const pair = generatePrivateKey("ed25519");
  const privateKey = pair.toString("openssh");
  const { ssh_key: key } = await ask<{ ssh_key: { id: number } }>(world, "POST", "account/keys", {
    name: "by-hand",
    public_key: pair.toPublic().toString("ssh"),
  });
  const names = Object.keys(ROLES) as (keyof typeof ROLES)[];
  const image = { region: "fra1", size: "s-1vcpu-2gb", image: "ubuntu-24-04-x64" };
  await ask(world, "POST", "droplets", { names, ssh_keys: [key.id], ...image });
  const on = async (host: string, command: string) => {
    const { code, stdout, stderr } = await ssh({ host, user: "root", privateKey }, command);
    assert.equal(code, 0, `"${command}" on ${host}: ${stderr}`);
    return stdout.trim();
  };
  const hosts = await Promise.all(
    names.map(async name => {
      let found = { publicAddress: "", privateAddress: "" };
      await world.eventually(180, `${name} to have its Docker engine`, async () => {
        const { publicAddress, privateAddress } =
          (await world.lab.droplets()).find(({ hostname }) => hostname === name) ?? found;
        found = { publicAddress, privateAddress };
        await on(publicAddress, "docker info");
      });
      return { name, role: ROLES[name], ...found };
    }),
  );
  const [first, ...others] = hosts;
  assert.ok(first);
  const run = (command: string) => on(first.publicAddress, command);
  await run(`docker swarm init --advertise-addr ${first.privateAddress}`);
  const token = await run("docker swarm join-token --quiet worker");
  for (const { publicAddress, privateAddress } of others)
    await on(
      publicAddress,
      `docker swarm join --advertise-addr ${privateAddress} --token ${token} ${first.privateAddress}:2377`,
    );
  return {
    ...{ hosts, run, privateKey },
    async runOnAll(command) {
      await Promise.all(hosts.map(({ publicAddress }) => on(publicAddress, command)));
    },
    async remove() {
      for (const name of names) await world.lab.deleteDroplet(name);
      for (const name of names) await gone(world, name);
      await ask(world, "DELETE", `account/keys/${key.id}`);
    },
  };
}
