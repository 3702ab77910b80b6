/** What the managers know about the swarm's nodes. The CLI loads this file too, so it imports no library. */

/** A node as nodes-program/src/checks/members.py describes it. */
export interface ListedNode {
  readonly id: string;
  /** The value of the node's name label, or an empty string if the node has none. */
  readonly name: string;
  readonly hostname: string;
  /** A node counts as a manager only while it is a member of the Raft group. */
  readonly role: "manager" | "worker";
  /** Whether the node is ready and, if it is a manager, reachable from the other managers. */
  readonly works: boolean;
  /** Whether the managers that work keep a leader without this node. */
  readonly isSpare: boolean;
  /** A manager's `ip:port`. Empty for a worker. */
  readonly address: string;
  /**
   * What the reporting manager has found at that address: `closed` if the host has refused the connection, and `silent`
   * if the host has not responded. Only the managers that do not work are checked.
   */
  readonly port: "open" | "closed" | "silent" | "unchecked";
}

/** How long after the start of its engine a node counts as starting. The scripts' `WAIT_SECONDS` has the same value. */
export const START_SECONDS = 60;

/**
 * How far a node's clock may differ from a manager's. Docker backdates a new certificate by one hour, so a node whose
 * clock is further behind cannot join: https://github.com/moby/swarmkit/blob/v2.0.0/ca/certificates.go (CertBackdate)
 */
export const MAX_CLOCK_DIFFERENCE_SECONDS = 3000;
