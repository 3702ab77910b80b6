/** What a user does and sees while DigitalOcean's API misbehaves. */
import * as assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";
import { parse, stringify } from "yaml";

import { CliDriver } from "../../../../../lab/drivers/cli";
import { command } from "../../../clients/commands";
import { say } from "../../../runner/make-world";
import type { World } from "../../../runner/world";
import { managers } from "../../cluster/configs";

export const ONE_NODE = { managers: managers(1), workers: {} };
export const HOUR = 3_600_000;

/** Prints what a behaviour has cost the user: the result of the first run, the steps to success, and what is left. */
export function row(behaviour: string, firstRun: string, steps: string, left: string): void {
  say(`     | ${behaviour} | ${firstRun} | ${steps} | ${left} |`);
}

/** Saves a configuration for the commands that run without the driver. */
export async function configure(world: World, changes: Readonly<Record<string, unknown>>): Promise<void> {
  // Any operation of the driver creates the Pulumi stack.
  if (!world.hasRun) await world.driver.cancel();
  world.hasRun = true;

  const file = path.join(world.dir, "Pulumi.lab.yaml");
  const settings = parse(await readFile(file, "utf8")) as object;
  await writeFile(file, stringify({ ...settings, config: world.config(changes) }));
}

/** Runs `deploy --yes`, which must fail with one error. Prints the error for a person to judge, and returns that error. */
export async function deployFails(world: World): Promise<string> {
  const screen = await command(world, "deploy --yes", 1, { env: await world.lab.visitorEnvironment() });
  const errors = screen.slice(screen.search(/^error: /m));
  say(errors.replaceAll(/^/gm, "       "));
  assert.equal(errors.match(/^error: /gm)?.length, 1, screen);
  return errors;
}

/** Runs a command line in the folder of the Pulumi project. @throws With the command's output if it fails. */
export async function shell(world: World, line: string, env: NodeJS.ProcessEnv = {}): Promise<void> {
  assert.ok(world.driver instanceof CliDriver);
  const { cwd, env: stackEnv } = world.driver.place;
  const options = {
    cwd,
    env: { ...stackEnv, ...env },
    all: true,
    killDescendants: true,
    timeout: 900_000 * world.patience,
  };
  world.report((await execa("bash", ["-c", line], options)).all ?? "");
}

/** Runs the last `pulumi` command that an error advises, as it is printed, and confirms it. */
export async function follow(world: World, error: string): Promise<void> {
  const line = error.match(/(?<=^ {4})pulumi .*/gm)?.at(-1);
  assert.ok(line, `no command is advised:\n${error}`);
  await shell(world, `${line} --yes`, await world.lab.visitorEnvironment());
}

/** Returns the account's resources of one kind, such as `reserved IP`. */
export async function inAccount(world: World, kind: string): Promise<string[]> {
  const lines = (await world.lab.leftovers()).filter(line => line.startsWith(`${kind} `));
  return lines.map(line => line.slice(kind.length + 1));
}

/** Returns how many recent requests match, such as `422 POST /v2/reserved_ips`. */
export async function countRequests(world: World, pattern: RegExp): Promise<number> {
  return (await world.lab.requests(1000)).filter(line => pattern.test(line)).length;
}

export async function assertNothingLeft(world: World): Promise<void> {
  assert.deepEqual(await world.lab.leftovers(), []);
}
