/**
 * Faults on demand, to test what a client does when the API fails. This is an extension of the lab: DigitalOcean has nothing
 * like it.
 */
import { unprocessable } from "./errors";

/** The settings of a fault, as a request gives them. */
export interface FaultSpec {
  /** HTTP method, or `*` for all. */
  readonly method: string;
  /** A regular expression that must match some part of the path and query. */
  readonly path: string;
  /** The status of the answer, 400 to 599. */
  readonly status: number;
  /** The number of requests that fail; 1 by default. */
  readonly times?: number;
  readonly message?: string;
  /** The number of matching requests that succeed before the fault begins; 0 by default. */
  readonly after?: number;
}

/** A fault that hits a request. The request has no effect. */
export interface Fault {
  readonly status: number;
  readonly message: string;
}

interface Armed extends Fault {
  readonly method: string;
  readonly pattern: RegExp;
  skip: number;
  left: number;
}

/** The faults that are armed, oldest first. */
export class Faults {
  private armed: Armed[] = [];

  /** Arms a fault. @throws 422 if the path is not a regular expression. */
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
      skip: spec.after ?? 0,
      left: spec.times ?? 1,
    });
  }

  public clear(): void {
    this.armed = [];
  }

  /** The number of faults that still wait for a request. */
  public get size(): number {
    return this.armed.length;
  }

  /** Returns the fault that hits this request, if any. Each request counts only for the first fault that it matches. */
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
    return { status: fault.status, message: fault.message };
  }
}
