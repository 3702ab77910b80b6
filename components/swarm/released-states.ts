/**
 * Takes over the clusters of the released commits 6a7ebbe and 05cfbd2 as they are, although parts of their stacks' states
 * have another form. tests/upgrade has states that both of them left behind.
 */
import { isDeepStrictEqual } from "node:util";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { LastSwarm } from "../last-state/swarm";
import type { SwarmContext } from "./commands/context";
import type { Inputs } from "./commands/script";

/**
 * Returns the last triggers of all join Commands. A change of `generation` or `reconcile` joins each host again. Joins of
 * 6a7ebbe have no such trigger. They get one only when you set one of the two, so that the first `up` with this program
 * joins no host again.
 */
export function joinsAgainFor(
  { generation, reconcile }: { readonly generation: number; readonly reconcile: string },
  bootstrapped: pulumi.Output<{ readonly hasTokens: boolean }>,
): pulumi.Output<string[]> {
  return bootstrapped.apply(({ hasTokens }) =>
    hasTokens || generation > 0 || reconcile !== "" ? [`${generation} ${reconcile}`] : [],
  );
}

/**
 * Returns whether running nodes already have the `daemon` settings that the program asks for. Nodes of 05cfbd2 got them
 * at their first boot, so that the first `up` with this program changes nothing on them.
 *
 * @param first - The name of the first manager. 05cfbd2 made no copy of the scripts there.
 * @param others - The other software settings that the program asks for now.
 */
export function cameWithDaemon(last: LastSwarm, first: string, others: string): boolean {
  const { join, copiedTo } = last.node(first);
  return join !== undefined && copiedTo === undefined && (last.noted("rollout")?.[0] ?? "any ") === others;
}

/**
 * Returns the stdin that a Command of 05cfbd2 sent to reconcile a pool, if the program asks for the same now, else
 * `undefined`. With the same stdin the Command does not change and does not run, so that a node may be off.
 *
 * @param sent - Its stdin: a script, with its values in the last line but one.
 * @param noted - Note of the last settings that were asked for. If that change failed, the nodes may have only a part of
 *   them. The first `up` that succeeds deletes the note.
 */
export function sentBefore(
  sent: string | undefined,
  noted: readonly unknown[] | undefined,
  values: Inputs["reconcile-pool"],
): string | undefined {
  const words = Object.entries<unknown>({ ...values }).map(([key, value]) => {
    const word = typeof value === "object" ? JSON.stringify(value) : value;
    return `${key.toLowerCase()}=${JSON.stringify(word)}`;
  });
  const nodes = values.ROSTER.map(({ name, labels, availability }) => [name, labels, availability]);
  const call = sent?.slice(sent.lastIndexOf("\nrun(main")) ?? "";
  const isSame =
    (!noted || isDeepStrictEqual(noted.slice(2), nodes)) &&
    words.every(word => call.includes(`, ${word}, `) || call.includes(`, ${word})\n`));
  return isSame ? sent : undefined;
}

/**
 * Keeps the Commands with which 6a7ebbe rotated the tokens and the root CA. They refuse to be deleted, as a rotation
 * cannot be undone. They no longer do anything.
 */
export function retireRotations({ stem, toControl, last, parent }: SwarmContext): void {
  pulumi.output(last.then(({ formerRotations }) => formerRotations)).apply(names => {
    for (const name of names)
      new remote.Command(`${stem}-${name}`, { connection: toControl }, { parent, protect: false });
  });
}
