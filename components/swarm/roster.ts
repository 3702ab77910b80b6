import type { Availability } from "../nodes/args";

/** A node as `reconcile-pool.py` takes it. */
export interface RosterEntry {
  readonly id: string;
  readonly name: string;
  readonly availability: Availability;
  readonly labels: Readonly<Record<string, string>>;
  /** Left out unless its pool was renamed. */
  readonly former_name?: string;
}

/** Returns a pool's nodes with their keys and labels in a fixed order, so that another order does not count as a change. */
export function rosterOf(entries: readonly RosterEntry[]): readonly RosterEntry[] {
  return entries.map(({ id, name, availability, labels, former_name }) => {
    const sorted = Object.entries(labels).sort(([one], [other]) => (one < other ? -1 : 1));
    return {
      id,
      name,
      availability,
      labels: Object.fromEntries(sorted),
      ...(former_name ? { former_name } : {}),
    };
  });
}
