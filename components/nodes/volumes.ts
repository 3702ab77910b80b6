import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../common/faults";
import { integer, type Reader, type Report } from "../common/reader";
import { SLOW_DELETES } from "../common/slow-deletes";
import type { LastCluster } from "../last-state/cluster";
import type { VolumeOptions } from "./args";
import { deletedVolume, type MissingVolume } from "./missing-volumes";
import type { Volumes, WantedNode } from "./node";

/** The form of a volume's name. It becomes a folder's name, and the label of an ext4 file system, which has at most 16 bytes. */
const VOLUME = /^[a-z]([a-z0-9-]{0,14}[a-z0-9])?$/;
/** Largest size in GiB: https://docs.digitalocean.com/products/volumes/details/limits/ */
const LARGEST = 16 * 1024;
const MOST_VOLUMES = 15;
/** Properties whose change would replace a volume by one without its data. */
const REPLACING = ["region", "snapshotId", "initialFilesystemType", "initialFilesystemLabel"];

/** A volume's name at DigitalOcean has at most 64 characters. The last 8 are added by Pulumi. */
const LONGEST_NAME = 56;

/** Reads the volumes of a pool. */
export function resolveVolumes(
  reader: Reader,
  path: string,
  volumes: Readonly<Record<string, VolumeOptions>>,
  count: number,
): Volumes {
  const entries = Object.entries(volumes);
  if (entries.length > MOST_VOLUMES)
    reader.fault(path, `are ${entries.length}; a droplet has at most ${MOST_VOLUMES}`);
  if (entries.filter(([, { docker }]) => docker).length > 1)
    reader.fault(path, "have `docker` more than once; Docker keeps all its volumes in one place");
  return Object.fromEntries(
    entries.map(([name, volume]) => {
      checkFormerName(reader, `${path}.${name}`, name, volumes);
      if (!VOLUME.test(name))
        reader.fault(
          `${path}.${name}`,
          `"${name}" cannot be a volume's name: lower case letters, digits and hyphens, starting with a letter, at most 16`,
        );
      return [name, { ...volume, ...resolveVolume(reader, `${path}.${name}`, volume, count) }];
    }),
  );
}

/** Reports a `formerName` of a pool or a volume that one of its kind has or claims, too. */
export function checkFormerName(
  reader: Reader,
  path: string,
  name: string,
  all: Readonly<Record<string, { readonly formerName?: string }>>,
  reserved: readonly string[] = [],
): void {
  const former = all[name]?.formerName;
  const others = Object.entries(all).flatMap(([key, one]) => (key === name ? [key] : [key, one.formerName]));
  if (former !== undefined && [...others, ...reserved].includes(former))
    reader.fault(
      `${path}.formerName`,
      `"${former}" is still in use as a name; remove \`formerName\`, or rename one at a time`,
    );
}

function resolveVolume(
  reader: Reader,
  path: string,
  { size, snapshot, existing }: VolumeOptions,
  count: number,
): VolumeOptions {
  const report = reader.at(path);
  if (existing !== undefined) {
    if ((size ?? snapshot) !== undefined)
      report("takes the volume as it is: leave out `size` and `snapshot`", ".existing");
    if (count > 1)
      report(`fits one droplet, and the pool has ${count}: make a pool for each volume`, ".existing");
    return { existing: reader.read(`${path}.existing`, existing, idFrom("volume list")) };
  }
  if ((size ?? snapshot) === undefined) report("is missing; say how many GiB it has", ".size");
  const parseSize = (gib: number, fault: Report): number => {
    integer(gib, [1, LARGEST], fault);
    return gib;
  };
  return {
    size: size === undefined ? undefined : reader.read(`${path}.size`, size, parseSize),
    snapshot:
      snapshot === undefined
        ? undefined
        : reader.read(`${path}.snapshot`, snapshot, idFrom("snapshot list --resource volume")),
  };
}

/** Returns a parser for the ids that a command of `doctl compute` lists. */
function idFrom(command: string): (id: string, report: Report) => string {
  return (id, report) => {
    if (!/^[\da-f-]{36}$/i.test(id))
      report(`"${id}" is not an id: \`doctl compute ${command}\` shows ids beside names`);
    return id.toLowerCase();
  };
}

/** Reports volumes whose names at DigitalOcean would be too long. The last node has the longest names. */
export function checkLengths(
  reader: Reader,
  path: string,
  cluster: string,
  { pool, index, volumes = {} }: Partial<WantedNode> = {},
): void {
  for (const name of Object.keys(volumes)) {
    const excess = `${cluster}-${pool}-${index}-${name}`.length - LONGEST_NAME;
    if (excess > 0)
      reader.fault(
        `${path}.${name}`,
        `is too long beside the names of the cluster and the pool, by ${excess}`,
      );
  }
}

/** Returns whether a node is to keep Docker's volumes on a block volume. */
export function hasLastingVolumes({ volumes = {} }: WantedNode): boolean {
  return Object.values(volumes).some(({ docker }) => docker);
}

