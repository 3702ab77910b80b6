import { createHmac } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { logMessage, stackForAdvice, usesSeparators } from "../common/log";
import { quote } from "../common/quote";
import { known, oncePerRun } from "../common/run";
import type { Deployment } from "../last-state/stacks";
import { httpRanges } from "../network/ports";
import type { ProgramCluster } from "../ssh/access";
import { SilenceWatch } from "../ssh/silence";
import { relayWarnings } from "../swarm/commands/result";
import { ARCHIVE, scriptArchive } from "../swarm/commands/script-copy";
import type { Compose } from "./compose/compose";
import { mapValues } from "./compose/tree";
import type { StackContext } from "./context";
import { foldersForManager } from "./folders";
import { loginsIn } from "./logins";
import { mountsOf, saveMounts } from "./mounts";
import type { Plan } from "./plan";
import { confirmed } from "./preview/confirmation";
import { previewRelease } from "./preview/preview";
import { snapshotOf } from "./preview/snapshot";

/**
 * The deployment script extends `timeoutSeconds` by the waits that the compose file asks for, such as `stop_grace_period`.
 * This is the upper limit of that extension, in seconds. See scripts/deploy/plan/order.py.
 */
const MAX_EXTRA_SECONDS = 3600;
/** What counts as open if the cluster is in another program. */
const ALL_PORTS = { toAll: ["1-65535/tcp"], toSome: [] };

/**
 * Returns a short HMAC of a value. It changes with the value, but reveals nothing to anyone who lacks the SSH private key.
 */
type VersionOf = (value: unknown) => string;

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
  const { resourceName, name, args, parent, connection, seconds } = context;
  const { real, redacted, upload } = plan;
  const { redeploy = "", prune = true, rollback = true } = args;
  const registries = pulumi
    .output({ named: args.registries ?? [], config: args.dockerConfig })
    .apply(({ named, config }) => [
      ...named,
      ...(config === undefined ? [] : loginsIn(config, context.errorPrefix)),
    ]);

  // A further key would deploy the stacks of earlier versions again.
  const settings = {
    redeploy,
    prune,
    rollback,
    seconds,
    ...(args.readinessCheck && { readiness_check: true }),
  };
  const desired = {
    ...settings,
    owner: context.owner,
    compose: real.file,
    contents: real.contents,
    hidden: real.hidden,
    registries,
  };

  // `release`, `plain`, `built`, the mounts and the local folders are sent on stdin but left out of the triggers, because they only
  // affect how a change is applied. For example, editing only `depends_on` does not redeploy the stack. Neither does
  // editing the files in a local folder whose bind mount was replaced by a volume.
  const { release, plain, imageSources, origin } = real;
  const mounts = real.apply(async ({ file }) => mountsOf(name, file, await context.history));
  const details = {
    release,
    plain,
    built: imageSources.apply(Object.keys),
    sources: imageSources,
    // Not a trigger either: a commit that changes no input deploys nothing.
    origin,
    // Without an ingress, these ports and the manager's address make up the stack's URLs.
    http_ranges: pulumi.output(context.openPorts).apply(open => httpRanges(open ?? ALL_PORTS)),
    setting_prefix: context.settingPrefix,
    // The record of a release stores only values that these files show. The second is that of the last deployment.
    shown: redacted.apply(async ({ file }) => [
      file,
      ...((await context.history).deployedFor ?? []).slice(0, 1),
    ]),
  };

  const request = pulumi
    .all([desired, real.apply(compose => foldersForManager(name, compose)), mounts, details])
    .apply(parts => JSON.stringify(Object.assign({}, ...parts)));

  // The address resolves only after the whole cluster. The preview does not need the address, and must not wait for it.
  const stdin = pulumi
    .all([request, connection.host])
    .apply(([json, address]) => JSON.stringify({ ...(JSON.parse(json) as object), address }));

  // The hashes in the triggers are keyed with the SSH private key. If the cluster is in this program, read that key directly
  // from the cluster. The cluster's `access` output also has the key, but depends on the node pools, so using `access`
  // would redeploy the stack whenever a pool changes.
  const key = context.cluster?.privateKey ?? pulumi.output(args.cluster).privateKey;
  const versions = pulumi.unsecret(
    pulumi.output({ key, real, redacted, asked: pulumi.jsonStringify(desired) }).apply(values => {
      const versionOf: VersionOf = value =>
        createHmac("sha256", values.key).update(JSON.stringify(value)).digest("hex").slice(0, 12);
      return {
        all: versionOf(values.asked + targetHashSuffix(context)),
        parts: hashesOfSecretParts(values.real, values.redacted, versionOf),
      };
    }),
  );

  const planned = pulumi.interpolate`${versions.all} #${attemptNumber(context)}`;
  // Like the last deployment, this one is read from its JSON.
  const snapshot = pulumi
    .jsonStringify({ compose: real.file, contents: real.contents, redeploy, prune, origin })
    .apply(json => snapshotOf(JSON.parse(json) as Deployment));
  redacted.apply(compose => logServices(context, compose));

  const previewed = previewRelease(context, plan, snapshot, planned, request);
  // Each resource of the release has this value as an input, and so waits for the confirmation.
  const attempt = planned.apply(async next => {
    await previewed;
    await confirmed(context);
    return attemptAfterUpload(context, upload, next);
  });
  const copied = copyScripts(context, attempt);
  watchManager(context, attempt, copied);

  const removedNames = context.history.then(({ removed }) => removed.map(stack => stack.name));
  const deployed = new remote.Command(
    `${resourceName}-stack-deploy`,
    {
      connection,
      create: pulumi.all([removedNames, previewed]).apply(([removed]) => {
        const names = [name, ...removed].join(" ");
        // The time limit covers waiting for other deployments, removing network aliases, deploying, checking routes and
        // rolling back.
        const limit = 12 * (seconds + MAX_EXTRA_SECONDS) + 600;
        const stack = stackForAdvice();
        const environment = stack === undefined ? "" : `STACK_FOR_ADVICE=${quote(stack)} `;
        const separators = usesSeparators() ? "WITH_SEPARATORS=1 " : "";
        return `cd ${folderOf(name)} &&\ntar -xf ${ARCHIVE} &&\n${environment}${separators}timeout ${limit} python3 -ES deploy-stack.py ${names}`;
      }),
      stdin,
      // These triggers make the changes visible in `pulumi preview --diff`. Pulumi masks all of stdin, because it
      // contains secrets.
      triggers: [redacted.file, { versions: versions.parts, ...settings }, attempt],
      logging: remote.Logging.Stderr,
      addPreviousOutputInEnv: false,
    },
    {
      parent,
      protect: false,
      dependsOn: [removal, copied, saveMounts(context, mounts, snapshot, attempt, copied)],
      deleteBeforeReplace: true,
      // Redeploy only when the triggers change. In particular, `create` contains the names of other stacks that were
      // removed, and removing another stack must not redeploy this one.
      ignoreChanges: ["create", "stdin"],
      replaceOnChanges: replaceOnNewSwarm(context.cluster),
    },
  );

  relayWarnings(
    deployed,
    context.history.then(last => last.deployedFor),
  );
  return { command: deployed, attempt };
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
 * Sends the built images to the cluster's image store unless the stack is unchanged, and then returns the trigger
 * `attempt`. The deploy Command waits for that trigger, so a failed build leaves the old Command in the state.
 * @param attempt - Identifies this deployment's inputs. The stack is unchanged if the last successful deployment had
 * the same trigger.
 */
