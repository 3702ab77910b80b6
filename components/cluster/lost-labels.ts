/** Finds the node labels that an update takes away, so that a stack can refuse to lose its last node. */
import { known } from "../common/run";
import { valuesIn } from "../last-state/commands";
import { lastSwarm } from "../last-state/swarm";
import type { NodeSpec } from "../nodes/node";
import type { RosterEntry } from "../swarm/commands/script";

/** Docker ignores the case of a label's value, but not that of its name. */
const pairsOf = (labels: Readonly<Record<string, string>>): string[] =>
  Object.entries(labels).map(([name, value]) => `${name}==${value.toLowerCase()}`);

/**
 * Returns the labels that a remaining node has had, and that no node has after this update, each as `NAME==VALUE`. The
 * removal of a node has its own check.
 */
export async function lostLabels(cluster: string, nodes: readonly NodeSpec[]): Promise<string[]> {
  const last = await lastSwarm(cluster);
  const names = new Set(nodes.map(({ name }) => name));
  const former = [...new Set(nodes.map(({ pool }) => pool))]
    .flatMap(pool => rosterIn(last.sentTo(pool)))
    .flatMap(({ name, labels }) => (names.has(name) ? pairsOf(labels) : []));
  if (former.length === 0) return [];

  const wanted = await Promise.all(nodes.map(({ labels }) => known(labels)));
  if (wanted.includes(undefined)) return [];
  return [...new Set(former).difference(new Set(wanted.flatMap(labels => pairsOf(labels ?? {}))))];
}

/** LEGACY: the first versions have embedded the roster in a script, where it stays unknown. */
function rosterIn(stdin: string | undefined): readonly RosterEntry[] {
  const roster: unknown = valuesIn(stdin).roster;
  return Array.isArray(roster) ? (roster as RosterEntry[]) : [];
}
