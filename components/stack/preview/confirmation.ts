/** The program's side of common/question.ts. */
import { existsSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { formatForDeploy, log } from "../../common/log";
import {
  ANSWER_MINUTES,
  ANSWER_VARIABLE,
  promptsDuringUpdate,
  RESOURCES_VARIABLE,
} from "../../common/question";
import { deferred, known, oncePerRun } from "../../common/run";
import type { StackContext } from "../context";
import { configuredStacks } from "../setting-names";
import { hashOfOtherResources } from "./other-resources";

const POLL_MS = 25;

/** The stacks that have described their release. */
const described = oncePerRun(() => new Set<string>());
const answer = oncePerRun(() => deferred<unknown>());

/**
 * Waits until all stacks have described their changes, and the user has confirmed them. Returns at once unless the
 * CLI's `deploy` prompts during this update.
 */
export async function confirmed({ resourceName, cluster, connection, history }: StackContext): Promise<void> {
  const file = process.env[ANSWER_VARIABLE];
  if (!file || !configuredStacks().has(resourceName)) return;

  // The connection resolves after the preflight checks.
  await known(connection);
  const { hasSucceeded } = await history;
  if (!hasSucceeded) await requirePreview(`the last deployment of ${resourceName} has not succeeded`);

  // The update skips all other resources, so the program must want no change in them.
  await cluster?.dependencies();
  if ((await hashOfOtherResources()) !== process.env[RESOURCES_VARIABLE])
    await requirePreview("a resource outside the stacks may change");

  const [agreed, resolve] = answer();
  described().add(resourceName);
  if (described().size === configuredStacks().size) resolve(promptUser(file));
  await agreed;
}

/**
 * Ends the update, and tells the CLI's `deploy` to run a separate preview. Does nothing unless `deploy` prompts
 * during this update.
 */
export async function requirePreview(reason: string): Promise<void> {
  if (!promptsDuringUpdate()) return;

  await log.info(formatForDeploy({ kind: "needs-preview", text: reason }));
  endUpdate();
}

/**
 * Tells the CLI's `deploy` to prompt the user, and waits until `deploy` creates `file` as the confirmation. Ends the
 * update if the file's folder disappears, or after a timeout.
 */
async function promptUser(file: string): Promise<void> {
  await log.info(formatForDeploy({ kind: "question", text: "waiting for confirmation" }));

  // `deploy` gives up earlier, unless it is suspended.
  const deadline = Date.now() + (ANSWER_MINUTES + 1) * 60_000;
  while (!existsSync(file)) {
    if (!existsSync(path.dirname(file)) || Date.now() > deadline) endUpdate();
    await sleep(POLL_MS);
  }
}

/**
 * Exits the program at once. A thrown error would wait for running builds. After a failure, Pulumi keeps the
 * resources that were not registered yet.
 */
const endUpdate = (): never => process.exit(1);
