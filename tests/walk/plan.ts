/** A walk is a list of the texts of its steps, so that it can be printed, shortened and repeated. */
import * as fc from "fast-check";

import { EDITS } from "./edits";
import { DISASTERS, FAULTS } from "./faults";
import { type Model, START } from "./model";
import type { Kind, Step } from "./step";
import { killedUp, needlessGeneration, up } from "./ups";

/** Kinds of steps, and how often one of each is taken. */
const GROUPS: readonly { readonly weight: number; readonly kinds: readonly Kind[] }[] = [
  { weight: 10, kinds: EDITS },
  { weight: 8, kinds: FAULTS },
  { weight: 1, kinds: [...DISASTERS, needlessGeneration] },
  { weight: 10, kinds: [up] },
  { weight: 2, kinds: [killedUp] },
];

/** Returns the steps of a kind, without edits that change nothing. */
function stepsOf(kind: Kind, model: Model): Step[] {
  return kind(model).filter(({ act, next }) => act ?? JSON.stringify(next) !== JSON.stringify(model));
}

/** Returns the step with this text, if it makes sense now. */
export function find(model: Model, text: string): Step | undefined {
  for (const { kinds } of GROUPS)
    for (const kind of kinds) {
      const found = kind(model).find(step => step.text === text);
      if (found) return found;
    }
  return undefined;
}

/** Returns a walk of `length` steps. The same seed gives the same walk. */
export async function plan(seed: number, length: number): Promise<string[]> {
  const [take] = await fc.sample(fc.gen(), { seed, numRuns: 1 });
  if (!take) throw new Error("fast-check gave no sample");
  const walk: string[] = [];
  let model = START;
  while (walk.length < length) {
    const kind = take(anyKind, walk.at(-1) === "up");
    const steps = stepsOf(kind, model);
    if (steps.length === 0) continue;
    const step = take(fc.constantFrom<Step[]>, ...steps);
    walk.push(step.text);
    model = step.next;
  }
  return walk;
}

/** Chooses a kind of step. An `up` right after another has nothing to do, and seldom shows anything new. */
function anyKind(isAfterUp: boolean): fc.Arbitrary<Kind> {
  return fc.oneof(
    ...GROUPS.map(({ weight, kinds }) => ({
      weight: isAfterUp && kinds.includes(up) ? 2 : weight,
      arbitrary: fc.constantFrom(...kinds),
    })),
  );
}

/** A step with its number in the whole walk. It keeps that number if other steps are left out. */
export interface Numbered {
  readonly number: number;
  readonly text: string;
}

/** Returns the steps without those that are impossible after the ones before them. */
export function sensible(steps: readonly Numbered[]): Numbered[] {
  let model = START;
  return steps.filter(({ text }) => {
    const step = find(model, text);
    if (step) model = step.next;
    return step !== undefined;
  });
}
