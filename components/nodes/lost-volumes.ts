/** Refuses edits that would delete a block volume. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../common/faults";
import { lastOfType, type LastResource } from "../common/last-state";
import { DROPLET_TYPE, type Volumes } from "./node";
import { isOwn, type LastVolume, VOLUME_TYPE, volumeNames, type VolumesOfNode } from "./volumes";

/** What the program says about the block volumes of a cluster. */
export interface WantedVolumes {
  readonly cluster: string;
  readonly nodes: readonly VolumesOfNode[];
  /** The ids in `existing`, also those of pools without nodes. */
  readonly existing: readonly pulumi.Input<string>[];
  readonly deleteData: readonly string[];
}

/** The outcome of {@link checkVolumes}. */
export interface CheckedVolumes {
  /** The names in `deleteData` that are no block volumes of the last state. */
  readonly unmatched: string[];
  /** The cluster's own volumes that the program now names by `existing`, in another place. */
  readonly handedOver: { readonly name: string; readonly id: string }[];
}

interface LastDroplet {
  readonly tags?: readonly string[];
  readonly volumeIds?: readonly string[];
}

/** Compares the program with the last state. The Output fails with a UserError if a volume would be lost. */
export function checkVolumes(wanted: WantedVolumes): pulumi.Output<CheckedVolumes> {
  const nodes = wanted.nodes.flatMap(({ name, formerName, pool, formerPool, index, volumes }) =>
    volumes ? [{ name, formerName, pool, formerPool, index, volumes: withoutSizes(volumes) }] : [],
  );
  return pulumi.output({ ...wanted, nodes }).apply(volumesAgainstState);
}

/** A size or a snapshot may be unknown in a preview, and says nothing about which volume is meant. */
function withoutSizes(volumes: Volumes): Volumes {
  return Object.fromEntries(
    Object.entries(volumes).map(([key, { existing, formerName }]) => [key, { existing, formerName }]),
  );
}

/** Does the work of {@link checkVolumes}, once all ids are known. */
export async function volumesAgainstState({
  cluster,
  nodes,
  existing,
  deleteData,
}: WantedVolumes): Promise<CheckedVolumes> {
  const droplets = await lastOfType<LastDroplet>(DROPLET_TYPE);
  const there = new Set((await lastOfType(VOLUME_TYPE)).map(({ name }) => name));
  const kept = new Set<string | undefined>();
  for (const node of nodes)
    for (const [key, { existing: id }] of Object.entries(node.volumes ?? {})) {
      if (typeof id === "string") refuseAttached(cluster, node, key, id, droplets);
      // Pulumi takes the first name that the state has. It follows no alias of a resource that it only reads.
      const names = volumeNames(cluster, node, key).slice(0, id ? 1 : undefined);
      kept.add(names.find(name => there.has(name)));
    }
  const own = (await ownVolumes(cluster, droplets)).map(({ name, outputs: { id = "", name: inAccount } }) => {
    const short = name.slice(cluster.length + 1);
    return { name, id, short, mayGo: deleteData.filter(one => [short, name, inAccount, id].includes(one)) };
  });
  const dropped = own.filter(({ name }) => !kept.has(name));
  const lost = dropped.filter(({ id, mayGo }) => !existing.includes(id) && mayGo.length === 0);
  if (lost.length > 0) refuseLoss(lost.map(({ short }) => short));
  return {
    unmatched: deleteData.filter(name => !own.some(({ mayGo }) => mayGo.includes(name))),
    handedOver: dropped.filter(({ id }) => existing.includes(id)).map(({ name, id }) => ({ name, id })),
  };
}

/**
 * Reads volumes under the names that they had as the cluster's own. Pulumi then gives them up, and does not delete them.
 *
 * @param pool - Any pool: a URN has only the type of a resource's parent.
 */
export function handOver(checked: pulumi.Output<CheckedVolumes>, pool: pulumi.Resource): void {
  checked.apply(({ handedOver }) => {
    for (const { name, id } of handedOver) digitalocean.Volume.get(name, id, {}, { parent: pool });
  });
}

/** Returns the volumes that a cluster has created. The name of another cluster may begin with this one's. */
async function ownVolumes(
  cluster: string,
  droplets: readonly LastResource<LastDroplet>[],
): Promise<LastResource<LastVolume>[]> {
  const clusters = (await lastOfType<{ tag?: string }>("digitalocean-swarm:index:SwarmCluster")).map(
    ({ name }) => name,
  );
  const tags = await lastOfType<{ name?: string }>("digitalocean:index/tag:Tag");
  const tag = tags.find(({ urn, name }) => name === cluster && urn.includes(":Network$"))?.outputs.name;
  return (await lastOfType<LastVolume>(VOLUME_TYPE)).filter(({ urn, name, outputs }) => {
    if (!urn.includes(":NodePool$") || !isOwn(outputs) || !name.startsWith(`${cluster}-`)) return false;
    const rivals = clusters.filter(other => other !== cluster && name.startsWith(`${other}-`));
    if (rivals.length === 0) return true;
    const holder = droplets.find(one => one.outputs.volumeIds?.includes(outputs.id ?? ""));
    return holder?.outputs.tags?.includes(tag ?? "") ?? rivals.every(other => other.length < cluster.length);
  });
}

/** Refuses an `existing` volume that another node has: the new droplet would be created while the old one holds it. */
function refuseAttached(
  cluster: string,
  node: VolumesOfNode,
  key: string,
  id: string,
  droplets: readonly LastResource<LastDroplet>[],
): void {
  const holder = droplets.find(({ outputs }) => outputs.volumeIds?.includes(id));
  if (!holder || [node.name, node.formerName].some(name => holder.name === `${cluster}-${name}`)) return;
  throw new UserError(
    `workers.${node.pool}.volumes.${key}.existing is attached to the droplet ${holder.name}. Nothing was changed. If you renamed that droplet's pool, give the pool its old name as \`formerName\`. Otherwise remove that node first, in a \`pulumi up\` in which this pool has \`count: 0\``,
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
