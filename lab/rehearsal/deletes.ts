import type { Entry } from "./entry";

/**
 * Deletes each resource as soon as all resources that depend on it are deleted. If a deletion fails, that resource's
 * dependencies are not deleted. Dependencies that were recorded in different runs can form a cycle. A cycle is broken by
 * deleting the newest resource first.
 * @param remove - Deletes a resource, and returns whether it succeeded.
 */
export async function deleteInOrder(
  entries: readonly Entry[],
  remove: (entry: Entry) => Promise<boolean>,
): Promise<void> {
  const pending = new Set(entries);
  const existing = new Set(entries);
  const running = new Map<Entry, Promise<void>>();
  const dependants = dependantsOf(entries);
  const start = (entry: Entry) => {
    pending.delete(entry);
    const run = remove(entry).then(removed => {
      running.delete(entry);
      if (removed) existing.delete(entry);
    });
    running.set(entry, run);
  };
  for (;;) {
    const free = [...pending].filter(entry => !dependants.get(entry)?.some(other => existing.has(other)));
    free.sort((a, b) => b.seq - a.seq).forEach(start);
    if (running.size === 0) {
      const newest = [...pending].sort((a, b) => b.seq - a.seq)[0];
      // Stop if nothing is left to delete, or if a deletion has failed; the next run deletes the rest. A failure makes
      // `existing` larger than `pending`, because the resource still exists but is no longer waiting to be deleted.
      if (!newest || existing.size > pending.size) return;
      start(newest);
    }
    await Promise.race(running.values());
  }
}

/** Returns a resource and all resources that have to be replaced when it is replaced. */
export function withReplaced(entry: Entry, all: readonly Entry[]): Entry[] {
  const found = new Set([entry]);
  for (const replaced of found)
    for (const other of all) if (other.replacedBy?.includes(replaced.urn)) found.add(other);
  return [...found];
}

function dependantsOf(entries: readonly Entry[]): Map<Entry, Entry[]> {
  const byUrn = new Map<string, Entry[]>();
  for (const entry of entries) byUrn.set(entry.urn, [...(byUrn.get(entry.urn) ?? []), entry]);
  const found = new Map<Entry, Entry[]>(entries.map(entry => [entry, []]));
  for (const entry of entries)
    for (const urn of entry.dependencies) for (const of of byUrn.get(urn) ?? []) found.get(of)?.push(entry);
  return found;
}
