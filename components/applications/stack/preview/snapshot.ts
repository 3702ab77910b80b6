/**
 * Reduces a deployment to what a preview compares.
 *
 * The preview reads the last deployment from the secret input of its Command, so the comparison needs no manager and no
 * further trigger. A failure may remove that Command from the state. The Command in ../mounts.ts therefore also stores
 * hashes of that input, as a secret.
 */
import { createHash } from "node:crypto";

import type {
  Attempts,
  Deployment,
  ServiceSnapshot,
  Snapshot,
  StackHistory,
} from "../../../last-state/stacks";
import { isEnvFile, parseEnvFile } from "../compose/load/env-file";
import { getOwnProperty, isTree, listOf, mapValues, type Tree, treeOf } from "../compose/tree";
import { COMPLETE_LIST } from "../hazard";

const EMPTY_SNAPSHOT: Snapshot = {
  services: {},
  hazards: [COMPLETE_LIST],
  earlier_hazards: [],
  env_sources: [],
  build_salt: "",
};

/** Reduces a deployment to what a preview compares. The values of its services are replaced by hashes. */
export function snapshotOf(deployment: Deployment): Snapshot {
  const { compose, redeploy, prune, origin, hazards, earlier_hazards, env_sources, build_salt } = deployment;
  const services = mapValues(treeOf(treeOf(compose).services), service =>
    serviceSnapshot(treeOf(service), deployment),
  );
  return { services, redeploy, prune, origin, hazards, earlier_hazards, env_sources, build_salt };
}

/**
 * Returns what a preview compares with: the last successful deployment (`before`), and the names of the services that
 * failed deployments have tried to change since (`touched`). Returns `undefined` if Pulumi's state lacks this
 * information.
 */
export function baselineOf(history: StackHistory): Attempts | undefined {
  const { isKnown, hasSucceeded, deployment, savedMounts } = history;
  if (!isKnown) return undefined;
  if (hasNeverBegun(history)) return { before: EMPTY_SNAPSHOT, touched: [] };
  if (!deployment) return savedMounts?.attempts;

  // After a failure, Pulumi may keep the deleted Command in the state until it is replaced.
  const failed = hasSucceeded ? undefined : savedMounts?.attempts;
  return { touched: [], ...failed, before: snapshotOf(deployment) };
}

/** Returns whether a service of the last successful deployment had this image. */
export function hasImage(history: StackHistory, image: string): boolean {
  const deployed = history.deployedFor?.[0];
  if (deployed && JSON.stringify(deployed).includes(JSON.stringify(image))) return true;
  const services = Object.values(baselineOf(history)?.before.services ?? {});
  return services.some(({ settings }) => settings.image === digest(image));
}

/** Returns whether a service had this command in the last successful deployment. */
export function hasCommand(history: StackHistory, service: string, command: readonly string[]): boolean {
  return getOwnProperty(baselineOf(history)?.before.services, service)?.settings.command === digest(command);
}

/** A failed first build leaves the stack in the state, although no deployment has begun. */
export const hasNeverBegun = ({ isNew, deployment, savedMounts, uploadedFor }: StackHistory): boolean =>
  isNew || (!deployment && !savedMounts && !uploadedFor);

/**
 * Returns the data to save before the deployment `next` starts, so that a later preview can describe its changes even
 * if `next` fails. Returns `undefined` if the last successful deployment is unknown.
 * In the result, `before` is the last successful deployment. `touched` names the services that may differ from
 * `before`, because `next` or an earlier failed deployment changes them.
 */
export function attemptsToSave(history: StackHistory, next: Snapshot): Attempts | undefined {
  const baseline = baselineOf(history);
  if (!baseline) return undefined;

  const touched = [...baseline.touched, ...changedKeys(baseline.before.services, next.services)];
  const accepted = [...(baseline.accepted ?? []), ...(next.hazards ?? [])];
  return { before: baseline.before, touched: [...new Set(touched)], accepted: [...new Set(accepted)] };
}

/** Returns the keys that were added, changed or removed. */
export function changedKeys(before: Readonly<Tree> = {}, after: Readonly<Tree> = {}): string[] {
  return Object.keys({ ...before, ...after })
    .filter(key => canonicalJson(getOwnProperty(before, key)) !== canonicalJson(getOwnProperty(after, key)))
    .sort();
}

/**
 * Returns a hash of each setting and variable of a service, including the configs, secrets, volumes and networks that
 * it uses.
 */
function serviceSnapshot(service: Tree, { compose, contents }: Deployment): ServiceSnapshot {
  const { environment, deploy, configs, secrets, ...others } = service;
  const declared = (kind: string, key: unknown) => getOwnProperty(treeOf(treeOf(compose)[kind]), String(key));
  const settings: Tree = {
    ...others,
    ...Object.fromEntries(Object.entries(treeOf(deploy)).map(([key, value]) => [`deploy.${key}`, value])),
    volumes: listOf(others.volumes).map(mount => [mount, declared("volumes", treeOf(mount).source)]),
    networks: mapValues(treeOf(others.networks ?? { default: {} }), (use, key) => [
      use,
      declared("networks", key),
    ]),
  };

  const envFiles: Record<string, Record<string, string>> = {};
  for (const [kind, mounts] of Object.entries({ configs, secrets }))
    for (const mount of listOf(mounts) as { source: string; target?: string }[]) {
      const { source, target = source } = mount;
      const data = getOwnProperty(contents[kind], source) ?? "";
      const name = `${kind.slice(0, -1)} ${target}`;
      settings[name] = [mount, declared(kind, source), data];
      if (isEnvFile(target)) envFiles[name] = mapValues(variablesIn(data), digest);
    }

  return {
    settings: mapValues(settings, digest),
    variables: mapValues(treeOf(environment), digest),
    envFiles,
  };
}

/**
 * Returns the variables of a base64-encoded env file. Skips lines without a value, because the "name" of such a line
 * may be part of an unquoted key in base64.
 */
function variablesIn(base64: string): Tree {
  const lines = parseEnvFile(Buffer.from(base64, "base64").toString(), () => undefined);
  return Object.fromEntries(
    lines.filter(({ value = "" }) => /[^=]/.test(value)).map(({ name, value }) => [name, value]),
  );
}

const digest = (value: unknown): string =>
  createHash("sha256").update(canonicalJson(value)).digest("hex").slice(0, 16);

/** Returns JSON that does not depend on the order of keys. */
function canonicalJson(value: unknown): string {
  return JSON.stringify(value ?? null, (_, part: unknown) =>
    isTree(part) ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part,
  );
}
