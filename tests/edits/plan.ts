/** Turns seeds into steps. An edit is chosen when its turn comes, as refusals and advice decide which ones are possible. */
import * as fc from "fast-check";

import { type Edit, KINDS, type Situation } from "./edits";

/** Two random numbers: for the kind of an edit, and for the edit among those of that kind. */
export type Draw = readonly [kind: number, edit: number];

/** A step that affects all sequences on the swarm. */
export interface NodeStep {
  readonly action: "drain" | "activate" | "restart";
  /** A node's name, or `the node of a.web`. It is empty for `activate`, which ends the drain. */
  readonly node: string;
}

/** Each period has one drain and one engine restart. */
const PERIOD = 25;
const DRAINED_STEPS = 4;

/** The first draws of a seed are the same for any count. */
export function draws(seed: number, count: number): Promise<Draw[]> {
  return fc.sample(fc.noBias(fc.tuple(fc.nat(), fc.nat())), { seed, numRuns: count });
}

function pick<Item>(items: readonly Item[], random: number): Item {
  const item = items[random % items.length];
  if (item === undefined) throw new Error("there is nothing to choose from");
  return item;
}

export function chooseEdit(situation: Situation, [kind, edit]: Draw): Edit {
  const weighted = KINDS.flatMap(({ weight, edits }) => {
    const possible = edits(situation);
    return possible.length === 0 ? [] : Array.from({ length: weight }, () => possible);
  });
  return pick(pick(weighted, kind), edit);
}

/** Returns the node steps among `count` steps, by their index. Any node's engine restarts, but only workers are drained. */
export async function nodeSteps(
  seed: number,
  count: number,
  nodes: readonly string[],
  workers: readonly string[],
): Promise<Map<number, NodeStep>> {
  // The complement of the seed keeps these draws apart from those of its edits.
  const steps = (await draws(~seed, Math.ceil(count / PERIOD))).flatMap(([time, node], period) => {
    const drain = period * PERIOD + 9 + (time % 4);
    return [
      [drain, { action: "drain", node: pick(workers, node) }],
      [drain + DRAINED_STEPS, { action: "activate", node: "" }],
      [drain + 11, { action: "restart", node: pick(nodes, node) }],
    ] as const;
  });
  return new Map<number, NodeStep>(steps.filter(([index]) => index < count));
}

export const nodeStepText = ({ action, node }: NodeStep): string => `${action} ${node}`.trim();

/** Returns nothing for the text of an edit. */
export function parseNodeStep(text: string): NodeStep | undefined {
  const [action, ...node] = text.split(" ");
  return action === "drain" || action === "activate" || action === "restart"
    ? { action, node: node.join(" ") }
    : undefined;
}
