/** Follows the advice of `status` as it is printed, and knows nothing of the fault. */
import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import type { Cluster } from "../../../fixtures/status-cluster";
import { problemsText, type Step, stepsOf } from "./advice";
import { deploy, raise, type Ran, type Report, run, setReconcile, show, status } from "./user";

const MAX_ROUNDS = 2;
/** How long a user waits while the advice asks for no step, or only for another `status`: the longest advised wait. */
const PATIENCE_SECONDS = 180;
/** How long the swarm gets to start its tasks after a round. */
const SETTLING_SECONDS = 45;
const PAUSE_MS = 5000;

/** The steps that one report has asked for, and the commands that they have run. */
export interface Round {
  readonly steps: readonly Step[];
  readonly commands: readonly Ran[];
}

export interface FollowOptions {
  /** Whether a report is the goal. @default `status` finds nothing wrong */
  readonly until?: (report: Report) => boolean;
  /** Gets each round, so that the caller knows the rounds after a failure too. */
  readonly rounds?: Round[];
}

/** Runs `status` and follows its advice, in at most two rounds. Waiting is not a round. */
export async function followStatus(
  cluster: Cluster,
  { until = ({ succeeded }) => succeeded, rounds = [] }: FollowOptions = {},
): Promise<readonly Round[]> {
  const asksForStep = (report: Report) => plainSteps(report, rounds).length > 0;

  for (;;) {
    if (rounds.length > 0) await watch(cluster, SETTLING_SECONDS, until);
    const report = await watch(cluster, PATIENCE_SECONDS, seen => until(seen) || asksForStep(seen));
    if (until(report)) return rounds;

    const advice = problemsText(report.problems) || report.output;
    assert.ok(rounds.length < MAX_ROUNDS, `${MAX_ROUNDS} rounds of advice have not helped:\n${advice}`);
    const steps = asksForStep(report) ? plainSteps(report, rounds) : conditionalSteps(report);
    assert.ok(steps.length > 0, `this advice cannot be followed:\n${advice}`);
    show(advice);
    rounds.push({ steps, commands: await take(cluster, steps) });
  }
}

/**
 * Repeats `status` until a report passes a test or the time is over, and returns the last report. The last `status` starts
 * after that time, because a run that waits for an election reports what the hosts said during that election.
 */
async function watch(cluster: Cluster, seconds: number, test: (report: Report) => boolean): Promise<Report> {
  const deadline = Date.now() + seconds * 1000 * cluster.world.patience;
  for (;;) {
    const isLast = Date.now() > deadline;
    const report = await status(cluster);
    if (test(report) || isLast) return report;
    await sleep(PAUSE_MS);
  }
}

const keyOf = (step: Step): string => JSON.stringify(step);

/** Returns the steps that change something, each once. */
const distinctActions = (steps: readonly Step[]): Step[] => [
  ...new Map(steps.filter(({ kind }) => kind !== "wait").map(step => [keyOf(step), step])).values(),
];

/** Returns the steps that a report asks for without a condition. If they have not helped, their alternative applies. */
function plainSteps({ problems }: Report, earlier: readonly Round[]): Step[] {
  const tried = new Set(earlier.flatMap(({ steps }) => steps.map(keyOf)));
  return distinctActions(
    problems.map(stepsOf).flatMap(({ plain, conditional }) => {
      const actions = distinctActions(plain);
      const hasNotHelped = actions.length > 0 && actions.every(step => tried.has(keyOf(step)));
      return hasNotHelped && conditional.length > 0 ? conditional : actions;
    }),
  );
}

/** Returns the steps that have a condition. They apply if nothing else is advised, and waiting has not helped. */
function conditionalSteps({ problems }: Report): Step[] {
  const choices = problems.map(problem => stepsOf(problem).conditional);
  // A new generation is the last resort.
  const milder = choices.filter(steps => steps.every(({ kind }) => kind !== "generation"));
  const actions = distinctActions(milder.flat());
  return actions.length > 0 ? actions : distinctActions(choices.flat());
}

/** Takes the steps in their order. A command that fails ends the round, and the next report shows what is left. */
async function take(cluster: Cluster, steps: readonly Step[]): Promise<Ran[]> {
  const commands: Ran[] = [];
  let isEditPending = false;

  for (const step of steps) {
    if (step.kind === "reconcile" || step.kind === "generation") {
      await (step.kind === "reconcile" ? setReconcile(cluster) : raise(cluster, "generation"));
      isEditPending = true;
      continue;
    }

    const ran = await (step.kind === "command" ? run(cluster, step.words) : deploy(cluster));
    commands.push(ran);
    if (!ran.succeeded) return commands;
    if (/^(pulumi up|digitalocean-swarm deploy)/.test(ran.line)) isEditPending = false;
  }

  return isEditPending ? [...commands, await deploy(cluster)] : commands;
}

/** Returns whether any round has taken a step of this kind. */
export const hasStep = (rounds: readonly Round[], kind: Step["kind"]): boolean =>
  rounds.some(({ steps }) => steps.some(step => step.kind === kind));

/** Returns all that the commands of the rounds have printed. */
export const outputOf = (rounds: readonly Round[]): string =>
  rounds.flatMap(({ commands }) => commands.map(({ output }) => output)).join("\n");
