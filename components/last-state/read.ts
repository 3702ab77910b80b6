/**
 * Reads the Pulumi state saved by the last update. The other files in this folder convert the raw state to typed
 * objects, so that the rest of the package never handles the raw state.
 */
import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import * as pulumi from "@pulumi/pulumi";

import { reasonOf, UserError } from "../common/errors";
import { log } from "../common/log";
import { isPlugin, oncePerRun } from "../common/run";
import { isStartedByCli } from "../surroundings/engine";
import { revealSecrets } from "./secrets";
import {
  byUrn,
  type Exported,
  type ExportedState,
  type LastResource,
  LastState,
  type OutputsByUrn,
} from "./state";

/** The function of Pulumi's engine that returns the last state. */
export const READ_STATE = "pulumi:pulumi:readStackResourceOutputs";

const MAX_ATTEMPTS = 100;
const PAUSE_MS = 100;
const EXPORT_MS = 120_000;

/**
 * Returns the last state. It is read once, before the first component is registered, because the running update
 * rewrites it.
 */
export const lastState = oncePerRun(async (): Promise<LastState> => {
  try {
    return new LastState(await readWithRetries(fromEngine));
  } catch (engineError) {
    try {
      if (!isStartedByCli()) throw engineError;
      return new LastState(await readWithRetries(fromExport));
    } catch (error) {
      const reasons = [...new Set([engineError, error].map(reasonOf))].join("; ");
      void log.warn(
        `could not read Pulumi's state (${reasons}). As a result, all nodes must be up, changes to \`imageCleanup\` are not applied to running nodes, and nothing checks that \`name\`, \`region\`, \`vpc\` and the other fixed settings are unchanged. ${STATE_ADVICE}`,
      );
      return new LastState({}, reasons);
    }
  }
});

/** Returns the whole state, without decrypting its secrets. */
const encryptedState = oncePerRun(() => readWithRetries(stack => exportState(stack, false)));

/**
 * Returns the remote Commands that were replaced, and that a failed `pulumi up` has not deleted yet. The engine's function
 * omits them, so they are read from an export. Their secrets stay encrypted. An inline program cannot export its state, and
 * gets an empty list.
 */
export const pendingCommands = oncePerRun(async (): Promise<readonly LastResource<object>[]> => {
  if (!isStartedByCli() || (await lastState()).all("Command").length === 0) return [];

  try {
    return ((await encryptedState()).resources ?? [])
      .filter(resource => resource.delete)
      .flatMap(resource => new LastState({ [resource.urn]: resource }).all("Command"));
  } catch (error) {
    void log.warn(
      `\`pulumi stack export\` failed (${reasonOf(error)}), so this \`up\` may refuse to finish the removal of a node that an earlier \`up\` began. Make sure that \`pulumi\` is on the PATH`,
    );
    return [];
  }
});

/**
 * Returns all resources as the export has them, including those that are pending deletion. An inline program cannot export
 * its state, and gets an empty list.
 */
export async function exportedResources(): Promise<readonly Exported[]> {
  if (!isStartedByCli()) return [];
  // `pendingCommands` reports why the export fails.
  return (await encryptedState().catch((): ExportedState => ({}))).resources ?? [];
}

/**
 * Fails if the export does, for a check that would take the empty list of {@link exportedResources} for a proof.
 * @param risk - The question that only the export answers, such as "whether it would delete data".
 */
export async function requireExport(risk: string): Promise<void> {
  if (!isStartedByCli()) return;
  await encryptedState().catch((error: unknown) => {
    throw new UserError(
      `\`pulumi stack export\` failed (${reasonOf(error)}), so this \`up\` cannot tell ${risk}. No data was deleted. Make sure that \`pulumi\` is on the PATH, and run \`pulumi up\` again`,
    );
  });
}

/** Returns the account's SSH keys with this resource name that were replaced, and that a failed `pulumi up` has not deleted. */
export async function pendingKeys(
  name: string,
): Promise<{ readonly id?: string; readonly publicKey: unknown }[]> {
  // A new cluster needs no export.
  if ((await lastState()).all("SshKey").length === 0) return [];
  return (await exportedResources())
    .filter(resource => resource.delete && resource.urn.endsWith(`:SshKey::${name}`))
    .map(({ id, inputs }) => ({ id, publicKey: inputs?.publicKey }));
}

/** Returns whether any resource has this ID, even one that was replaced, and is not deleted yet. */
export async function isInState(id: string): Promise<boolean> {
  return (await lastState()).hasId(id) || (await exportedResources()).some(resource => resource.id === id);
}

