import { once } from "node:events";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import { interruptible } from "../../../commands/common/process";
import { chooseDriver, type Driver, labConfig } from "../../../lab/drivers";
import { killOwnChildren } from "../../../lab/drivers/processes";
import { type Lab, labDown, labStatus, labUp } from "../../../lab/lab";
import { withCleanup } from "../../../lab/with-lab";
import { Selection, type SelectionOptions, type Setup } from "./case-selection";
import { keptSetup, removeCase, uploadScripts } from "./kept-cluster";
import { ROOT } from "./repository";
import { World } from "./world";

/** After Ctrl-C, scenarios still run until the process exits. They must neither start a lab nor report their failures. */
let isInterrupted = false;
/** The start of the latest lab, which has to finish before that lab can be removed. */
let starting: Promise<Lab> | undefined;

const print = (line: string) => void process.stderr.write(`${line}\n`);
/** Prints a line to stderr. */
export const say = (line: string) => (isInterrupted ? undefined : print(line));

/** Never resolves after Ctrl-C, which stops the caller until the process exits. */
export const unlessInterrupted = (): Promise<void> =>
  new Promise(resolve => (isInterrupted ? undefined : resolve()));

export interface WorldChoices extends SelectionOptions {
  readonly driver?: Driver["kind"];
  /** Whether the account starts empty. Otherwise it has resources of other users. */
  readonly emptyAccount?: boolean;
  /** Whether to show the driver's output. */
  readonly verbose?: boolean;
}

/** Makes a world on a new lab, one of `labs` on this machine. Removes an existing lab of this name first. */
async function makeWorld(name: string, labs: number, choices: WorldChoices): Promise<World> {
  await unlessInterrupted();
  starting = removeWorld(name).then(() => labUp({ name }, say));
  return worldOn(await starting, labs, choices);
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

/** Returns the world that a scenario has left with `--keep`, without the remains of the selected case. */
export async function keptWorld(name: string, scenario: string, choices: WorldChoices): Promise<World> {
  const lab = await labStatus(name);
  const setup = keptSetup(stateOf(name), scenario);
  if (!lab || !setup)
    throw new Error(`the lab "${name}" has no kept cluster of this scenario: use --keep instead of --reuse`);

  const world = await worldOn(lab, 1, choices, setup);
  if (choices.case !== undefined) {
    await uploadScripts(world);
    await removeCase(world, choices.case);
  }
  return world;
}

async function worldOn(lab: Lab, labs: number, choices: WorldChoices, kept?: Setup): Promise<World> {
  if (!choices.emptyAccount && !kept) await lab.seed();
  const state = stateOf(lab.name);
  const driver = await chooseDriver(state, "lab", choices.driver);
  return new World(
    driver,
    lab,
    await labConfig(lab.endpoint),
    choices.verbose ? say : () => undefined,
    state,
    labs,
    new Selection(choices, kept),
  );
}

/**
 * Makes worlds on labs of their own, calls `act` with them, and removes them, also after Ctrl-C.
 *
 * @param name - The name of the first lab. The others are numbered: `NAME-2`.
 * @param choices - With `keep` the labs are left for inspection.
 */
export async function withWorlds<Result>(
  name: string,
  count: number,
  choices: WorldChoices,
  act: (worlds: readonly World[]) => Promise<Result>,
): Promise<Result> {
  const names = Array.from({ length: count }, (_, i) => (i === 0 ? name : `${name}-${i + 1}`));
  const worlds: World[] = [];
  const work = async () => {
    // The labs start one after the other, because the first one builds what all of them need.
    for (const lab of names) worlds.push(await makeWorld(lab, count, choices));
    await unlessInterrupted();
    return act(worlds);
  };
  const interruption = async (signal: AbortSignal): Promise<never> => {
    await once(signal, "abort");
    isInterrupted = true;
    print(`Interrupted. ${choices.keep ? "Keeping" : "Removing"} the labs ${names.join(", ")}.`);
    killOwnChildren();
    await Promise.allSettled([starting]);
    throw signal.reason;
  };
  try {
    return await interruptible(signal =>
      withCleanup(
        () => Promise.race([work(), interruption(signal)]),
        () => removeAll(choices.keep ? [] : names),
        print,
      ),
    );
  } finally {
    if (isInterrupted) {
      killOwnChildren();
      process.exit(130);
    }
  }
}

/** Removes all these labs, even if one of them cannot be removed. */
async function removeAll([name, ...others]: readonly string[]): Promise<void> {
  if (name !== undefined)
    await withCleanup(
      () => removeWorld(name),
      () => removeAll(others),
      print,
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
