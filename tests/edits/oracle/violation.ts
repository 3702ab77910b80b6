export type ViolationKind =
  | "writer misses data"
  | "reader misses data"
  | "external volume is not found"
  | "absent external volume is created"
  | "mount is dropped without permission"
  | "database gets a second server"
  | "writer is spread"
  | "two stacks own a volume"
  | "record without a volume"
  | "server does not run"
  | "site is down"
  | "one-off is not awaited"
  | "broken release is green"
  | "pre_start is skipped"
  | "pre_start runs again"
  | "pre_start is not repeated"
  | "one-off is skipped"
  | "one-off runs again"
  | "refusal changes the swarm"
  | "refusal without a reason"
  | "failure without a reason"
  | "advice does not work"
  | "taking back does not work"
  | "command fails"
  | "rollback does not hold"
  | "live record is wrong"
  | "script crashes";

/** A broken rule. Any other error is a problem of the test or of the lab. */
export class Violation extends Error {
  public override readonly name = "Violation";

  /** @param service - The affected service, such as `a.web`. */
  public constructor(
    public readonly kind: ViolationKind,
    detail: string,
    public readonly service?: string,
  ) {
    super(`${kind}: ${detail}`);
  }
}
