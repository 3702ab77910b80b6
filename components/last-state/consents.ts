/**
 * Remembers since when each entry of `deleteData` exists, because an entry covers only the data that existed when it was
 * given. The swarm records which copies of a Docker volume those are: see nodes-program/src/model/consent.py. Pulumi's state
 * records what a swarm cannot: the block volumes that an entry covers, and that an entry is older than the swarm.
 */

/** What the state remembers of one entry. */
export interface SavedConsent {
  /** The `swarm.generation` in which the entry was given. Absent if the entry covers nothing in any swarm. */
  readonly generation?: number;
  /** The IDs of the block volumes that had the entry's name when the entry was given. */
  readonly volumeIds: readonly string[];
}

/** The entries that earlier updates have had. */
export type SavedConsents = ReadonlyMap<string, SavedConsent>;

/** Returns the name in an entry. A user consents again by adding a number to the name, as in `shop_data@2`. */
export const nameInEntry = (entry: string): string => entry.replace(/@\d+$/, "");

/** Decides which block volumes the entries of `deleteData` cover. */
export class BlockVolumeConsents {
  public constructor(
    private readonly entries: readonly string[],
    private readonly saved: SavedConsents,
  ) {}

  /** Returns whether an entry covers a volume. @param names - The names that `deleteData` accepts for the volume. */
  public cover(names: readonly string[], id: string): boolean {
    return this.entries.some(
      entry => names.includes(nameInEntry(entry)) && (this.saved.get(entry)?.volumeIds.includes(id) ?? true),
    );
  }

  /** Returns an entry that gives up the volume that now has this name. */
  public newEntry(name: string): string {
    let entry = name;
    for (let number = 2; this.saved.has(entry); number++) entry = `${name}@${number}`;
    return entry;
  }
}
