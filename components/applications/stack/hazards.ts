/**
 * Refuses a stack's new hazards, and warns of those that already run.
 *
 * Each deployment lists its hazards in its secret input, which is no trigger. The list therefore changes only together
 * with the stack, and preview/snapshot.ts keeps it through a failed deployment. A new swarm does not affect the list.
 */
import { raise } from "../../common/errors";
import { log } from "../../common/log";
import { hasHold } from "../../common/rollback";
import type { ServiceSnapshot, Snapshot, StackHistory } from "../../last-state/stacks";
import type { Compose } from "./compose/compose";
import { getOwnProperty, treeOf } from "./compose/tree";
import type { StackContext } from "./context";
import { COMPLETE_LIST, type Hazard, messagesOf, warningsOf } from "./hazard";
import { liveRelease } from "./preview/live";
import { baselineOf, changedKeys, hasNeverBegun, snapshotOf } from "./preview/snapshot";
import { isRecovered } from "./recovery";
import { isRestored, restoreAdvice } from "./restored";

const idOf = ({ rule, service = "", subject }: Hazard): string => `${rule} ${service} ${subject}`;

/** LEGACY: this entry in `earlier_hazards` says that one of those deployments had no `COMPLETE_LIST`. */
const INCOMPLETE_LIST = "rules 1";

/** Returns whether a deployment's list has a hazard, or `undefined` if its version could not record that hazard. */
function isListed(hazard: Hazard, list?: readonly string[]): boolean | undefined {
  if (list?.includes(idOf(hazard))) return true;
  return list && (!hazard.isNewlyKnown || list.includes(COMPLETE_LIST)) ? false : undefined;
}

/** What a deployment records about hazards. */
export type HazardRecord = Pick<Snapshot, "hazards" | "earlier_hazards">;

/**
 * Logs a warning for each hazard that already runs, or that returns with a revert, a recovery or a restore.
 * @throws InvalidArgsError that lists the other hazards.
 */
export async function refuseNewHazards(
  context: StackContext,
  compose: Compose,
  hazards: readonly Hazard[],
): Promise<HazardRecord> {
  const history = await context.history;
  const notDeployed = hazards.filter(
    hazard =>
      !hazard.isAllowed && !alreadyRuns(hazard, compose, history) && !isReverted(hazard, compose, history),
  );
  const added = await withoutRolledBack(notDeployed, context);

  if (added.length > 0 && !(await isRecovered(context)) && !(await isRestored(context, compose))) {
    const errors = messagesOf(added);
    raise(context.errorPrefix, errors, hasNeverBegun(history) ? await restoreAdvice(context) : undefined);
  }

  for (const warning of warningsOf(hazards)) void log.warn(warning, context.parent);
  const { hazards: last, earlier_hazards: earlier } = baselineOf(history)?.before ?? {};
  const lastIds = last?.includes(COMPLETE_LIST)
    ? last.filter(id => id !== COMPLETE_LIST)
    : last && [...last, INCOMPLETE_LIST];
  return {
    hazards: [...new Set([...hazards.map(idOf), COMPLETE_LIST])].sort(),
    earlier_hazards: lastIds && earlier && [...new Set([...lastIds, ...earlier])].sort(),
  };
}

/** Returns whether a hazard was in the release before the last one, to which `git revert` returns. */
function isReverted(hazard: Hazard, { file, contents }: Compose, history: StackHistory): boolean {
  const previous = history.hasSucceeded ? history.savedMounts?.attempts?.before : undefined;
  if (!previous || hazard.isOfCheckout) return false;

  // LEGACY: that release may not have recorded the hazard, but the same services have the same hazards.
  return (
    isListed(hazard, previous.hazards) ??
    changedKeys(previous.services, snapshotOf({ compose: file, contents }).services).length === 0
  );
}

/** Leaves out the hazards that a `rollback` has brought back, so that the user can revert the faulty commit. */
async function withoutRolledBack(hazards: Hazard[], { name, history }: StackContext): Promise<Hazard[]> {
  const last = await history;
  const earlier = baselineOf(last)?.before.earlier_hazards;
  const neverRan = hazards.filter(
    hazard =>
      hazard.isOfCheckout === true ||
      (earlier &&
        !earlier.includes(idOf(hazard)) &&
        !(hazard.isNewlyKnown && earlier.includes(INCOMPLETE_LIST))),
  );
  if (neverRan.length === hazards.length) return hazards;

  const live = await liveRelease(name, last.login, Promise.resolve());
  return live && hasHold(live) ? neverRan : hazards;
}

function alreadyRuns(hazard: Hazard, compose: Compose, history: StackHistory): boolean {
  const { before, accepted } = baselineOf(history) ?? {};
  // If the state does not tell what runs, a refusal could block a hotfix or a recovery.
  if (!before || accepted?.includes(idOf(hazard))) return true;
  if (hazard.isHarmlessAfter?.(Object.keys(before.services))) return true;
  return isListed(hazard, before.hazards) ?? ranUnrecorded(hazard, compose, before, history);
}

/** LEGACY: returns whether a hazard was in the deployment `before`, whose version of this package could not record it. */
function ranUnrecorded(
  { service, wasIn = () => true }: Hazard,
  { file, contents }: Compose,
  before: Snapshot,
  { deployment }: StackHistory,
): boolean {
  const key = service ?? "";
  const former = getOwnProperty(before.services, key);
  if (service === undefined ? Object.keys(before.services).length === 0 : !former) return false;

  const present = getOwnProperty(snapshotOf({ compose: file, contents }).services, key);
  return wasIn({
    services: Object.keys(before.services),
    definition: deployment && treeOf(getOwnProperty(treeOf(treeOf(deployment.compose).services), key)),
    hasSameSetting: name =>
      getOwnProperty(former?.settings, name) === getOwnProperty(present?.settings, name),
    hasSameVariable: name => variableOf(former, name) === variableOf(present, name),
  });
}

/** Returns the hash of a variable in a service's environment, or else in an env file that the service mounts. */
function variableOf(service: ServiceSnapshot | undefined, name: string): string | undefined {
  const places = [service?.variables, ...Object.values(service?.envFiles ?? {})];
  return places.map(variables => getOwnProperty(variables, name)).find(Boolean);
}
