/** Runs several seeds side by side on one swarm. They wait for each other only at node steps, which they share. */
import * as assert from "node:assert/strict";

import { Violation } from "./oracle/violation";
import { chooseEdit, type Draw, draws, type NodeStep, nodeSteps, nodeStepText } from "./plan";
import { type Finding, quoted } from "./replay";
import { Sequence } from "./sequence";
import type { Swarm } from "./swarm";

export interface SeedOptions {
  /** The first one also decides the node steps. */
  readonly seeds: readonly number[];
  /** For each seed. */
  readonly steps: number;
  /** After a violation, whether its seed starts again from the first file. Otherwise all seeds stop. */
  readonly goOn: boolean;
  /** How many seeds deploy at a time. Each deployment polls the manager, so more are not always faster. */
  readonly parallel: number;
  readonly log: (line: string) => void;
}

export interface Result {
  readonly findings: (Finding & { readonly seed: number; readonly step: number })[];
  /** What came of each edit, and `node step` for each of those. */
  readonly outcomes: string[];
}

export async function runSeeds(swarm: Swarm, options: SeedOptions): Promise<Result> {
  const { seeds, steps } = options;
  const result: Result = { findings: [], outcomes: [] };
  const runs = seeds.map(seed => new SeedRun(swarm, seed, options, result));
  let next = 0;
  const editUpTo = async (end: number) => {
    const queue = next < end ? runs.map(run => ({ run, index: next })) : [];
    const work = async () => {
      for (let turn = queue.shift(); turn && !isOver(options, result); turn = queue.shift()) {
        const { run, index } = turn;
        await run.edit(index);
        if (index + 1 < end) queue.push({ run, index: index + 1 });
      }
    };
    await Promise.all(Array.from({ length: options.parallel }, work));
  };
  for (const [index, step] of await nodeSteps(seeds[0] ?? 0, steps, swarm.nodes, swarm.workers)) {
    await editUpTo(index);
    if (isOver(options, result)) break;
    const residents = runs.map(run => run.servicesOn(step.node));
    await swarm.perform(step);
    await Promise.all(runs.map((run, i) => run.checkNodeStep(index, step, residents[i] ?? [])));
    next = index + 1;
  }
  await editUpTo(steps);
  return result;
}

const isOver = ({ goOn }: SeedOptions, { findings }: Result) => !goOn && findings.length > 0;

/** An edit's text, or a node step with the services that were on its node. */
type Taken = string | { readonly step: NodeStep; readonly residents: readonly string[] };

class SeedRun {
  private readonly draws: Promise<readonly Draw[]>;
  private sequence?: Sequence;
  private taken: Taken[] = [];

  public constructor(
    private readonly swarm: Swarm,
    private readonly seed: number,
    private readonly options: SeedOptions,
    private readonly result: Result,
  ) {
    this.draws = draws(seed, options.steps);
  }

  public servicesOn(node: string): string[] {
    return this.sequence?.servicesOn(node) ?? [];
  }

  public async edit(index: number): Promise<void> {
    const draw = (await this.draws)[index] ?? assert.fail(`there is no step ${index + 1}`);
    await this.attempt(index, async () => {
      const sequence = this.sequence ?? (await this.start());
      const edit = chooseEdit(sequence.situation, draw);
      this.taken.push(edit.text);
      return sequence.apply(edit);
    });
  }

  public async checkNodeStep(index: number, step: NodeStep, residents: readonly string[]): Promise<void> {
    const { sequence } = this;
    if (!sequence) return;
    this.taken.push({ step, residents });
    await this.attempt(index, () => sequence.checkNodeStep().then(() => "node step"));
  }

  private async start(): Promise<Sequence> {
    const { drained } = this.swarm;
    // A replay drains after its first deployment, so it needs a node that has nothing of the sequence.
    this.taken = drained ? ["drain a free node"] : [];
    this.sequence = await Sequence.create(this.swarm);
    await this.sequence.start();
    return this.sequence;
  }

  private async attempt(index: number, act: () => Promise<string>): Promise<void> {
    const started = Date.now();
    let transcript: string | undefined;
    const outcome = await act().catch(async (error: unknown) => {
      if (!(error instanceof Violation)) throw error;
      transcript = this.sequence?.transcript;
      return this.noteViolation(index, error);
    });
    this.result.outcomes.push(outcome);
    const last = this.taken.at(-1) ?? "start";
    const text = typeof last === "string" ? last : nodeStepText(last.step);
    const seconds = ((Date.now() - started) / 1000).toFixed(0);
    this.options.log(`seed ${this.seed} step ${index + 1}: ${text} -> ${outcome} (${seconds} s)`);
    if (transcript) this.options.log(quoted(transcript).join("\n"));
  }

  private async noteViolation(index: number, violation: Violation): Promise<string> {
    this.result.findings.push({
      seed: this.seed,
      step: index + 1,
      violation,
      transcript: this.sequence?.transcript ?? "",
      steps: this.taken.map(taken => replayText(taken, violation)),
    });
    if (this.options.goOn) await this.sequence?.remove();
    this.sequence = undefined;
    return `VIOLATION ${violation.message}`;
  }
}

/** Names the node of a node step by a service on it, as the scheduler may choose other nodes in a replay. */
function replayText(taken: Taken, { service }: Violation): string {
  if (typeof taken === "string") return taken;
  const { step, residents } = taken;
  if (step.action === "activate") return nodeStepText(step);
  const resident = residents.find(id => id === service) ?? residents[0];
  return nodeStepText({ ...step, node: resident ? `the node of ${resident}` : "a free node" });
}
