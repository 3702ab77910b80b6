/** Uploads the deployment scripts to the manager. */
import { isDeepStrictEqual } from "node:util";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { oncePerRun } from "../../common/run";
import { SilenceWatch } from "../../ssh/silence";
import { ARCHIVE, scriptArchive } from "../../swarm/commands/script-copy";
import type { StackContext } from "./context";
import { replaceOnNewSwarm } from "./triggers";

/**
 * Returns the folder on the manager that holds a stack's scripts. Each stack has its own folder, because one stack may
 * upload its scripts while another stack's scripts are running.
 */
export const scriptFolderOf = (stack: string): string => `swarm-stacks/${stack}`;

/**
 * Uploads the scripts if `needsScripts` is true. The manager may lack the scripts despite an earlier upload, because
 * the cluster's address may have moved to another manager since.
 */
export function uploadScripts(
  context: StackContext,
  attempt: pulumi.Output<string>,
  needsScripts: pulumi.Output<boolean>,
): pulumi.Resource {
  const { resourceName, name, parent, cluster, connection, history } = context;
  const triggers = pulumi
    .all([attempt, needsScripts])
    .apply(async ([next, isNeeded]) => uploadTriggers(next, isNeeded, (await history).uploadedFor));
  const copied = new remote.CopyToRemote(
    `${resourceName}-stack-scripts`,
    {
      connection,
      source: scriptArchive(),
      remotePath: `${scriptFolderOf(name)}/${ARCHIVE}`,
      triggers,
    },
    {
      parent,
      protect: false,
      dependsOn: cluster?.dependencies(),
      replaceOnChanges: replaceOnNewSwarm(cluster),
    },
  );
  watchManager(context, attempt, copied);
  return copied;
}

/** Returns triggers that differ from the `last` triggers exactly if the upload is needed. */
function uploadTriggers(attempt: string, isNeeded: boolean, last?: readonly string[]): string[] {
  if (last && !isNeeded) return [...last];
  // A reverted change repeats the trigger of an earlier attempt, which may have been the last to upload the scripts.
  return isDeepStrictEqual(last, [attempt]) ? [attempt, "again"] : [attempt];
}

/** All stacks share one watch, so that they warn only once. */
const silence = oncePerRun(() => new SilenceWatch());

/** Warns if the manager does not respond to SSH while the upload of the scripts is waiting for it. */
function watchManager(
  { connection, cluster }: StackContext,
  attempt: pulumi.Output<string>,
  copied: pulumi.Resource,
): void {
  if (pulumi.runtime.isDryRun()) return;
  // The upload begins when `attempt` has resolved, which is after the images are built.
  pulumi.output({ login: connection, sshFrom: cluster?.sshFrom, attempt }).apply(({ login, sshFrom }) => {
    // `begin` starts the watch, and returns the function that ends it. The URN resolves when the upload has finished.
    const { host, port = 22 } = login.proxy ?? login;
    copied.urn.apply(silence().begin({ host, port, sshFrom: login.proxy ? undefined : sshFrom }));
  });
}
