/** Says in a preview what a release will do. The update that follows it repeats none of this. */
import * as pulumi from "@pulumi/pulumi";

import { printable } from "../../../common/advice";
import { describesChanges, log, logMessage } from "../../../common/log";
import { describeHold, hasHold } from "../../../common/rollback";
import { known } from "../../../common/run";
import { record } from "../../../common/run-record";
import type { Snapshot } from "../../../last-state/stacks";
import { surroundings } from "../../../surroundings/surroundings";
import { folderOf } from "../compose/load/files";
import type { StackContext } from "../context";
import type { Plan } from "../plan";
import { proxyStacks } from "../program-ingress";
import type { Request } from "../request";
import { VariableSources } from "../variable-sources";
import { Changes } from "./changes";
import { checkoutWarnings } from "./checkout";
import { passwordWarnings } from "./ineffective";
import { type LiveRelease, liveRelease, type Planner, startPlanner } from "./live";
import { reportPlannedMessages } from "./planned-messages";
import { baselineOf } from "./snapshot";

/**
 * Logs what a deployment will change, with its warnings. The ingress has its own messages for its proxy.
 * @param attempt - The trigger that changes with any input of the deployment.
 * @param request - The input of the deployment script, and its parts.
 */
export async function previewRelease(
  context: StackContext,
  plan: Plan,
  snapshot: pulumi.Output<Snapshot>,
  attempt: pulumi.Output<string>,
  request: Request,
): Promise<void> {
  if (!describesChanges()) return;

  const previewProxy = proxyStacks().get(context.resourceName);
  if (previewProxy) return previewProxy(baselineOf(await context.history)?.before, await known(snapshot));

  const planner = startPlannerIfNeeded(context, attempt, request.json);
  try {
    await logReleaseChanges(context, plan, snapshot, attempt, planner);
  } finally {
    (await planner)?.close();
  }
  await warnAboutExistingData(context, request);
}

/**
 * Logs the planner's warnings for a new stack with volumes or host paths. Such a stack may have been removed earlier, and
 * may now start on an abandoned copy. Pulumi's state has no login for a new stack, so this function waits for the cluster.
 */
async function warnAboutExistingData(context: StackContext, request: Request): Promise<void> {
  const { name, parent } = context;
  if (!pulumi.runtime.isDryRun() || !surroundings().makesOptionalRequests || (await context.history).login)
    return;
  if ((await known(request.mounts))?.new_mounts.length === 0) return;
  // The connection is unknown if the cluster does not exist yet.
  const login = await known(context.connection);
  if (!login) return;

  const turnsProxyOff = await known(context.cluster?.turnsProxyOff);
  const planner = startPlanner(name, login, await known(request.json), { turnsProxyOff });
  try {
    const { warnings } = await planner.messages();
    for (const text of warnings) void log.warn(printable(text), parent);
  } catch (error) {
    const reason = printable((error as Error).message);
    void log.info(
      `the manager cannot tell whether this stack starts on an abandoned copy: ${reason}`,
      parent,
    );
  } finally {
    planner.close();
  }
}

/**
 * Starts a dry run of the deployment on the manager, to get its warnings before the user confirms. Returns `undefined`
 * if the stack is new or unchanged, or if no confirmation follows. Uses the last deployment's SSH login, which is
 * known before Pulumi has checked the cluster.
 * @param attempt - The trigger that changes with any input of the deployment.
 * @param request - The input of the deployment script.
 */
async function startPlannerIfNeeded(
  context: StackContext,
  attempt: pulumi.Output<string>,
  request: pulumi.Output<string>,
): Promise<Planner | undefined> {
  // Without a question, the deployment itself prints the planner's warnings.
  if (!pulumi.runtime.isDryRun() || !surroundings().makesOptionalRequests) return undefined;

  const { login } = await context.history;
  if (!login || (await isUnchanged(context, attempt))) return undefined;

  const { cluster } = context;
  const update = { generation: cluster?.generation, turnsProxyOff: await known(cluster?.turnsProxyOff) };
  return startPlanner(context.name, login, await known(request), update);
}

