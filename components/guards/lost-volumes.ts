/** Refuses edits that would delete a block volume. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { Findings } from "../account/findings";
import { UserError } from "../common/faults";
import { known } from "../common/run";
import type { VolumeOutputs } from "../last-state/cluster";
import { withoutState } from "../last-state/read";
import type { MissingVolume } from "../nodes/missing-volumes";
import type { WantedNode } from "../nodes/node";
import { namesInDeleteData, volumeNames } from "../nodes/volumes";
import type { Wanted } from "./wanted";

/** The outcome of {@link checkVolumes}. */
export interface CheckedVolumes {
  /** The names in `deleteData` that are no block volumes of the last state. */
  readonly unmatched: string[];
  /** The cluster's own volumes that the program now names by `existing`, in another place. */
  readonly handedOver: { readonly name: string; readonly id: string }[];
}

/** Compares the program with the last state. @throws UserError if a volume would be lost. */
export async function checkVolumes(
  wanted: Wanted,
  found: Findings,
  missing: readonly MissingVolume[],
): Promise<CheckedVolumes> {
  const { cluster, last } = found;
  const { deleteData = [] } = wanted.args;
  const existing = await Promise.all(wanted.existingVolumes.map(known));
  const kept = new Set<string | undefined>();
  for (const node of wanted.nodes)
    for (const [key, volume] of Object.entries(node.volumes ?? {})) {
      refuseAttached(node, key, await known(volume.existing), found);
      // Pulumi takes the first name that the state has. It follows no alias of a resource that it only reads.
      const names = volumeNames(cluster, node, key).slice(0, volume.existing === undefined ? undefined : 1);
      const name = names.find(one => last.volumes.has(one));
      kept.add(name);
      // If a snapshot is for a deleted volume, the pool's other nodes keep theirs.
      const isRestored = missing.some(one => one.isDeleted && one.node.pool === node.pool && one.key === key);
      if (!isRestored) await refuseReplacement(node, key, last.volumes.get(name ?? ""));
    }
  const own = [...last.volumes]
    .filter(([, volume]) => isOwn(volume))
    .map(([name, volume]) => {
      const names = namesInDeleteData(cluster, name, volume);
      return {
        name,
        id: volume.id ?? "",
        short: names[0],
        mayGo: deleteData.filter(one => names.includes(one)),
      };
    });
  const dropped = own.filter(({ name }) => !kept.has(name));
  const lost = dropped.filter(({ id, mayGo }) => !existing.includes(id) && mayGo.length === 0);
  // An id that a preview does not know may be that of a dropped volume. An update must not count on that.
  const isUndecided = pulumi.runtime.isDryRun() && existing.includes(undefined);
  if (lost.length > 0 && !isUndecided) refuseLoss(lost.map(({ short }) => short));
  return {
    unmatched: deleteData.filter(name => !own.some(({ mayGo }) => mayGo.includes(name))),
    handedOver: dropped.filter(({ id }) => existing.includes(id)).map(({ name, id }) => ({ name, id })),
  };
}

/**
 * Stands in for the guards of data if the last state is not known.
 *
 * @throws UserError if the cluster has a block volume, or a droplet that is to go.
 */
export function refuseUnseenLoss({ nodes }: Wanted, found: Findings, tag: string): void {
  if (found.last.isKnown) return;
  if (!found.all) throw withoutState("whether it would delete data");
  // Pulumi adds seven characters to a droplet's name.
  const wanted = new Set(nodes.map(({ name }) => `${found.cluster}-${name}`));
  const risky = found
    .droplets(tag)
    .filter(one => one.volumeIds.length > 0 || !wanted.has(one.name.slice(0, -8)));
  if (risky.length > 0)
    throw withoutState(`whether it would delete data of ${risky.map(({ name }) => name).join(", ")}`);
}

/**
 * Reads volumes under the names that they had as the cluster's own. Pulumi then gives them up, and does not delete them.
 *
 * @param pool - Any pool: a URN has only the type of a resource's parent.
 */
export function handOver(checked: Promise<CheckedVolumes>, pool: pulumi.Resource): void {
  pulumi.output(checked.then(({ handedOver }) => handedOver)).apply(handedOver => {
    for (const { name, id } of handedOver) digitalocean.Volume.get(name, id, {}, { parent: pool });
  });
}

/** Returns whether the cluster has created a volume, and would delete it. */
function isOwn({ initialFilesystemType, snapshotId }: Partial<VolumeOutputs>): boolean {
  return [initialFilesystemType, snapshotId].some(Boolean);
}

/** Refuses a `snapshot` or another `existing` volume in the place of one that has data. */
async function refuseReplacement(node: WantedNode, key: string, had?: Partial<VolumeOutputs>): Promise<void> {
  if (!had) return;
  const { snapshot, existing } = node.volumes?.[key] ?? {};
  const isCopied = ((await known(snapshot)) ?? had.snapshotId) !== had.snapshotId;
  if (isCopied || (isOwn(had) && ((await known(existing)) ?? had.id) !== had.id))
    throw new UserError(
      `workers.${node.pool}.volumes.${key}.${isCopied ? "snapshot" : "existing"} would replace a volume that exists, and its data would be lost. Add a volume with another name for it: see docs/backups.md`,
    );
}

/** Refuses an `existing` volume that another node has: the new droplet would be created while the old one holds it. */
function refuseAttached(
  node: WantedNode,
  key: string,
  id: string | undefined,
  { cluster, last }: Findings,
): void {
  const [holder] = [...last.allDroplets].find(([, { volumeIds }]) => volumeIds?.includes(id ?? "")) ?? [];
  if (!holder || [node.name, node.formerName].some(name => holder === `${cluster}-${name}`)) return;
  throw new UserError(
    `workers.${node.pool}.volumes.${key}.existing is attached to the droplet ${holder}. Nothing was changed. If you renamed that droplet's pool, give the pool its old name as \`formerName\`. Otherwise remove that node first, in a \`pulumi up\` in which this pool has \`count: 0\``,
  );
}

function refuseLoss(names: readonly string[]): never {
  throw new UserError(
    [
      `this edit would delete ${names.length === 1 ? "a block volume with its" : "block volumes with their"} data, so nothing is deleted: ${names.join(", ")}`,
      "  - If you renamed a pool or a volume, give it its old name as `formerName`: it keeps the data.",
      "  - If you lowered `count`, name the node that is to go in `skip`, or take the edit back.",
      `  - If the data may go, say so: \`deleteData: [${names.map(name => `"${name}"`).join(", ")}]\``,
    ].join("\n"),
  );
}
