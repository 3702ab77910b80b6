import { rm } from "node:fs/promises";
import * as path from "node:path";

import { chooseDriver, type Driver, labConfig } from "../../lab/drivers";
import { type Lab, labDown, labUp } from "../../lab/lab";
import { withCleanup } from "../../lab/with-lab";
import { World } from "./world";

const ROOT = path.resolve(__dirname, "..", "..");

/** Prints a line to stderr. */
export const say = (line: string) => void process.stderr.write(`${line}\n`);

export interface WorldChoices {
  readonly driver?: Driver["kind"];
  /** Whether the account starts empty. Otherwise it has resources of other users. */
  readonly emptyAccount?: boolean;
  /** Whether to show the driver's output. */
  readonly verbose?: boolean;
}

/** Makes a world on a new lab, one of `labs` on this machine. Removes an existing lab of this name first. */
async function makeWorld(name: string, labs: number, choices: WorldChoices): Promise<World> {
  await removeWorld(name);
  return worldOn(await labUp({ name }, say), labs, choices);
}

/** Returns a world on the same lab that has nothing of the old one: no cluster, no state, and no default VPC. */
export async function renewWorld(old: World, labs: number, choices: WorldChoices): Promise<World> {
  try {
    await old.deleteResources();
    await old.lab.emptyAccount();
  } catch (error) {
    say(`the lab "${old.lab.name}" could not be emptied, and is replaced: ${String(error)}`);
    return makeWorld(old.lab.name, labs, choices);
  }
  await rm(old.dir, { recursive: true, force: true });
  return worldOn(old.lab, labs, choices);
}

async function worldOn(lab: Lab, labs: number, choices: WorldChoices): Promise<World> {
  if (!choices.emptyAccount) await lab.seed();
  const state = stateOf(lab.name);
  const driver = await chooseDriver(state, "lab", choices.driver);
  return new World(
    driver,
    lab,
    await labConfig(lab.endpoint),
    choices.verbose ? say : () => undefined,
    state,
    labs,
  );
}

/**
 * Makes worlds on labs of their own, calls `act` with them, and removes them.
 *
 * @param name - The name of the first lab. The others are numbered: `NAME-2`.
 * @param choices - With `keep` the labs are left for inspection.
 */
export async function withWorlds<Result>(
  name: string,
  count: number,
  choices: WorldChoices & { readonly keep?: boolean },
  act: (worlds: readonly World[]) => Promise<Result>,
): Promise<Result> {
  const names = Array.from({ length: count }, (_, i) => (i === 0 ? name : `${name}-${i + 1}`));
  const worlds: World[] = [];
  return withCleanup(
    async () => {
      // The labs start one after the other, because the first one builds what all of them need.
      for (const one of names) worlds.push(await makeWorld(one, count, choices));
      return act(worlds);
    },
    async () => {
      if (!choices.keep) for (const one of names) await removeWorld(one);
    },
    say,
  );
}

/** Removes a lab, and the driver's state for it. */
async function removeWorld(name: string): Promise<void> {
  await labDown({ name }, () => undefined);
  await rm(stateOf(name), { recursive: true, force: true });
}

function stateOf(name: string): string {
  return path.join(ROOT, ".e2e", name);
}

/** The CLI and the program take half of a long run's time. With GOGC, Go collects its garbage less often. */
export function speedUpPulumi(): void {
  Object.assign(process.env, { SWARM_QUICK_START: "1", GOGC: "400" });
}
