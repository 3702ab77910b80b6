/** DigitalOcean's two rate limits, per hour and per minute, as sliding windows. */

/** The state of the limits, for the headers of a response. */
export interface RateState {
  readonly limited: boolean;
  /** Requests allowed per hour. */
  readonly limit: number;
  /** Requests left in this hour; 0 if the request exceeds either limit. */
  readonly remaining: number;
  /** The time at which the oldest request of the last hour stops counting, in seconds since the epoch. */
  readonly reset: number;
  /** Seconds to wait before the next request, at least 1; only if `limited`. */
  readonly retryAfter?: number;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;

/** Counts API requests and detects those that exceed a rate limit. */
export class RateLimit {
  /** The times of the last hour's requests, oldest first, in milliseconds since the epoch. */
  private times: number[] = [];

  /** @param now - The clock, in milliseconds since the epoch. */
  public constructor(
    private readonly perMinute: number,
    private readonly perHour: number,
    private readonly now: () => number = Date.now,
  ) {}

  /** Counts a request. Rejected requests are not counted, so a client that waits for `retryAfter` is accepted again. */
  public take(): RateState {
    const now = this.now();
    this.times = this.times.slice(this.firstAfter(now - HOUR_MS));
    const minuteStart = this.firstAfter(now - MINUTE_MS);
    const inMinute = this.times.length - minuteStart;
    const overHour = this.times.length >= this.perHour;
    const overMinute = inMinute >= this.perMinute;
    const limited = overHour || overMinute;
    if (!limited) this.times.push(now);
    const state = {
      limited,
      limit: this.perHour,
      // DigitalOcean documents that `remaining` is also 0 when only the per-minute limit is exceeded.
      remaining: limited ? 0 : this.perHour - this.times.length,
      reset: Math.ceil(((this.times[0] ?? now) + HOUR_MS) / 1000),
    };
    if (!limited) return state;
    const free = overHour ? (this.times[0] ?? now) + HOUR_MS : (this.times[minuteStart] ?? now) + MINUTE_MS;
    return { ...state, retryAfter: Math.max(1, Math.ceil((free - now) / 1000)) };
  }

  /** Returns the index of the first request after `time`. The times are sorted. */
  private firstAfter(time: number): number {
    let low = 0;
    let high = this.times.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.times[middle] ?? Infinity) > time) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
