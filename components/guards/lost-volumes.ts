/** Refuses edits that would delete a block volume. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { UserError } from "../common/errors";
import { known } from "../common/run";
import type { VolumeOutputs } from "../last-state/cluster";
import { type BlockVolumeConsents, nameInEntry } from "../last-state/consents";
import { exportedResources, requireExport, unreadableStateError } from "../last-state/read";
import { withoutSuffix } from "../nodes/generated-names";
import type { MissingVolume } from "../nodes/missing-volumes";
import type { WantedNode } from "../nodes/node";
import { namesInDeleteData, volumeNames } from "../nodes/volumes";
import type { Wanted } from "./wanted";

/** The outcome of {@link checkVolumes}. */
export interface CheckedVolumes {
  /** The names in `deleteData` that match no block volume in the last state. */
  readonly unmatched: string[];
  /**
   * Volumes that the cluster created, and that the arguments now reference through `existing`, either in another pool or
   * under another name. Pulumi must stop managing them without deleting them.
   */
  readonly released: { readonly name: string; readonly id: string }[];
}

/**
 * Compares the configured block volumes with the volumes in the last Pulumi state. Returns the entries of
 * `deleteData` that match no volume (`unmatched`), and the volumes that Pulumi must stop managing without deleting
 * them (`released`).
 *
 * @param missing - The volumes that were detached or deleted outside of Pulumi.
 * @throws UserError if a volume would be lost, or is attached to another node.
 */
export async function checkVolumes(
  wanted: Wanted,
  existingCluster: ExistingCluster,
  missing: readonly MissingVolume[],
  consents: BlockVolumeConsents,
): Promise<CheckedVolumes> {
  const { cluster, last } = existingCluster;
  const { deleteData = [] } = wanted.args;
  const existingIds = await Promise.all(wanted.existingVolumes.map(known));
  const keptNames = await namesOfKeptVolumes(wanted, existingCluster, missing);

  const allVolumes = [...last.volumes].map(async ([name, volume]) => {
    const names = namesInDeleteData(cluster, name, volume);
    const id = volume.id ?? "";
    const isGivenUp = consents.cover(names, id);
    if (!isCreatedByCluster(volume) && !keptNames.has(name) && !isGivenUp)
      await requireExport(`whether it would delete the block volume ${names[0]}`);
    return (await mayBeDeleted(volume)) ? { name, id, names, isGivenUp } : [];
  });
  const managedVolumes = (await Promise.all(allVolumes)).flat();

  // Each volume that Pulumi could delete needs one of three proofs: it is kept, it is released, or the user has consented.
  const dropped = managedVolumes.filter(({ name }) => !keptNames.has(name));
  const lost = dropped.filter(({ id, isGivenUp }) => !existingIds.includes(id) && !isGivenUp);
  // In a preview, the ID in `existing` may still be unknown. It could refer to a volume that seems to be lost, so the
  // preview does not fail. The real update repeats the check with the known ID.
  const hasUnknownIds = pulumi.runtime.isDryRun() && existingIds.includes(undefined);
  if (lost.length > 0 && !hasUnknownIds)
    throwVolumeLossError(
      lost.map(({ names }) => names[0]),
      consents,
    );

  return {
    unmatched: deleteData
      .map(nameInEntry)
      .filter(name => !managedVolumes.some(({ names }) => names.includes(name))),
    released: dropped.filter(({ id }) => existingIds.includes(id)).map(({ name, id }) => ({ name, id })),
  };
}

/**
 * Returns the names in the state of the volumes that the arguments keep.
 * @throws UserError if such a volume would be replaced, or is attached to another node.
 */
