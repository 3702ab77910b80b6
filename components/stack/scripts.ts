/** Brings the deployment script to the manager, and builds the command line that runs it. */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { stackForAdvice, usesSeparators } from "../common/log";
import { quote } from "../common/quote";
import { oncePerRun } from "../common/run";
import { type Login, RemoteProgram } from "../ssh/remote-program";
import { SilenceWatch } from "../ssh/silence";
import { compressedArchive } from "../swarm/commands/script-archive";
import { ARCHIVE, scriptArchive } from "../swarm/commands/script-copy";
import type { StackContext } from "./context";
import { replaceOnNewSwarm } from "./triggers";

/**
 * The deployment script extends `timeoutSeconds` by the waits that the compose file asks for, such as `stop_grace_period`.
 * This is the upper limit of that extension, in seconds. See scripts/deploy/plan/order.py.
 */
const MAX_EXTRA_SECONDS = 3600;
/** The time limit of the login that checks the scripts. */
const LOGIN_SECONDS = 15;
/** The time limit of the check itself. After this time, the open connection counts as lost. */
const CHECK_SECONDS = 3;

/**
 * Returns the folder on the manager that holds a stack's scripts. Each stack has its own folder, because one stack may
 * upload its scripts while another stack's scripts are running.
 */
const folderOf = (stack: string): string => `swarm-stacks/${stack}`;

/** An open login that checks, a single time, whether the manager has this version's scripts in the stack's folder. */
export interface ScriptCheck {
  /** The manager looks at the folder only now. Returns `false` if the manager does not respond. */
  areOnManager(): Promise<boolean>;
  close(): void;
}

export function startScriptCheck(stack: string, login: Login): ScriptCheck {
  // The first response makes `RemoteProgram` delete its copy of the keys right after the login.
  const script = `echo {}; read -r _ && printf '{"hash":"%.64s"}\\n' "$(sha256sum ${folderOf(stack)}/${ARCHIVE})"`;
  const program = new RemoteProgram(login, script);
  // After a failure, the scripts are uploaded, and the upload reports why the manager cannot be reached.
  const responseWithin = (seconds: number) =>
    program.response<{ hash?: string }>(seconds).catch(() => undefined);
  const loggedIn = responseWithin(LOGIN_SECONDS);
  return {
    async areOnManager() {
      if (!(await loggedIn)) return false;

      program.stdin.end("\n");
      const response = await responseWithin(CHECK_SECONDS);
      return response?.hash === createHash("sha256").update(compressedArchive()).digest("hex");
    },
    close: program.close,
  };
}

/**
 * Uploads the scripts if `needsScripts` is true. The manager may lack the scripts despite an earlier upload, because
 * the cluster's address may have moved to another manager since.
 */
export function copyScripts(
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
      remotePath: `${folderOf(name)}/${ARCHIVE}`,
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

/** Returns the shell command that deploys the stack. The command also names the stacks that are being removed. */
export async function deployCommandLine({ name, seconds, history }: StackContext): Promise<string> {
  const { removed } = await history;
  const names = [name, ...removed.map(stack => stack.name)].join(" ");
  // The time limit covers waiting for other deployments, removing network aliases, deploying, checking routes and
  // rolling back.
  const limit = 12 * (seconds + MAX_EXTRA_SECONDS) + 600;
  const stack = stackForAdvice();
  const environment = stack === undefined ? "" : `STACK_FOR_ADVICE=${quote(stack)} `;
  const separators = usesSeparators() ? "WITH_SEPARATORS=1 " : "";
  return `cd ${folderOf(name)} &&\ntar -xf ${ARCHIVE} &&\n${environment}${separators}timeout ${limit} python3 -ES deploy-stack.py ${names}`;
}
