/** A problem that `status` or a deployment reports, with its fix. */
export interface Problem {
  /**
   * The subject of the problem: a node name, a service name, or `swarm`. A node that the Pulumi program does not declare is
   * identified by its hostname.
   */
  readonly about: string;
  /** The problem, as a sentence. */
  readonly what: string;
  /** The fix, as a sentence. */
  readonly todo: string;
}
