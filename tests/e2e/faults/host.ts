import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import type { OutputNode, World } from "../runner/world";
import { type Heal, must } from "./fault";

const program = (name: string) => readFileSync(path.join(__dirname, name), "utf8");
const SHIFT_CLOCK = program("shift-clock.py");
const [FULL_DISK, EMPTY_DISK] = [program("full-disk.sh"), program("empty-disk.sh")];

/** Sends a signal to a node's engine, but not to the processes that it started. */
export async function signal(world: World, node: OutputNode, name: "KILL" | "STOP" | "CONT"): Promise<void> {
  await must(world, node, `systemctl kill --kill-whom=main --signal=${name} docker`);
}

/** Halts the engine, so that it neither answers nor ends. */
export async function freeze(world: World, node: OutputNode): Promise<Heal> {
  await signal(world, node, "STOP");
  return () => signal(world, node, "CONT");
}

/** Cuts a node's power, and waits until it is off. */
export async function powerOff(world: World, { hostname }: OutputNode): Promise<Heal> {
  const becomes = (status: string) =>
    world.eventually(60, `${hostname} to be ${status}`, async () => {
      const droplet = (await world.lab.droplets()).find(one => one.hostname === hostname);
      assert.equal(droplet?.status, status);
    });
  await world.lab.act(hostname, "power_off");
  await becomes("off");
  return async () => {
    await world.lab.act(hostname, "power_on");
    await becomes("active");
  };
}

/** Sets the engine's clock ahead by `hours`, or back if that is negative. */
export async function shiftClock(world: World, node: OutputNode, hours: number): Promise<Heal> {
  const shift = async (seconds: number) => {
    const run = `python3 - $(systemctl show --property MainPID --value docker) ${seconds}`;
    await must(world, node, `${run} <<'END'\n${SHIFT_CLOCK}\nEND`);
    const now = Date.parse(await must(world, node, "docker info --format '{{.SystemTime}}'"));
    assert.ok(Math.abs(now - Date.now() - seconds * 1000) < 60_000, `the engine's clock says ${now}`);
  };
  await shift(hours * 3600);
  return () => shift(0);
}

/** Restarts a manager's engine on a full disk. */
export async function fillDisk(world: World, node: OutputNode): Promise<Heal> {
  await must(world, node, FULL_DISK);
  await manages(world, node, "error false");
  return async () => {
    await must(world, node, EMPTY_DISK);
    await manages(world, node, "active true");
  };
}

/** Waits until a node's engine reports this swarm state, followed by whether it is a manager: `active true`. */
async function manages(world: World, node: OutputNode, state: string): Promise<void> {
  await world.eventually(120, `${node.name} to be ${state}`, async () => {
    const format = "{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}";
    assert.equal(await must(world, node, `docker info --format '${format}'`), state);
  });
}

/** Waits for a command that `up` runs on a node, and makes its connection hang. */
export async function freezeSsh(world: World, node: OutputNode, command: string): Promise<Heal> {
  const server = await must(
    world,
    node,
    // One script both waits and stops the connection, because the command may last only a moment.
    `until command=$(pgrep --oldest --full '^timeout .* ${command}') || ((SECONDS > 50)); do sleep 0.02; done
    server=$(ps -o ppid= "$command" | xargs) && kill -STOP "$server" && echo "$server"`,
  );
  return () => must(world, node, `kill -CONT ${server}`);
}
