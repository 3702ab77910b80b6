/**
 * Fault injection: makes chosen API requests fail, to test how a client handles errors. This is not part of DigitalOcean's
 * API.
 */
import { unprocessable } from "./errors";

/** Describes which API requests should fail, and how. This is the body of `POST /lab/faults`. */
export interface FaultSpec {
  /** HTTP method, or `*` for all. */
  readonly method: string;
  /** A regular expression that must match some part of the path and query. */
  readonly path: string;
  /** The status of the response, 400 to 599. */
  readonly status: number;
  /** The number of requests that fail; 1 by default. */
  readonly times?: number;
  readonly message?: string;
  /** The number of matching requests that succeed before requests start to fail; 0 by default. */
  readonly after?: number;
  /** Whether the request takes effect although it gets the error, as after a gateway's timeout; false by default. */
  readonly executed?: boolean;
}

/** The injected error response for a request. */
export interface Fault {
  readonly status: number;
  readonly message: string;
  readonly executed: boolean;
}

interface Armed extends Fault {
  readonly method: string;
  readonly pattern: RegExp;
  skip: number;
  left: number;
}

/** The injected failures that are still waiting for matching requests, oldest first. */
export class Faults {
  private armed: Armed[] = [];

  /** Adds an injected failure. @throws 422 if `spec.path` is not a valid regular expression. */
  public add(spec: FaultSpec): void {
    let pattern: RegExp;
    try {
      pattern = new RegExp(spec.path);
    } catch {
      throw unprocessable(`${spec.path} is not a regular expression`);
    }
    this.armed.push({
      method: spec.method.toUpperCase(),
      pattern,
      status: spec.status,
      message: spec.message ?? "The lab was told to fail this request.",
      executed: spec.executed ?? false,
      skip: spec.after ?? 0,
      left: spec.times ?? 1,
    });
  }

  public clear(): void {
    this.armed = [];
  }

  /** The number of injected failures that are still waiting for a matching request. */
  public get size(): number {
    return this.armed.length;
  }

  /**
   * Returns the injected failure for this request, if any. If several failures match, only the oldest is used, and only its
   * `after` and `times` counters advance.
   */
  public hit(method: string, url: string): Fault | undefined {
    const fault = this.armed.find(
      armed => (armed.method === "*" || armed.method === method) && armed.pattern.test(url),
    );
    if (fault === undefined) return undefined;
    if (fault.skip > 0) {
      fault.skip--;
      return undefined;
    }
    fault.left--;
    if (fault.left <= 0) this.armed = this.armed.filter(armed => armed !== fault);
    return { status: fault.status, message: fault.message, executed: fault.executed };
  }
}