/**
 * Returns the inputs that a resource had in the last update, with their secrets encrypted. The engine's function has
 * only outputs, so the inputs are read from an export. Returns `undefined` if the state cannot be exported.
 */
export async function lastInputs(type: string, id: string): Promise<Exported["inputs"]> {
  return (await exportedResources()).find(resource => resource.type === type && resource.id === id)?.inputs;
}

/**
 * Returns the URNs of the resources that have the option `protect` or `retainOnDelete`. The engine's function has no
 * options, so they are read from an export. An inline program cannot export its state, and gets an empty list.
 *
 * @param state - The last state, whose renamings apply to the URNs.
 */
export const undeletableUrns = (state: LastState): Promise<string[]> =>
  exportedUrns(state, ({ protect, retainOnDelete }) => protect === true || retainOnDelete === true);

/** Like {@link undeletableUrns}, but only for the option `retainOnDelete`. */
export const retainedUrns = (state: LastState): Promise<string[]> =>
  exportedUrns(state, ({ retainOnDelete }) => retainOnDelete === true);

async function exportedUrns(state: LastState, isWanted: (resource: Exported) => boolean): Promise<string[]> {
  const resources = await exportedResources();
  return state.renameAlike(new LastState(byUrn(resources.filter(isWanted)))).urns;
}

const STATE_ADVICE =
  "Make `pulumi stack export --show-secrets` work without a prompt, for example by setting PULUMI_CONFIG_PASSPHRASE";

/**
 * Returns the error for a preflight check that needs the last state when the state cannot be read.
 * @param risk - The question that the check cannot answer, such as "whether it would delete data".
 */
export function unreadableStateError(risk: string): UserError {
  return new UserError(
    `could not read Pulumi's state, so this \`up\` cannot tell ${risk}. No data was deleted. ${STATE_ADVICE}, then run \`pulumi up\` again`,
  );
}

/** Calls `readState` with the current Pulumi stack's name, and retries while the state file is being rewritten. */
async function readWithRetries<State>(readState: (stack: string) => Promise<State>): Promise<State> {
  const stack = pulumi.getStack();
  const byFullName = async () => readState(`${pulumi.getOrganization()}/${pulumi.getProject()}/${stack}`);
  for (let tries = 1; ; tries++)
    try {
      // Fall back to the short stack name: file backends before Pulumi 3.61 accept no other, and unit tests have no
      // organization.
      return await byFullName().catch(() => readState(stack));
    } catch (error) {
      // The engine truncates the state file before rewriting it, so a read at that moment fails and is retried.
      if (tries === MAX_ATTEMPTS || !String(error).includes("failed to load checkpoint")) throw error;
      await sleep(PAUSE_MS);
    }
}

/**
 * Reads the state through a built-in function of Pulumi's engine. Pulumi's SDKs no longer call that function, so a
 * future engine may remove it.
 */
async function fromEngine(stackName: string): Promise<OutputsByUrn> {
  const response: unknown = await pulumi.runtime.invoke(READ_STATE, {
    stackName,
  });
  const resources =
    (response as { outputs?: Record<string, { outputs?: Record<string, unknown> }> }).outputs ?? {};

  // Unwrap secrets in a loop, because the SDK leaves a secret wrapped if it contains another secret, such as the
  // private key in a `connection`.
  for (const { outputs = {} } of Object.values(resources))
    for (const key of Object.keys(outputs))
      while (pulumi.runtime.isRpcSecret(outputs[key]))
        outputs[key] = pulumi.runtime.unwrapRpcSecret(outputs[key]);
  return resources;
}

/** Reads the state with `pulumi stack export`, which is a stable interface but slower than querying the engine. */
async function fromExport(stack: string): Promise<OutputsByUrn> {
  return byUrn((await exportState(stack, true)).resources ?? []);
}

/** Runs `pulumi stack export`, and returns the parsed state. */
async function exportState(stack: string, withSecrets: boolean): Promise<ExportedState> {
  const args = [
    "stack",
    "export",
    ...(withSecrets ? ["--show-secrets"] : []),
    "--non-interactive",
    "--stack",
    stack,
  ];

  const { stdout } = await promisify(execFile)("pulumi", args, {
    // With `main` in Pulumi.yaml, the program may run in the folder of another project, which can name another backend.
    // The plugin is not told the project's folder, and the SDK then returns a placeholder.
    cwd: isPlugin() ? undefined : pulumi.runtime.getRootDirectory() || undefined,
    maxBuffer: Infinity,
    timeout: EXPORT_MS,
  });
  const { deployment } = JSON.parse(stdout, revealSecrets) as {
    deployment?: ExportedState;
  };
  return deployment ?? {};
}
