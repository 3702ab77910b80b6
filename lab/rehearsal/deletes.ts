import type { Entry } from "./entry";

/**
 * Removes resources, each one as soon as all resources that depend on it are removed. If a removal fails, that resource's
 * dependencies stay. Dependencies can form a cycle, because they were recorded in different runs. In a cycle, the newest
 * resource goes first.
 * @param remove - Removes a resource, and returns whether it did.
 */
export async function deleteInOrder(
  entries: readonly Entry[],
  remove: (entry: Entry) => Promise<boolean>,
): Promise<void> {
  const left = new Set(entries);
  const standing = new Set(entries);
  const running = new Map<Entry, Promise<void>>();
  const dependants = dependantsOf(entries);
  const start = (entry: Entry) => {
    left.delete(entry);
    const run = remove(entry).then(removed => {
      running.delete(entry);
      if (removed) standing.delete(entry);
    });
    running.set(entry, run);
  };
  for (;;) {
    const free = [...left].filter(entry => !dependants.get(entry)?.some(other => standing.has(other)));
    free.sort((one, other) => other.seq - one.seq).forEach(start);
    if (running.size === 0) {
      const newest = [...left].sort((one, other) => other.seq - one.seq)[0];
      // A resource that could not be removed is in `standing` but not in `left`. If there is one, the rest waits for the next
      // run.
      if (!newest || standing.size > left.size) return;
      start(newest);
    }
    await Promise.race(running.values());
  }
}

/** Returns a resource and all resources that have to be replaced when it is replaced. */
export function withReplaced(entry: Entry, all: readonly Entry[]): Entry[] {
  const found = new Set([entry]);
  for (const one of found) for (const other of all) if (other.replacedBy?.includes(one.urn)) found.add(other);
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
