import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { logMessage } from "../../common/log";
import { known } from "../../common/run";
import type { Deployment, Snapshot } from "../../last-state/stacks";
import { relayWarnings } from "../../swarm/commands/result";
import type { Upload } from "./build/upload";
import type { Compose } from "./compose/compose";
import type { StackContext } from "./context";
import { deployCommandLine } from "./deploy-command";
import { closeLogins, logInEarly, usableLogins } from "./early-logins";
import { saveMounts } from "./mounts";
import type { Plan } from "./plan";
import { previewRelease } from "./preview/preview";
import { snapshotOf } from "./preview/snapshot";
import { type Request, requestOf, stdinOf } from "./request";
import { uploadScripts } from "./script-upload";
import { replaceOnNewSwarm, triggersOf } from "./triggers";

export interface DeployCommand {
  readonly command: remote.Command;
  /** The trigger that changes with any input. The Command's outputs lack this trigger if Pulumi has skipped the deployment. */
  readonly attempt: pulumi.Output<string>;
}

/**
 * Creates the Command that deploys the stack. Every change replaces the Command, and Pulumi deletes the old one first.
 * A failed deployment therefore leaves no Command in the state, so the next `pulumi up` deploys again, even if the user
 * has reverted the change.
 *
 * @param removal - The Command that removes the stack. It must be in Pulumi's state before anything is deployed.
 */
export function deploy(context: StackContext, plan: Plan, removal: pulumi.Resource): DeployCommand {
  const { resourceName, parent, connection, history } = context;
  const request = requestOf(context, plan);
  const triggers = triggersOf(context, plan, request);
  const snapshot = plannedSnapshot(plan, request);
  plan.redacted.apply(compose => logServices(context, compose));

  const previewed = previewRelease(context, plan, snapshot, triggers.attempt, request);
  // Each resource of the release has a part of this value as an input, and so waits until the manager is prepared.
  const { attempt, needsScripts } = triggers.attempt.apply(async next => ({
    attempt: next,
    ...(await prepareManager(context, await plan.upload, next, previewed)),
  }));
  const copied = uploadScripts(context, attempt, needsScripts);
  const images = plan.real.apply(({ savedImages }) => savedImages);
  const savedMounts = saveMounts(context, request.mounts, snapshot, images, attempt, copied);

  const command = new remote.Command(
    `${resourceName}-stack-deploy`,
    {
      connection,
      create: previewed.then(() => deployCommandLine(context)),
      stdin: stdinOf(context, request),
      triggers: [...triggers.visible, attempt],
      logging: remote.Logging.Stderr,
      addPreviousOutputInEnv: false,
    },
    {
      parent,
      protect: false,
      dependsOn: [removal, copied, savedMounts],
      deleteBeforeReplace: true,
      // Redeploy only when the triggers change. In particular, `create` contains the names of other stacks that were
      // removed, and removing another stack must not redeploy this one.
      ignoreChanges: ["create", "stdin"],
      replaceOnChanges: replaceOnNewSwarm(context.cluster),
    },
  );

  relayWarnings(
    command,
    history.then(last => last.deployedFor),
  );
  return { command, attempt };
}

/** Returns the snapshot that a preview compares with the last deployment. Both snapshots are read from JSON. */
function plannedSnapshot({ real }: Plan, { settings }: Request): pulumi.Output<Snapshot> {
  const { redeploy, prune } = settings;
  const { file, contents, origin, hazardRecord, envSources } = real;
  return pulumi
    .jsonStringify({
      compose: file,
      contents,
      redeploy,
      prune,
      origin,
      hazards: hazardRecord.hazards,
      earlier_hazards: hazardRecord.earlier_hazards,
      env_sources: envSources,
      build_salt: real.buildSalt,
    })
    .apply(json => snapshotOf(JSON.parse(json) as Deployment));
}

/**
 * Tells the CLI's `deploy` which service names it may print without the stack's prefix. A name that a volume shares
 * is left out, because `deleteData` needs the full name.
 */
function logServices({ name, parent }: StackContext, { file }: Compose): void {
  const text = Object.keys(file.services)
    .filter(service => !(service in file.volumes))
    .join(" ");
  if (text) logMessage(parent, { source: name, kind: "services", text });
}

/**
 * Sends the built images to the cluster's image store, and finds out whether the scripts must be uploaded.
 * The deploy Command waits for the result, so a failed build leaves the old Command in the state.
 * @param attempt - Identifies this deployment's inputs. The stack is unchanged if the last successful deployment had
 * the same trigger.
 * @param previewed - Resolves once the release's changes and warnings have been logged.
 */
async function prepareManager(
  context: StackContext,
  upload: Upload | undefined,
  attempt: string,
  previewed: Promise<void>,
): Promise<{ needsScripts: boolean }> {
  const isUnchanged = (await context.history).deployedFor?.includes(attempt);
  const early = isUnchanged ? {} : await logInEarly(context, upload);
  try {
    await previewed;
    if (isUnchanged) return { needsScripts: false };

    const { store, scripts } = await usableLogins(context, early);
    // An Output would make the stack depend on the node pools.
    const login = upload && (await known(context.connection));
    if (login) await upload.send(login, store);
    return { needsScripts: !(await scripts?.areOnManager()) };
  } finally {
    closeLogins(early);
  }
}
