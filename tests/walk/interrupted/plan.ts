/** A sequence is an edit, the early end of its update, and the user's reaction. Its text joins those three. */
import * as assert from "node:assert/strict";
import { createHash } from "node:crypto";

import { type Edit, EDITS } from "./edits";
import type { Ending } from "./endings";

export const REACTIONS = ["revert", "repeat", "then"] as const;

export interface Sequence {
  readonly edit: Edit;
  readonly ending: Ending;
  /** A reaction that is an edit is applied in addition to the first edit. */
  readonly reaction: "revert" | "repeat" | Edit;
}

/** Every fourth cluster has three managers. The others have one manager, and are faster. */
export const managersOf = (seed: number): number => (seed % 4 === 0 ? 3 : 1);

/** Returns a whole number below `limit`, which is always the same for the same words. */
export function draw(limit: number, ...words: readonly (string | number)[]): number {
  return createHash("sha256").update(words.join()).digest().readUInt32BE() % limit;
}

/**
 * Returns the sequences of one cluster. Consecutive seeds go through all edits with the first reaction, and then with each
 * further reaction. The endings and the further edits are drawn.
 */
export function planInterrupted(seed: number, length: number): string[] {
  const edits = Object.entries(EDITS);
  return Array.from({ length }, (_, position) => {
    const number = (seed - 1) * length + position;
    const [name, { endings }] = edits.at(number % edits.length) ?? assert.fail();
    const reaction = REACTIONS.at(Math.floor(number / edits.length) % REACTIONS.length);
    const [further] = edits[draw(edits.length, number, "further")] ?? assert.fail();
    const ending = endings[draw(endings.length, number, "ending")];
    return `${name}; ${ending}; ${reaction === "then" ? `then ${further}` : reaction}`;
  });
}

export function parseSequence(text: string): Sequence {
  const [edit = "", ending, reaction = ""] = text.split("; ");
  const named = (name: string) => EDITS[name] ?? assert.fail(`there is no edit "${name}"`);
  return {
    edit: named(edit),
    ending: ending as Ending,
    reaction:
      reaction === "revert" || reaction === "repeat" ? reaction : named(reaction.replace("then ", "")),
  };
}