/**
 * Logs the changes since the last successful deployment. Warns about an outdated checkout, a rollback that still
 * holds, and whatever the manager's planner reports.
 */
async function logReleaseChanges(
  context: StackContext,
  plan: Plan,
  snapshot: pulumi.Output<Snapshot>,
  attempt: pulumi.Output<string>,
  startedPlanner: Promise<Planner | undefined>,
): Promise<void> {
  const { name, parent, settingPrefix } = context;
  const info = (text: string) => void log.info(text, parent);
  const warn = (text: string) => void log.warn(text, parent);

  const history = await context.history;
  const [live, after, sources, redacted, isStackUnchanged, planner] = await Promise.all([
    liveRelease(name, history.login, known(pulumi.all([attempt, context.connection]))),
    known(snapshot),
    known(plan.sources),
    known(plan.redacted),
    isUnchanged(context, attempt),
    startedPlanner,
  ]);

  // A rollback "holds" while deployments keep the restored version. The baseline is the last successful deployment.
  const rollback = live && hasHold(live) ? live : undefined;
  const baseline = baselineOf(history);
  if (isStackUnchanged) {
    if (rollback) warn(`${name} stays ${describeHold(name, rollback)}`);
    return;
  }

  if (!after || !sources) info("cannot tell what this release changes, because an input is not known yet");
  else if (!baseline)
    info(
      "cannot tell what this release changes, because Pulumi's state lacks the last successful deployment",
    );
  else {
    const changes = new Changes(baseline, after, new VariableSources(sources));
    const lines = changes.lines.length > 0 ? changes.lines : ["changes no service's settings"];
    const text = [headingOf(baseline.touched.length > 0, rollback), ...lines].join("\n  ");
    logMessage(parent, { kind: "changes", text }, text);
    changes.warnings(settingPrefix).forEach(warn);
    if (redacted) passwordWarnings(redacted, baseline.before, after).forEach(warn);
  }

  // A rollback leaves parts of the last deployed commit live, such as its databases.
  const origins = [live, live && !rollback ? undefined : baseline?.before.origin];
  for (const origin of origins) {
    const [warning] = sources ? checkoutWarnings(folderOf(sources.files), origin) : [];
    if (!origin || !warning) continue;

    warn(warning);
    record({ kind: "checkout-warning", commit: origin.commit });
    break;
  }

  const hold = rollback && `${name} is ${describeHold(name, rollback)}`;
  if (hold && !pulumi.runtime.isDryRun()) info(hold);
  if (!live || !planner) return;
  const messages = await planner.messages().catch((error: unknown) => {
    info(
      `the manager cannot tell whether this release drops files or interrupts a service: ${printable((error as Error).message)}`,
    );
    if (hold) warn(hold);
  });
  if (messages) reportPlannedMessages(context, messages);
}

/**
 * Returns whether the last successful deployment had the same inputs, so that Pulumi will not deploy the stack again.
 * @param attempt - The trigger that changes with any input. `deployedFor` has the last successful deployment's
 * triggers.
 */
async function isUnchanged(context: StackContext, attempt: pulumi.Output<string>): Promise<boolean> {
  const { deployedFor, login } = await context.history;
  if (!deployedFor?.includes((await known(attempt)) ?? "")) return false;
  // If the cluster is in another program, a new address also deploys the stack.
  return context.cluster !== undefined || (await known(context.connection))?.host === login?.host;
}

/** Returns the line above the list of changes, which says what the changes are compared with. */
function headingOf(hasFailed: boolean, rollback?: LiveRelease): string {
  const baseline = rollback ? "the last `pulumi up` that succeeded" : "what ran before";
  if (hasFailed) return `the last deployment failed. Compared with ${baseline}, this release`;
  return rollback ? `compared with ${baseline}, this release` : "this release";
}
