import type { Leftover } from "../../account/leftovers";
import type { Finding } from "./advice";
import type { Path } from "./drift/difference";

/** The problems found in the account, or the reason why the account was not checked. */
export interface AccountView {
  readonly findings: readonly Finding[];
  readonly unasked?: string;
  /** The cluster's droplets and firewalls that Pulumi's state lacks. Unlike `findings`, they explain no other problem. */
  readonly leftovers?: readonly Leftover[];
  readonly notes?: readonly Finding[];
  /** The names of the droplets that a running or interrupted deployment may be adding to the swarm, or removing. */
  readonly deploying?: readonly string[];
  /** The names of the nodes whose droplets are known to be running. */
  readonly running?: readonly string[];
  /** The paths that the findings block. A failed probe of such a path needs no report. */
  readonly blocked?: readonly Path[];
  /** Why single resources were not compared. */
  readonly unchecked?: readonly string[];
  /** Whether the token in the state has expired, and the configuration has a token that works. */
  readonly hasNewToken?: boolean;
}
