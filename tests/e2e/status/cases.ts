/** Runs tables of cases, one after the other on the same cluster. */
import * as assert from "node:assert/strict";

import { SelectionPassed } from "../runner/case-selection";
import { say } from "../runner/make-world";
import type { Cluster } from "./cluster";

export type Case = (cluster: Cluster) => Promise<void>;
export type Cases = Readonly<Record<string, Case>>;

/** A fault that `status` must name, and whose advice must work. */
export interface Fault {
  readonly inject: Case;
  /** What the list of problems must say: the cause, and the advice. */
  readonly says: readonly RegExp[];
  /** How many problems `status` lists. @default 1 */
  readonly problems?: number;
  /** Does what `status` has advised. @param problems - The list of problems, as printed. */
  readonly follow: (cluster: Cluster, problems: string) => Promise<unknown>;
  /** Removes the fault after a failure, so that the next case can run. */
  readonly undo?: (cluster: Cluster) => Promise<unknown>;
}

/** Returns a case for each fault: inject it, see `status` name it, follow the advice, and see a clean `status`. */
export function casesOf(faults: Readonly<Record<string, Fault>>): Cases {
  const caseOf =
    (fault: Fault): Case =>
    async cluster => {
      try {
        await fault.inject(cluster);
        await fault.follow(cluster, await reportedProblems(cluster, fault));
        await cluster.becomesClean();
      } catch (error) {
        await fault.undo?.(cluster).catch((undoError: unknown) => say(cluster.world.explain(undoError)));
        throw error;
      }
    };
  return Object.fromEntries(Object.entries(faults).map(([name, fault]) => [name, caseOf(fault)]));
}

/** Waits until `status` exits with 1 and names the fault. Returns its list of problems. */
export async function reportedProblems(
  cluster: Cluster,
  { says, problems: count = 1 }: Pick<Fault, "says" | "problems">,
): Promise<string> {
  const heading = count === 1 ? "One thing is wrong:" : `${count} things are wrong:`;
  let problems = "";
  await cluster.world.eventually(90, "`status` to name the fault", async () => {
    const printed = await cluster.status(1);
    assert.ok(printed.includes(heading), `"${heading}" is missing:\n${printed}`);
    problems = printed.slice(printed.indexOf(heading));
    for (const pattern of says) assert.match(problems, pattern);
  });
  say(problems.replaceAll(/^/gm, "       | "));
  return problems;
}

/** Runs all cases, and reports all that fail. `--case` names one case, or one table. */
export async function runTables(cluster: Cluster, tables: Readonly<Record<string, Cases>>): Promise<void> {
  const { selection } = cluster.world;
  const isSelection = selection.options.case !== undefined;
  const selected = [
    ...selection.cases(tables).flatMap(([, cases]) => Object.entries(cases)),
    ...(isSelection ? Object.values(tables).flatMap(cases => selection.cases(cases)) : []),
  ];

  await runCases(cluster, selected);
  if (isSelection) throw selected.length > 0 ? new SelectionPassed() : selection.notFound();
}

/** Runs cases, each with its name. It continues after a failure, and fails at the end. */
export async function runCases(cluster: Cluster, cases: Iterable<readonly [string, Case]>): Promise<void> {
  const { world } = cluster;
  const failed: string[] = [];
  for (const [name, run] of cases) {
    const started = Date.now();
    try {
      await run(cluster);
      say(`     ${name}: ok (${Math.round((Date.now() - started) / 1000)} s)`);
    } catch (error) {
      say(`     ${name}: FAILS\n${world.explain(error)}`);
      failed.push(name);
      world.selection.failed.push(`--case ${name}`);
    }
  }
  assert.deepEqual(failed, [], "some cases fail");
}