/** The cluster and the region of a node's volumes, and what has become of its earlier ones. */
export interface VolumeSite {
  readonly cluster: string;
  readonly region: pulumi.Input<string>;
  readonly last: Promise<LastCluster>;
  readonly missing: Promise<readonly MissingVolume[]>;
}

/** A volume of a node. */
export interface Disk {
  /** The name of its folder in `/mnt`. */
  readonly name: string;
  /** Pulumi's name for it. */
  readonly resource: string;
  readonly volume: digitalocean.Volume;
  /** Its id. The Output fails if a new droplet could not get the volume. */
  readonly id: pulumi.Output<string>;
  /** Whether the cluster has created it, and deletes it. */
  readonly isOwn: boolean;
}

/** The parts of a node that say which volumes it has. */
export type VolumesOfNode = Pick<
  WantedNode,
  "name" | "formerName" | "pool" | "formerPool" | "index" | "volumes"
>;

/** Returns the name of a volume's resource, then those that it had before it or its pool was renamed. */
export function volumeNames(cluster: string, node: VolumesOfNode, name: string): [string, ...string[]] {
  const { pool, formerPool = pool, index, volumes = {} } = node;
  const { formerName = name } = volumes[name] ?? {};
  const nameOf = (inPool: string, own: string) => `${cluster}-${inPool}-${index}-${own}`;
  const own = nameOf(pool, name);
  const former = new Set([
    nameOf(pool, formerName),
    nameOf(formerPool, name),
    nameOf(formerPool, formerName),
  ]);
  return [own, ...[...former].filter(one => one !== own)];
}

/**
 * Returns the names by which `deleteData` can name a volume. The first is the usual one: `db-0-data`.
 *
 * @param resource - Pulumi's name for it.
 */
export function namesInDeleteData(
  cluster: string,
  resource: string,
  { id, name }: { readonly id?: string; readonly name?: string },
): [string, ...string[]] {
  return [resource.slice(cluster.length + 1), resource, ...[name, id].flatMap(one => one ?? [])];
}

/** Creates the volumes of one node. They belong to its number in the pool, so that a new droplet for the node gets them. */
export function makeVolumes(node: WantedNode, site: VolumeSite, opts: pulumi.CustomResourceOptions): Disk[] {
  return Object.entries(node.volumes ?? {}).map(([name, { existing }]) => {
    const [resource] = volumeNames(site.cluster, node, name);
    const volume =
      existing === undefined
        ? createVolume(node, name, site, opts)
        : digitalocean.Volume.get(resource, existing, {}, opts);
    const id = pulumi.all([volume.id, volume.region, site.region]).apply(async ([id, region, wanted]) => {
      if (existing !== undefined && region && region !== wanted)
        throw new UserError(`${pathOf(node, name)}.existing is a volume of ${region}, not of ${wanted}`);
      // Without a refresh, the state still has the volume that was deleted.
      const gone = (await site.missing).find(one => one.isDeleted && one.id === id);
      if (gone) throw new UserError(deletedVolume(gone));
      return id;
    });
    return { name, resource, volume, id, isOwn: existing === undefined };
  });
}

const pathOf = ({ pool }: WantedNode, name: string): string => `workers.${pool}.volumes.${name}`;

function createVolume(
  node: WantedNode,
  name: string,
  { cluster, region, last, missing }: VolumeSite,
  opts: pulumi.CustomResourceOptions,
): digitalocean.Volume {
  const { size, snapshot } = node.volumes?.[name] ?? {};
  const names = volumeNames(cluster, node, name);
  const [resource, ...former] = names;
  const sizeFrom = async (id: string): Promise<pulumi.Input<number>> => {
    const { volumes } = await last;
    const had = names.map(one => volumes.get(one)).find(Boolean);
    // The snapshot is read only once, as it may be deleted later.
    const kept = (await missing).some(one => one.isDeleted && one.id === had?.id) ? undefined : had?.size;
    return size ?? kept ?? digitalocean.VolumeSnapshot.get(resource, id, {}, opts).minDiskSize;
  };
  const content =
    snapshot === undefined
      ? { size: size ?? 0, initialFilesystemType: "ext4", initialFilesystemLabel: name }
      : { snapshotId: snapshot, size: pulumi.output(snapshot).apply(id => pulumi.output(sizeFrom(id))) };
  const volume = new digitalocean.Volume(
    resource,
    { region, ...content },
    {
      ...opts,
      ignoreChanges: REPLACING,
      customTimeouts: SLOW_DELETES,
      aliases: former.map(one => ({ name: one })),
    },
  );
  if (snapshot !== undefined && size !== undefined) warnIfSmaller(pathOf(node, name), volume, size);
  return volume;
}

/** DigitalOcean gives a volume the size of its snapshot, whatever is asked for. The next `up` finds the difference. */
function warnIfSmaller(path: string, volume: digitalocean.Volume, size: pulumi.Input<number>): void {
  pulumi.all([volume.size, size]).apply(([has, wanted]) => {
    if (has < wanted)
      void pulumi.log.warn(
        `${path} has the ${has} GiB of its snapshot. Run \`pulumi up\` again to give it ${wanted} GiB; its file system grows with the next \`revision\``,
        volume,
      );
  });
}
