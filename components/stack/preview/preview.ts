/** Says in a preview what a release will do. The update that follows it repeats none of this. */
import * as pulumi from "@pulumi/pulumi";

import { log } from "../../common/log";
import { describeHold, holds } from "../../common/rollback";
import { known } from "../../common/run";
import type { Snapshot } from "../../last-state/stacks";
import { folderOf } from "../compose/load/files";
import type { StackContext } from "../context";
import { proxyStacks } from "../own-ingress";
import type { Plan } from "../plan";
import { Changes } from "./changes";
import { checkoutWarnings } from "./checkout";
import { type LiveRelease, liveRelease } from "./live";
import { baselineOf } from "./snapshot";
import { VariableSources } from "./variable-sources";

/** @param attempt - The trigger that changes with any input of the deployment. */
export async function previewRelease(
  context: StackContext,
  plan: Plan,
  snapshot: pulumi.Output<Snapshot>,
  attempt: pulumi.Output<string>,
): Promise<void> {
  const { name, resourceName, parent, settingPrefix } = context;
  if (!pulumi.runtime.isDryRun() || proxyStacks().has(resourceName)) return;
  const say = (text: string) => void log.info(text, parent);
  const warn = (text: string) => void log.warn(text, parent);

  const history = await context.history;
  const [live, after, sources, isKept] = await Promise.all([
    liveRelease(name, history.login, known(pulumi.all([attempt, context.connection]))),
    known(snapshot),
    known(plan.sources),
    isUnchanged(context, attempt),
  ]);
  const rollback = live && holds(live) ? live : undefined;
  // The manager decides whether a release ends it.
  if (rollback) warn(`${name} ${isKept ? "stays" : "is"} ${describeHold(name, rollback)}`);
  if (isKept) return;

  const baseline = baselineOf(history);
  if (!after || !sources) say("cannot tell what this release changes, because an input is not known yet");
  else if (!baseline)
    say("cannot tell what this release changes, because Pulumi's state lacks the last successful one");
  else {
    const changes = new Changes(baseline, after, new VariableSources(sources));
    const lines = changes.lines.length > 0 ? changes.lines : ["changes no service's settings"];
    say([headingOf(baseline.touched.length > 0, rollback), ...lines].join("\n  "));
    changes.warnings(settingPrefix).forEach(warn);
  }

  // A rollback leaves parts of the last deployed commit live, such as its databases.
  const origins = [live, live && !rollback ? undefined : baseline?.before.origin];
  const [stale] = sources ? origins.flatMap(origin => checkoutWarnings(folderOf(sources.files), origin)) : [];
  if (stale) warn(stale);
}

async function isUnchanged(context: StackContext, attempt: pulumi.Output<string>): Promise<boolean> {
  const { deployedFor, login } = await context.history;
  if (!deployedFor?.includes((await known(attempt)) ?? "")) return false;
  // If the cluster is in another program, a new address also deploys the stack.
  return context.cluster !== undefined || (await known(context.connection))?.host === login?.host;
}

function headingOf(hasFailed: boolean, rollback?: LiveRelease): string {
  const baseline = rollback ? "the last `pulumi up` that succeeded" : "what ran before";
  if (hasFailed) return `the last release failed. Compared with ${baseline}, this release`;
  return rollback ? `compared with ${baseline}, this release` : "this release";
}