async function attemptAfterUpload(
  context: StackContext,
  planned: Plan["upload"],
  attempt: string,
): Promise<string> {
  const upload = await planned;
  if (!upload || (await context.history).deployedFor?.includes(attempt)) return attempt;
  // An Output would make the stack depend on the node pools.
  const login = await known(context.connection);
  if (login) await upload.send(login);
  return attempt;
}

/**
 * Returns the number of this deployment attempt. If another project has formed a new swarm since the last deployment,
 * the number is increased so that the stack is redeployed.
 */
function attemptNumber({ history, clusterId }: StackContext): pulumi.Output<number> {
  return pulumi.unsecret(pulumi.output(clusterId)).apply(async id => {
    const { attempt, savedMounts } = await history;
    return id && savedMounts?.clusterId && id !== savedMounts.clusterId ? attempt + 1 : attempt;
  });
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

/**
 * Returns a string that is added to the deployment's hash, so that the stack is redeployed if its name in the swarm or
 * the swarm's `generation` changes. The string is empty if both have their default values.
 */
function targetHashSuffix({ resourceName, name, cluster }: StackContext): string {
  return `${name === resourceName ? "" : name}${cluster?.generation ? ` ${cluster.generation}` : ""}`;
}

/**
 * Returns a hash for each config, secret and folder, and for each service that contains a secret value. The hashes let a
 * preview show which of them changed without revealing their contents.
 */
function hashesOfSecretParts(real: Compose, redacted: Compose, versionOf: VersionOf): object {
  const services = Object.entries(real.file.services).filter(
    ([name, service]) => !isDeepStrictEqual(service, redacted.file.services[name]),
  );
  const folders = Object.entries(real.folders).map(([key, { path }]) => [key, path] as const);

  return mapValues<Record<string, unknown>, object>(
    // The next `pulumi up` reads `folders` from Pulumi's state, to learn which bind mounts of local folders have already
    // been replaced by volumes.
    {
      ...real.contents,
      services: Object.fromEntries(services),
      ...(folders.length > 0 && { folders: Object.fromEntries(folders) }),
    },
    part => mapValues(part, versionOf),
  );
}

/**
 * Returns the value for `replaceOnChanges` that redeploys a stack when the user points it at another swarm. If the cluster
 * is in another program, the value is `["connection"]`. If it is in this program, the value is empty, because
 * `connection` would also change with every node pool. Another swarm is then detected by its different SSH key, which
 * changes the hashes in the triggers.
 */
const replaceOnNewSwarm = (cluster?: ProgramCluster): string[] => (cluster ? [] : ["connection"]);

/**
 * Returns the folder on the manager that holds a stack's scripts. Each stack has its own folder, because one stack may
 * upload its scripts while another stack's scripts are running.
 */
const folderOf = (stack: string): string => `swarm-stacks/${stack}`;

/**
 * Uploads the scripts before each deployment attempt, because the cluster's address may have moved to another manager
 * since the last upload.
 */
function copyScripts(
  { resourceName, name, parent, cluster, connection }: StackContext,
  attempt: pulumi.Output<string>,
): pulumi.Resource {
  return new remote.CopyToRemote(
    `${resourceName}-stack-scripts`,
    {
      connection,
      source: scriptArchive(),
      remotePath: `${folderOf(name)}/${ARCHIVE}`,
      triggers: [attempt],
    },
    {
      parent,
      protect: false,
      dependsOn: cluster?.dependencies(),
      replaceOnChanges: replaceOnNewSwarm(cluster),
    },
  );
}
