/**
 * Takes over the clusters of the released commits 6a7ebbe and 05cfbd2 as they are, although parts of their stacks' states
 * have another form. tests/upgrade has states that both of them left behind.
 */
import { isDeepStrictEqual } from "node:util";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { Connection } from "./connections";
import type { FindLast, LastCommand } from "./last-commands";
import type { Inputs } from "./script";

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
 * Returns whether a join has already run with the triggers that it has now. Joins of 6a7ebbe have no trigger for
 * `generation` and `reconcile`.
 *
 * @param triggers - The host's identity, and the present `generation` and `reconcile`.
 */
export function hasRunFor(join: LastCommand, triggers: readonly string[]): boolean {
  const [host, asked = "0 "] = join.triggers ?? [];
  return host === triggers[0] && asked === triggers[1];
}

/**
 * Returns whether running nodes already have the `daemon` settings that the program asks for. Nodes of 05cfbd2 got them
 * at their first boot, so that the first `up` with this program changes nothing on them.
 *
 * @param last - Commands in the last state: the first manager's join, its copy of the scripts, which 05cfbd2 did not
 *   make, and the note of the last software change.
 * @param others - The other software settings that the program asks for now.
 */
export function cameWithDaemon(
  last: { readonly joined?: LastCommand; readonly copied?: LastCommand; readonly noted?: LastCommand },
  others: string,
): boolean {
  return last.joined !== undefined && !last.copied && (last.noted?.triggers?.[0] ?? "any ") === others;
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
  { stdin: sent = "" }: LastCommand,
  noted: { readonly triggers?: readonly unknown[] } | undefined,
  values: Inputs["reconcile-pool"],
): string | undefined {
  const words = Object.entries<unknown>({ ...values }).map(([key, value]) => {
    const word = typeof value === "object" ? JSON.stringify(value) : value;
    return `${key.toLowerCase()}=${JSON.stringify(word)}`;
  });
  const nodes = values.ROSTER.map(({ name, labels, availability }) => [name, labels, availability]);
  const call = sent.slice(sent.lastIndexOf("\nrun(main"));
  const isSame =
    (!noted?.triggers || isDeepStrictEqual(noted.triggers.slice(2), nodes)) &&
    words.every(word => call.includes(`, ${word}, `) || call.includes(`, ${word})\n`));
  return isSame ? sent : undefined;
}

/**
 * Keeps the Commands with which 6a7ebbe rotated the tokens and the root CA. They refuse to be deleted, as a rotation
 * cannot be undone. They no longer do anything.
 */
export function retireRotations(
  { stem, toControl, lastOf }: { stem: string; toControl: pulumi.Input<Connection>; lastOf: FindLast },
  parent: pulumi.Resource,
): void {
  for (const name of ["ca-rotation", "worker-token-rotated", "manager-token-rotated"])
    pulumi.output(lastOf(name)).apply(last => {
      // Commands of later versions have an `update`, and can be deleted.
      if (last && last.update === undefined)
        new remote.Command(`${stem}-${name}`, { connection: toControl }, { parent, protect: false });
    });
}
