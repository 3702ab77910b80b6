/** Decides whether an update must ask the managers before its joins, and which hosts it asks. */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { log } from "../../common/log";
import { known } from "../../common/run";
import type { SwarmNode } from "../../nodes/node";
import { surroundings } from "../../surroundings/surroundings";
import type { SwarmContext } from "../commands/context";
import { rejoinTriggerOf } from "../released-states";
import { type Failure, type Survey, surveySwarm } from "./ask-managers";
import type { Bootstrap } from "./bootstrap";
import { hasJoined, hostsToAsk } from "./joined-hosts";

/**
 * Returns whether this update forms the swarm for the first time. The report of the initialisation then has the current
 * tokens, and no host needs a repair.
 */
export async function isFirstUpdate({ last, settings, args, isNew }: SwarmContext): Promise<boolean> {
  // A restore starts a rotation of the root CA, which replaces the tokens.
  if ((await last).generations.length > 0 || args.backup?.restore) return false;
  return !mayRepair(settings) || ((await known(isNew)) ?? true);
}

/** Only `generation` or `reconcile` can take a host out of its swarm. */
export function mayRepair({ generation, reconcile }: SwarmContext["settings"]): boolean {
  return generation > 0 || reconcile !== "";
}

/**
 * Returns what the managers report for a node's join. The result is `undefined` if this update does not run that join, if
 * the swarm is new, or if no manager has responded. A preview does not ask, so its result is unknown. Secret.
 */
export type SurveyFor = (node: SwarmNode) => pulumi.Output<Survey | undefined>;

/**
 * Asks the managers for the nodes and the join tokens, once, as soon as this update runs any join in an existing swarm.
 * The report is not stored, so each attempt acts on present facts.
 */
export function surveyBeforeJoins(context: SwarmContext, bootstrapped: pulumi.Output<Bootstrap>): SurveyFor {
  let survey: ReturnType<typeof takeSurvey> | undefined;

  // Each node decides by itself, because a droplet with block volumes is replaced only after the first manager's join.
  const surveyFor = async (node: SwarmNode) => {
    if (!surroundings().reachesHosts || (await isFirstUpdate(context))) return undefined;
    if ((await hasJoined(context, node)) && !(await mustJoinAgain(context, node))) return undefined;

    survey ??= takeSurvey(context, bootstrapped);
    return survey;
  };
  return node => pulumi.secret(surveyFor(node)) as pulumi.Output<Survey | undefined>;
}

/** @throws UserError if `generation` or `reconcile` has changed, and no manager has a leader. */
async function takeSurvey(
  context: SwarmContext,
  bootstrapped: pulumi.Output<Bootstrap>,
): Promise<Survey | typeof pulumi.unknown | undefined> {
  const report = await known(bootstrapped);
  if (pulumi.runtime.isDryRun() || !report) return pulumi.unknown;

  const repeats = await Promise.all(context.args.nodes.map(node => mustJoinAgain(context, node)));
  const isRepair = repeats.includes(true) && mayRepair(context.settings);
  const result = await surveySwarm(await hostsToAsk(context, report.hostname), report.clusterId, isRepair);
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

const listOf = (failures: readonly Failure[]): string =>
  failures.map(({ name, reason }) => `\n  - ${name}: ${reason}`).join("");

function noRepairError(failures: readonly Failure[]): string {
  if (failures.every(({ isUnreachable }) => isUnreachable))
    return (
      `no node was repaired or restarted, because this machine's \`ssh\` could not log in to any manager:${listOf(failures)}\n` +
      "Check that OpenSSH's client is installed, and run `digitalocean-swarm status`"
    );
  return (
    `no node was repaired or restarted, because no manager has reported a leader:${listOf(failures)}\n` +
    "Run `digitalocean-swarm status`, and bring back more than half of the managers. " +
    'If that is not possible, follow "The quorum is lost" in docs/recovery.md'
  );
}

function lastTokensWarning(failures: readonly Failure[]): string {
  return `new nodes use the join tokens of the last update, because no manager has reported the current tokens:${listOf(failures)}`;
}
