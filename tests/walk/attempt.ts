/** Runs a walk, reports each step, and looks for a shorter walk if it fails. */
import { say, unlessInterrupted } from "../e2e/runner/make-world";
import type { World } from "../e2e/runner/world";
import { walkImpatiently } from "./impatient";
import { walkInterrupted } from "./interrupted/walk";
import { type Numbered, sensible } from "./plan";
import { shrink } from "./shrink";
import { StepFailed, walk } from "./walk";

const WALKS = { impatient: walkImpatiently, interrupted: walkInterrupted };

/** One cluster's steps. */
export interface Planned {
  readonly seed: number;
  /** The flag that selects the kind of walk. @default the ordinary walk */
  readonly kind?: keyof typeof WALKS;
  /** How many steps were planned from the seed. Some may be left out of {@link steps}. */
  readonly length: number;
  readonly steps: readonly Numbered[];
}

/** The step at which a walk failed, and the reason. */
export interface Failure {
  /** How many of its steps were done before. */
  readonly done: number;
  /** One line: `at step 12, "up" failed: it is another swarm`. */
  readonly summary: string;
}

/** Runs a walk and prints each step. Returns the failure, if there is one. */
export async function attempt(world: World, { seed, steps, kind }: Planned): Promise<Failure | undefined> {
  const numberOf = (done?: number) => (done === undefined ? "" : String(steps[done]?.number ?? ""));
  try {
    await (kind ? WALKS[kind] : walk)(
      world,
      steps.map(({ text }) => text),
      (step, seconds, done) => {
        say(
          `seed ${seed} ${numberOf(done).padStart(4)}  ${step.padEnd(72)} ${seconds.toFixed(1).padStart(6)} s`,
        );
      },
      seed,
    );
    return undefined;
  } catch (error) {
    await unlessInterrupted();
    if (!(error instanceof StepFailed)) throw error;
    const number = numberOf(error.done);
    const summary = `${number ? `at step ${number}` : "after its last step"}, ${reasonOf(error)}`;
    say(`\n${world.explain(error.cause)}\n\nSeed ${seed}, ${summary}`);
    return { done: error.done, summary };
  }
}

/** Returns the most useful line of a failure: the last error of a script on a node, or else the first line of the message. */
export function reasonOf({ step, message }: StepFailed): string {
  const [first = "", ...others] = message.split("\n");
  const last = others.filter(line => /\berror: /.test(line)).at(-1);
  return last ? `"${step}" failed: ${last}` : first;
}

/**
 * Looks for a shorter walk that fails, and prints the command that repeats it.
 *
 * @param again - The command that repeats the whole walk.
 */
export async function shorten(world: World, failed: Planned, again: string, minutes: number): Promise<void> {
  const possible = (steps: readonly Numbered[]) => (failed.kind ? steps : sensible(steps));
  const until = Date.now() + minutes * 60_000;
  const found = await shrink(
    failed.steps,
    async candidate => {
      const steps = possible(candidate);
      say(`\nDoes it fail with ${steps.length} of them?`);
      await world.clear();
      return (await attempt(world, { ...failed, steps })) !== undefined;
    },
    () => Date.now() < until,
  );
  const steps = possible(found);
  say("\nThe shortest walk that was found to fail:");
  for (const { text } of steps) say(`  ${text}`);
  say(`To walk it again:\n  ${again} --only ${steps.map(({ number }) => number).join(",")}`);
}
