/** A problem that `status` reports, with its fix. */
export interface Finding {
  /** The name of a node or of a service, or `swarm`. For a node that is not in the program it is the hostname. */
  readonly about: string;
  /** The problem, as a sentence. */
  readonly what: string;
  /** The fix, as a sentence. */
  readonly todo: string;
}
