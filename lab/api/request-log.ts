/** A log of recent API requests. Bodies and headers are left out, because they contain secrets. */

/** A completed API request. */
export interface RequestEntry {
  /** The time of the response, ISO 8601. */
  readonly time: string;
  readonly method: string;
  /** Path with query. */
  readonly path: string;
  readonly status: number;
  /** The duration, in whole milliseconds. */
  readonly ms: number;
}

/** A log of limited length, which drops the oldest entries. */
export class RequestLog {
  private entries: RequestEntry[] = [];

  public constructor(private readonly capacity = 1000) {}

  public add(entry: RequestEntry): void {
    this.entries.push(entry);
    // Old entries are dropped in batches, because dropping copies all the remaining entries.
    if (this.entries.length >= 2 * this.capacity) this.entries = this.entries.slice(-this.capacity);
  }

  /** Returns the last `count` entries, oldest first. */
  public last(count: number): RequestEntry[] {
    return this.entries.slice(-Math.min(count, this.capacity));
  }
}