async function namesOfKeptVolumes(
  { nodes }: Wanted,
  existingCluster: ExistingCluster,
  missing: readonly MissingVolume[],
): Promise<Set<string>> {
  const { cluster, last } = existingCluster;
  const keptNames = new Set<string>();

  for (const node of nodes)
    for (const [key, volume] of Object.entries(node.volumes ?? {})) {
      refuseIfAttachedElsewhere(node, key, await known(volume.existing), existingCluster);
      // Find the volume in the state as Pulumi does: by its current name first, then by its former names (aliases).
      // Pulumi ignores aliases for an `existing` volume, which it only reads, so only the current name is tried in that
      // case.
      const names = volumeNames(cluster, node, key).slice(0, volume.existing === undefined ? undefined : 1);
      const name = names.find(candidate => last.volumes.has(candidate));
      if (name === undefined) continue;

      const deleted = missing.filter(
        gone => gone.isDeleted && gone.node.pool === node.pool && gone.key === key,
      );
      const pool = nodes.filter(other => other.pool === node.pool);
      const snapshots = appliedSnapshots(pool, key, existingCluster);
      await refuseReplacement(node, key, last.volumes.get(name) ?? {}, deleted, snapshots);
      keptNames.add(name);
    }
  return keptNames;
}

/**
 * Returns the values of `snapshot` that a pool's volumes of one name have been deployed with: the snapshots that those
 * volumes came from, and the argument's value in the last update. The node that was restored may have left since.
 */
function appliedSnapshots(
  pool: readonly WantedNode[],
  key: string,
  { cluster, last }: ExistingCluster,
): string[] {
  const names = pool.flatMap(node => volumeNames(cluster, node, key));
  const origins = names.flatMap(name => last.volumes.get(name)?.snapshotId ?? []);
  const settings = [...last.savedNodes.values()]
    .flatMap(({ volumes }) => volumes)
    .filter(({ resource }) => names.includes(resource))
    .flatMap(({ snapshot }) => snapshot ?? []);
  return [...origins, ...settings];
}

/**
 * A stricter fallback for the data-loss checks, used when the last Pulumi state cannot be read.
 *
 * @throws UserError if the cluster has a block volume, or a droplet that this update would delete.
 */
export function refuseUncheckedDataLoss(
  { nodes }: Wanted,
  existingCluster: ExistingCluster,
  tag: string,
): void {
  if (existingCluster.last.isKnown) return;
  if (!existingCluster.all) throw unreadableStateError("whether it would delete data");

  // Pulumi appends a hyphen and seven random characters to a droplet's name.
  const desiredNames = new Set(nodes.map(({ name }) => `${existingCluster.cluster}-${name}`));
  const dropletsAtRisk = existingCluster
    .droplets(tag)
    .filter(droplet => droplet.volumeIds.length > 0 || !desiredNames.has(withoutSuffix(droplet.name) ?? ""));
  if (dropletsAtRisk.length > 0)
    throw unreadableStateError(
      `whether it would delete data on ${dropletsAtRisk.map(({ name }) => name).join(", ")}`,
    );
}

/**
 * Makes Pulumi stop managing volumes that the cluster created and now references through `existing`. Reading each
 * volume under its old resource name turns it into an external resource, which Pulumi does not delete.
 *
 * @param pool - Any of the cluster's pools. It does not matter which, because a URN contains only the parent's type,
 * not its name.
 */
export function releaseVolumes(checked: Promise<CheckedVolumes>, pool: pulumi.Resource): void {
  pulumi.output(checked.then(({ released }) => released)).apply(released => {
    for (const { name, id } of released) digitalocean.Volume.get(name, id, {}, { parent: pool });
  });
}

/** Returns whether Pulumi would delete a volume that is removed from the arguments, rather than only forget it. */
async function mayBeDeleted(volume: Partial<VolumeOutputs>): Promise<boolean> {
  if (isCreatedByCluster(volume)) return true;
  return (await exportedResources()).some(
    resource => resource.id === volume.id && resource.urn.includes(":NodePool$") && !resource.external,
  );
}

