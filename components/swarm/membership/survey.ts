/** Decides whether an update must ask the managers before its joins, and which hosts it asks. */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { log } from "../../common/log";
import { known } from "../../common/run";
import type { SwarmNode } from "../../nodes/node";
import { surroundings } from "../../surroundings/surroundings";
import type { SwarmContext } from "../commands/context";
import { rejoinTriggerOf } from "../resolve";
import { type Failure, listFailures, type Survey, surveySwarm } from "./ask-managers";
import { demoteDeadPredecessors, repairEngines } from "./before-join";
import type { Bootstrap } from "./bootstrap";
import { hasJoined, hostsToAsk } from "./joined-hosts";
import { mayRepair } from "./repair-host";

/**
 * Returns whether this update forms the swarm for the first time. The report of the initialisation then has the current
 * tokens, and no host needs a repair.
 */
export async function isFirstUpdate({ last, settings, args, isNew }: SwarmContext): Promise<boolean> {
  // A restore starts a rotation of the root CA, which replaces the tokens.
  if ((await last).generations.length > 0 || args.backup?.restore) return false;
  return !mayRepair(settings) || ((await known(isNew)) ?? true);
}

/**
 * Returns what the managers report for a node's join. The result is `undefined` if this update does not run that join, if
 * the swarm is new, or if no manager has responded. A preview does not ask, so its result is unknown. Secret.
 */
export type SurveyFor = (node: SwarmNode) => pulumi.Output<Survey | undefined>;

/**
 * Asks the managers for the nodes and the join tokens, once, as soon as this update runs any join in an existing swarm.
 * The report is not stored, so each attempt acts on present facts. The first manager gets the report only when no dead
 * predecessor votes any more.
 */
export function surveyBeforeJoins(context: SwarmContext, bootstrapped: pulumi.Output<Bootstrap>): SurveyFor {
  let survey: ReturnType<typeof takeSurvey> | undefined;

  // Each node decides by itself, because a droplet with block volumes is replaced only after the first manager's join.
  const surveyFor = async (node: SwarmNode) => {
    if (!surroundings().reachesHosts || (await isFirstUpdate(context))) return undefined;
    if ((await hasJoined(context, node)) && !(await mustJoinAgain(context, node))) return undefined;

    const report = await known(bootstrapped);
    if (pulumi.runtime.isDryRun() || !report) return pulumi.unknown;

    survey ??= takeSurvey(context, report);
    const result = await survey;
    if (result && node === context.firstManager)
      await demoteDeadPredecessors(context, result, report.clusterId);
    return result;
  };
  return node => pulumi.secret(surveyFor(node)) as pulumi.Output<Survey | undefined>;
}

/** @throws UserError if `generation` or `reconcile` has changed, and no manager has a leader. */
async function takeSurvey(
  context: SwarmContext,
  { hostname, clusterId }: Bootstrap,
): Promise<Survey | undefined> {
  const repeats = await Promise.all(context.args.nodes.map(node => mustJoinAgain(context, node)));
  const isRepair = repeats.includes(true) && mayRepair(context.settings);
  const ask = async () => surveySwarm(await hostsToAsk(context, hostname), clusterId, isRepair);

  let result = await ask();
  if (Array.isArray(result) && isRepair && (await repairEngines(context, clusterId))) result = await ask();
  if (!Array.isArray(result)) return result;
  if (isRepair) throw new UserError(noRepairError(result));

  // The only manager may be replaced because it refuses logins. Its successor can still join.
  void log.warn(lastTokensWarning(result), context.parent);
  return undefined;
}

/** Returns whether `generation` or `reconcile` has changed since a node's last join. */
async function mustJoinAgain({ last, settings }: SwarmContext, { name }: SwarmNode): Promise<boolean> {
  const { join } = (await last).node(name);
  return join !== undefined && join.rejoinTrigger !== rejoinTriggerOf(settings);
}

function noRepairError(failures: readonly Failure[]): string {
  if (failures.every(({ isUnreachable }) => isUnreachable))
    return (
      `no node was repaired or restarted, because this machine's \`ssh\` could not log in to any manager:${listFailures(failures)}\n` +
      "Check that OpenSSH's client is installed, and run `digitalocean-swarm status`"
    );
  return (
    `no node was taken out of the swarm, because no manager has reported a leader:${listFailures(failures)}\n` +
    "Run `digitalocean-swarm status`, and bring back more than half of the managers. " +
    'If that is not possible, follow "The quorum is lost" in docs/recovery.md'
  );
}

function lastTokensWarning(failures: readonly Failure[]): string {
  return `new nodes use the join tokens of the last update, because no manager has reported the current tokens:${listFailures(failures)}`;
}
