/** Helps scenarios with data: files in volumes, and the commands of a stack that has a state. */
import * as assert from "node:assert/strict";
import { once } from "node:events";

import execa from "execa";

import { CliDriver } from "../../lab/drivers/cli";
import { cli } from "./commands";
import { ofItsOwnCluster, type Scenario } from "./scenario";
import { WITH_STACKS } from "./with-stacks";
import type { World } from "./world";

/** Returns a scenario on a new cluster, with the program that has stacks. */
export function withStacks(name: string, run: (world: World) => Promise<void>): Scenario {
  return ofItsOwnCluster(name, async world => {
    await world.use(WITH_STACKS);
    await run(world);
  });
}

/** Returns a service that has a volume or a path at /data, and does nothing. */
export const keeper = (source: string, more: object = {}) => ({
  image: "lab/workload:1",
  init: true,
  command: "sleep 100000",
  volumes: [`${source}:/data`],
  ...more,
});

/** Returns the part of a service that has these constraints. */
export const on = (...constraints: string[]) => ({ deploy: { placement: { constraints } } });

/** Starts a command of `digitalocean-swarm` in the folder of the Pulumi project, as a user does. */
export function startCommand(
  world: World,
  args: readonly string[],
  options: execa.Options = {},
): execa.ExecaChildProcess {
  assert.ok(world.driver instanceof CliDriver);
  return execa(process.execPath, [...cli(), "--stack", "lab", ...args], {
    ...world.driver.place,
    all: true,
    reject: false,
    timeout: 900_000 * world.labs,
    ...options,
    env: { ...world.driver.place.env, ...options.env },
  });
}

/** Runs such a command, asserts its exit status, and returns all that it has printed. */
export async function command(
  world: World,
  line: string,
  status = 0,
  options: execa.Options = {},
): Promise<string> {
  const child = startCommand(world, line.split(" "), options);
  const exit = once(child, "exit");
  // A command that refuses its input ends this wait before it has exited.
  const [{ all = "" }] = await Promise.all([child, exit]);
  world.report(`$ ${line}\n${all}\n`);
  assert.equal(child.exitCode, status, `${line}:\n${all}`);
  return all;
}

/** Runs a command of the Pulumi CLI on the world's stack. It must succeed. Returns its output. */
export async function pulumi(
  world: World,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  assert.ok(world.driver instanceof CliDriver);
  const { all = "" } = await execa("pulumi", [...args, "--stack", "lab"], {
    ...world.driver.place,
    env: { ...world.driver.place.env, ...env },
    all: true,
  });
  world.report(all);
  return all;
}

/** Runs the `volumes move` that an error advises. `node` takes the place of NODE. */
export function moveAsAdvised(world: World, log: string, node = "NODE"): Promise<string> {
  const [, line] = /digitalocean-swarm (volumes move \S+ [\w-]+(?: --from \S+)?)/.exec(log) ?? [];
  assert.ok(line, `no move is advised:\n${log}`);
  return command(world, line.replace("NODE", node));
}

/** A container that runs. */
export interface Container {
  readonly hostname: string;
  readonly id: string;
}

/** Finds the containers of the services whose names have this text, on all droplets that are on. */
export async function containersOf(world: World, service: string): Promise<Container[]> {
  const droplets = (await world.lab.droplets()).filter(({ status }) => status === "active");
  const found = droplets.map(async ({ hostname }) => {
    // A droplet may go down at any moment.
    const { stdout } = await world.lab
      .exec(hostname, ["timeout", "10", "docker", "ps", "--quiet", "--filter", `name=${service}\\.`])
      .catch(() => ({ stdout: "" }));
    return (stdout.match(/^[\da-f]{12}$/gm) ?? []).map(id => ({ hostname, id }));
  });
  return (await Promise.all(found)).flat();
}

/** Waits for the one container of a service. */
export async function containerOf(world: World, service: string): Promise<Container> {
  let found: Container[] = [];
  await world.eventually(90, `${service} to have one container`, async () => {
    found = await containersOf(world, service);
    assert.equal(found.length, 1);
  });
  return found[0] ?? assert.fail();
}

/** Runs a script in the container of a service, and returns what it prints. */
export async function inContainer(world: World, service: string, script: string): Promise<string> {
  const { hostname, id } = await containerOf(world, service);
  const { code, stdout, stderr } = await world.lab.exec(hostname, ["docker", "exec", id, "sh", "-c", script]);
  assert.equal(code, 0, `${service} on ${hostname}: ${stderr}`);
  return stdout.trim();
}

/** Writes a file into the data of a service. */
export async function write(world: World, service: string): Promise<void> {
  await inContainer(world, service, "echo orders >/data/file; sync");
}

/** Asserts that a service has the file. */
export async function hasFile(world: World, service: string): Promise<void> {
  assert.equal(await inContainer(world, service, "cat /data/file"), "orders");
}

/** Runs a `volumes export` command line, and returns the archive. */
export async function exported(world: World, line: string): Promise<Buffer> {
  const { exitCode, stdout, stderr } = await startCommand(world, line.split(" "), {
    encoding: "latin1",
    stripFinalNewline: false,
  });
  assert.equal(exitCode, 0, stderr);
  return Buffer.from(stdout, "latin1");
}
