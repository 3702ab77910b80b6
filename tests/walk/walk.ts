/** Performs the steps of a walk, one after the other, on a cluster of its own. */
import * as assert from "node:assert/strict";

import { webService } from "../e2e/fixtures/service";
import type { World } from "../e2e/runner/world";
import { beginData } from "./data";
import { type Model, START } from "./model";
import { find } from "./plan";
import { hasNothingToDo } from "./ups";

/** Receives each step, its duration, and its place in the list if it has one. */
export type Tell = (step: string, seconds: number, done?: number) => void;

/** A step that failed. The cause is what it threw. */
export class StepFailed extends Error {
  public override readonly name = "StepFailed";

  public constructor(
    /** How many steps of the list were done before it: all of them if one of the closing steps of every walk failed. */
    public readonly done: number,
    public readonly step: string,
    cause: unknown,
  ) {
    super(`"${step}" failed: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}

/** Returns a function that performs a step and reports it. @param done - Returns how many steps are done. */
export function performing(tell: Tell, done: () => number) {
  return async (text: string, act?: () => Promise<void>, number?: number) => {
    const started = Date.now();
    try {
      await act?.();
    } catch (error) {
      throw new StepFailed(done(), text, error);
    } finally {
      tell(text, (Date.now() - started) / 1000, number);
    }
  };
}

/**
 * Makes a cluster, performs the steps, and runs `up` until everything is mended. One more `up` must find nothing to do. Then
 * it destroys the cluster.
 *
 * @param steps - Each must be possible after those before it.
 * @throws StepFailed
 */
export async function walk(world: World, steps: readonly string[], tell: Tell): Promise<void> {
  let done = 0;
  let model = START;
  const perform = performing(tell, () => done);
  const take = async (text: string, number?: number) => {
    const step = find(model, text);
    assert.ok(step, `"${text}" makes no sense here`);
    const { act, how = "" } = step;
    await perform(text + how, act && (() => act(world)), number);
    model = step.next;
  };

  await perform("make three managers and two workers", () => start(world, model));
  for (; done < steps.length; done++) await take(steps[done] ?? "", done);
  while (!hasNothingToDo(model)) await take("up");
  await take("up");
  await perform("destroy", async () => {
    await world.destroy();
    assert.deepEqual(await world.lab.leftovers(), [], "something is left behind");
  });
}

async function start(world: World, { asked }: Model): Promise<void> {
  await world.destroy();
  await world.up({ ...asked });
  await webService(world);
  await beginData(world);
}
