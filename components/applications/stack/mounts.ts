/**
 * Remembers in Pulumi's state which volumes and host paths a stack has mounted, because the swarm's data labels are lost
 * with the swarm. The deployment script decides which of them are data: see nodes-program/src/deploy/plan/recovery.py.
 */
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { SavedImages, SavedMounts, Snapshot, StackHistory } from "../../last-state/stacks";
import { HIDDEN } from "./compose/load/variables";
import { getOwnProperty, listOf, treeOf } from "./compose/tree";
import type { StackContext } from "./context";
import { attemptsToSave } from "./preview/snapshot";
import { recoveryRecord } from "./recovery";

/** A stack's mounts, as input for the deployment script. */
export interface Mounts {
  readonly earlier_mounts: string[];
  readonly new_mounts: string[];
}

/**
 * Returns the volumes and host paths that earlier deployments of a stack mounted, and those that the compose file
 * `file` mounts for the first time. `deployedFor[0]` is the last deployed compose file.
 */
export function mountsOf(
  stack: string,
  file: unknown,
  { savedMounts, isNew, deployedFor }: StackHistory,
): Mounts {
  const present = mountSourcesIn(stack, file);
  if (savedMounts?.mounts) return splitMounts(present, savedMounts.mounts);
  if (isNew) return splitMounts(present, []);

  // LEGACY: an older version has saved no mounts. If its compose file does not tell them either, no mount counts as new,
  // because a new mount may start empty.
  return splitMounts(present, lastDeployedMounts(stack, deployedFor?.[0]) ?? present);
}

function splitMounts(present: readonly string[], earlier: readonly string[]): Mounts {
  return { earlier_mounts: [...earlier], new_mounts: present.filter(name => !earlier.includes(name)) };
}

/** Returns the mounts of the last deployed compose file, unless that file is unknown, or a mount's name is masked. */
function lastDeployedMounts(stack: string, file: unknown): string[] | undefined {
  const mounts = file === undefined ? undefined : mountSourcesIn(stack, file);
  return mounts?.some(name => name.includes(HIDDEN)) ? undefined : mounts;
}

/** Returns the names of the volumes, and the host paths, that the services of a translated compose file mount. */
export function mountSourcesIn(stack: string, file: unknown): string[] {
  const { services, volumes } = treeOf(file);
  const mounts = Object.values(treeOf(services)).flatMap(service => listOf(treeOf(service).volumes));
  const sources = mounts.map(treeOf).flatMap(({ type, source }) => {
    if (typeof source !== "string") return [];
    if (type === "bind") return [source];
    const { name, external, driver_opts: options } = treeOf(getOwnProperty(treeOf(volumes), source));
    return [name ?? (external ? source : `${stack}_${source}`), treeOf(options).device];
  });
  return [...new Set(sources.filter(source => typeof source === "string"))];
}

/**
 * Saves the mounts in a Command that runs nothing. It is updated in place before each deployment, so the list survives
 * a deployment that fails or is interrupted. For the same reason, the Command stores the attempt's trigger, and what
 * the next preview compares with.
 * @param copied - The upload of the scripts. Waiting for it keeps a mount out of the list while the manager is
 * unreachable.
 * @param snapshot - The hashes of the settings that are about to be deployed.
 * @param attempt - The trigger that identifies this deployment. If `deployedFor` includes it, the stack is unchanged.
 */
export function saveMounts(
  context: StackContext,
  mounts: pulumi.Output<Mounts>,
  snapshot: pulumi.Output<Snapshot>,
  images: pulumi.Output<SavedImages | undefined>,
  attempt: pulumi.Output<string>,
  copied: pulumi.Resource,
): pulumi.Resource {
  const { resourceName, name, parent, clusterId, history } = context;
  const stdin = pulumi
    .all([mounts, clusterId, attempt, snapshot, images])
    .apply(async ([{ earlier_mounts, new_mounts }, id, next, planned, savedImages]) => {
      const last = await history;
      const { savedMounts, deployedFor } = last;
      return JSON.stringify({
        stack: name,
        mounts: [...earlier_mounts, ...new_mounts],
        clusterId: id,
        // The saved data changes only together with the stack, so that an unchanged `pulumi up` changes nothing.
        wasDeployed: deployedFor && !deployedFor.includes(next) ? true : savedMounts?.wasDeployed,
        attempt: deployedFor?.includes(next) ? savedMounts?.attempt : next,
        attempts: deployedFor?.includes(next) ? savedMounts?.attempts : attemptsToSave(last, planned),
        recovery: deployedFor?.includes(next) ? savedMounts?.recovery : await recoveryRecord(context),
        // LEGACY: the upgrade from version 0.13.0 adds this value, even if the stack is unchanged.
        images: savedImages ?? savedMounts?.images,
      } satisfies SavedMounts);
    });

  return new local.Command(
    `${resourceName}-stack-mounts`,
    { stdin: pulumi.secret(stdin) },
    { parent, protect: false, dependsOn: copied },
  );
}