/** The cluster creates each volume either with a new file system or from a snapshot. An imported volume has neither. */
function isCreatedByCluster({ initialFilesystemType, snapshotId }: Partial<VolumeOutputs>): boolean {
  return [initialFilesystemType, snapshotId].some(Boolean);
}

/**
 * Throws if the argument `snapshot` or `existing` (a volume ID) has changed so that Pulumi would replace a block
 * volume and lose its data. An argument that is omitted or still unknown counts as unchanged.
 *
 * @param key - The volume's name in the node's `volumes`.
 * @param savedVolume - The volume in the last Pulumi state.
 * @param deleted - The pool's volumes of this name that were deleted outside of Pulumi.
 * @param snapshots - The values of `snapshot` that the pool has been deployed with.
 */
async function refuseReplacement(
  node: WantedNode,
  key: string,
  savedVolume: Partial<VolumeOutputs>,
  deleted: readonly MissingVolume[],
  snapshots: readonly string[],
): Promise<void> {
  if (deleted.some(({ id }) => id === savedVolume.id)) return;

  const { snapshot, existing } = node.volumes?.[key] ?? {};
  // `snapshot` also restores one node's deleted volume, and can be set only for the whole pool. The other nodes ignore it.
  const snapshotId = await known(snapshot);
  const hasOtherSnapshot =
    deleted.length === 0 && snapshotId !== undefined && !snapshots.includes(snapshotId);
  const hasOtherId = ((await known(existing)) ?? savedVolume.id) !== savedVolume.id;
  if (hasOtherId && !isCreatedByCluster(savedVolume))
    await requireExport(`whether it would delete the block volume ${node.name}-${key}`);
  if (hasOtherSnapshot || (hasOtherId && (await mayBeDeleted(savedVolume))))
    throw new UserError(
      `workers.${node.pool}.volumes.${key}.${hasOtherSnapshot ? "snapshot" : "existing"} would replace a volume that exists, and its data would be lost. Add a volume with another name instead: see docs/backups.md`,
    );
}

/**
 * Refuses an `existing` volume that is attached to another node. Attaching the volume to the new droplet would fail,
 * because the volume would still be attached to the old droplet.
 */
function refuseIfAttachedElsewhere(
  node: WantedNode,
  key: string,
  id: string | undefined,
  { cluster, last }: ExistingCluster,
): void {
  const [attachedTo] = [...last.allDroplets].find(([, { volumeIds }]) => volumeIds?.includes(id ?? "")) ?? [];
  if (!attachedTo || [node.name, node.formerName].some(name => attachedTo === `${cluster}-${name}`)) return;
  throw new UserError(
    `workers.${node.pool}.volumes.${key}.existing is attached to the droplet ${attachedTo}. Nothing was changed. If you renamed that droplet's pool, give the pool its old name as \`formerName\`. Otherwise remove that node first, in a \`pulumi up\` in which this pool has \`count: 0\``,
  );
}

/** Throws the error for an edit that would delete these block volumes. */
function throwVolumeLossError(names: readonly string[], consents: BlockVolumeConsents): never {
  const entries = names.map(name => `"${consents.newEntry(name)}"`).join(", ");
  const hasEarlierEntry = names.some(name => consents.newEntry(name) !== name);
  const reason = hasEarlierEntry ? " (an earlier entry with the same name does not cover this data)" : "";

  throw new UserError(
    [
      `this edit would delete ${names.length === 1 ? "a block volume with its" : "block volumes with their"} data, so nothing is deleted: ${names.join(", ")}`,
      "  - If you renamed a pool or a volume, or have reverted a rename, set `formerName` to keep the data. Each name above contains the former name, in the form POOL-NUMBER-VOLUME.",
      "  - If you lowered `count`, list the number of the node to remove in `skip`, or revert the edit.",
      `  - If the data may be deleted, allow that with: \`deleteData: [${entries}]\`${reason}`,
    ].join("\n"),
  );
}
