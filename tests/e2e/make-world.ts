import { rm } from "node:fs/promises";
import * as path from "node:path";

import { chooseDriver, type Driver, labConfig } from "../../lab/drivers";
import { labDown, labUp } from "../../lab/lab";
import { withCleanup } from "../../lab/with-lab";
import { World } from "./world";

const ROOT = path.resolve(__dirname, "..", "..");

/** Shows a line to whoever runs the tests. */
export const say = (line: string) => void process.stderr.write(`${line}\n`);

/** Options of a world. */
export interface WorldChoices {
  readonly driver?: Driver["kind"];
  /** Whether the account has nothing, in place of what others have in it, too. */
  readonly emptyAccount?: boolean;
  /** Whether what the driver prints is shown. */
  readonly verbose?: boolean;
}

/** Makes a world on a new lab, one of so many. Removes an existing lab of this name first. */
async function makeWorld(name: string, labs: number, choices: WorldChoices): Promise<World> {
  await removeWorld(name);
  const lab = await labUp({ name }, say);
  if (!choices.emptyAccount) await lab.seed();
  const state = stateOf(name);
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
 * Makes worlds on labs of their own, does something with them, and removes them.
 *
 * @param name - The first lab's; the others are numbered: `NAME-2`.
 * @param choices - With `keep` the labs stay as they are, to look at.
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
      // One after the other: the first one builds what all need.
      for (const one of names) worlds.push(await makeWorld(one, count, choices));
      return act(worlds);
    },
    async () => {
      if (!choices.keep) for (const one of names) await removeWorld(one);
    },
    say,
  );
}

/** Removes a lab, and what the driver keeps of it. */
async function removeWorld(name: string): Promise<void> {
  await labDown({ name }, () => undefined);
  await rm(stateOf(name), { recursive: true, force: true });
}

function stateOf(name: string): string {
  return path.join(ROOT, ".e2e", name);
}
