/** The findings that hazards.ts judges, and their messages. The CLI reads compose files too, so this file loads nothing. */
import type { ValidationError } from "../../common/errors";
import type { Tree } from "./compose/tree";

/**
 * Evidence that a stack loses something, leaks something or gives a wrong result. A new hazard is refused. A hazard that
 * already runs is only a warning, so that a hotfix stays possible. `reason` is the text of both messages: it gives the
 * safe edit first, and then the way to consent.
 */
export interface Hazard extends ValidationError {
  /** Names the rule, such as `frozen-code`. Pulumi's state stores `rule`, `service` and `subject`, so never rename a rule. */
  readonly rule: string;
  /** The service's key in the translated file. Absent if the hazard belongs to the whole stack. */
  readonly service?: string;
  /** Tells the hazards of one rule and service apart, such as a mount's target. The same on every machine. */
  readonly subject: string;
  /** Set if the user has consented, and should still be reminded. Such a hazard is only a warning. */
  readonly isAllowed?: boolean;
  /** Set if the fault lies in the checkout or the cluster, and not in the stack's commit, so that no revert needs it. */
  readonly isOfCheckout?: boolean;
  /** LEGACY: set if version 0.13.0 may not have recognized the hazard, and so may have deployed it without a record. */
  readonly isNewlyKnown?: boolean;
  /**
   * LEGACY: returns whether the hazard was in a deployment whose version could not record it. Versions up to 0.12.0
   * recorded no hazards. By default, that is assumed if the deployment had the service.
   */
  readonly wasIn?: (deployed: DeployedBefore) => boolean;
  /** Returns whether the hazard is only a warning, given the services of the last successful deployment. */
  readonly isHarmlessAfter?: (services: readonly string[]) => boolean;
}

/** What Pulumi's state knows about a service in the last successful deployment. */
export interface DeployedBefore {
  /** The keys of all services in that deployment. */
  readonly services: readonly string[];
  /** The translated service, with its secrets. Absent after a failed deployment, which leaves only hashes. */
  readonly definition?: Tree;
  /** Returns whether a key such as `volumes` or `deploy.labels` had its present value. */
  hasSameSetting(key: string): boolean;
  hasSameVariable(name: string): boolean;
}

/** This entry in a deployment's list of hazards says that the list includes those that are `isNewlyKnown`. */
export const COMPLETE_LIST = "rules 2";

/** Returns each message once. Several services may share a hazard. */
export const messagesOf = (hazards: readonly Hazard[]): ValidationError[] => [
  ...new Map(hazards.map(({ path, reason }) => [path + reason, { path, reason }])).values(),
];

export const warningsOf = (hazards: readonly Hazard[]): string[] =>
  messagesOf(hazards).map(({ path, reason }) => `${path}: ${reason}`);
