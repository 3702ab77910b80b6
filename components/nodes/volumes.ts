import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { UserError } from "../common/errors";
import { log } from "../common/log";
import { integer, type Reader, type Report } from "../common/reader";
import { SLOW_DELETES } from "../common/slow-deletes";
import type { LastCluster, VolumeOutputs } from "../last-state/cluster";
import type { VolumeOptions } from "./args";
import { deletedVolumeMessage, type MissingVolume } from "./missing-volumes";
import type { Volumes, WantedNode } from "./node";
import { minimumSize } from "./volume-size";

/**
 * The valid format of a volume's name. The name is used as the mount folder and as the ext4 label, which is limited to
 * 16 bytes.
 */
const VOLUME = /^[a-z]([a-z0-9-]{0,14}[a-z0-9])?$/;
/** Largest size in GiB: https://docs.digitalocean.com/products/volumes/details/limits/ */
const MAX_SIZE_GIB = 16 * 1024;
const MAX_VOLUMES = 15;
/** Properties whose change would make Pulumi replace the volume and lose its data. */
const REPLACING_PROPERTIES = ["region", "snapshotId", "initialFilesystemType", "initialFilesystemLabel"];

/** A volume's name at DigitalOcean has at most 64 characters. The last 8 are added by Pulumi. */
const MAX_NAME_LENGTH = 56;

/**
 * Validates the number, names and options of a pool's block volumes, and returns the volumes by name.
 *
 * @param count - The number of nodes in the pool.
 */
export function resolveVolumes(
  reader: Reader,
  path: string,
  volumes: Readonly<Record<string, VolumeOptions>>,
  count: number,
): Volumes {
  const entries = Object.entries(volumes);
  if (entries.length > MAX_VOLUMES)
    reader.addError(path, `has ${entries.length} volumes; a droplet can have at most ${MAX_VOLUMES}`);
  if (entries.filter(([, { docker }]) => docker).length > 1)
    reader.addError(path, "sets `docker` on more than one volume; Docker keeps all its volumes in one place");

  return Object.fromEntries(
    entries.map(([name, volume]) => {
      checkFormerName(reader, `${path}.${name}`, name, volumes);
      if (!VOLUME.test(name))
        reader.addError(
          `${path}.${name}`,
          `"${name}" cannot be a volume's name: use at most 16 lower case letters, digits and hyphens, starting with a letter`,
        );

      return [name, { ...volume, ...resolveVolume(reader, `${path}.${name}`, volume, count) }];
    }),
  );
}

/** Reports a validation error if `formerName` is also the name or former name of another pool or volume. */
export function checkFormerName(
  reader: Reader,
  path: string,
  name: string,
  optionsByName: Readonly<Record<string, { readonly formerName?: string }>>,
  reserved: readonly string[] = [],
): void {
  const former = optionsByName[name]?.formerName;
  const others = Object.entries(optionsByName).flatMap(([key, options]) =>
    key === name ? [key] : [key, options.formerName],
  );

  if (former !== undefined && [...others, ...reserved].includes(former))
    reader.addError(
      `${path}.formerName`,
      `"${former}" is still in use as a name; remove \`formerName\`, or do each renaming in a separate update`,
    );
}

/**
 * Validates where a block volume comes from: an `existing` volume, a `snapshot`, or an empty volume with a
 * `size`.
 */
function resolveVolume(
  reader: Reader,
  path: string,
  { size, snapshot, existing }: VolumeOptions,
  count: number,
): VolumeOptions {
  const report = reader.at(path);
  if (existing !== undefined) {
    if ((size ?? snapshot) !== undefined)
      report("uses the existing volume as it is: omit `size` and `snapshot`", ".existing");
    if (count > 1)
      report(
        `can be attached to only one droplet, but the pool has ${count}: create a pool for each volume`,
        ".existing",
      );
    return { existing: reader.read(`${path}.existing`, existing, idParser("volume list")) };
  }

  if ((size ?? snapshot) === undefined) report("is missing; set the volume's size in GiB", ".size");
  const parseSize = (gib: number, reportSize: Report): number => {
    integer(gib, [1, MAX_SIZE_GIB], reportSize);
    return gib;
  };

  return {
    size: size === undefined ? undefined : reader.read(`${path}.size`, size, parseSize),
    snapshot:
      snapshot === undefined
        ? undefined
        : reader.read(`${path}.snapshot`, snapshot, idParser("snapshot list --resource volume")),
  };
}

/** Returns a parser for a resource ID. Its error message points to `doctl compute <command>`, which lists the valid IDs. */
function idParser(command: string): (id: string, report: Report) => string {
  return (id, report) => {
    if (!/^[\da-f-]{36}$/i.test(id))
      report(`"${id}" is not an id: \`doctl compute ${command}\` shows ids beside names`);
    return id.toLowerCase();
  };
}

/**
 * Reports a validation error if a volume's name in DigitalOcean would be too long. Only the pool's last node is
 * checked, because its number makes its volume names the longest.
 */
export function checkVolumeNameLengths(
  reader: Reader,
  path: string,
  cluster: string,
  { pool, index, volumes = {} }: Partial<WantedNode> = {},
): void {
  for (const name of Object.keys(volumes)) {
    const excess = `${cluster}-${pool}-${index}-${name}`.length - MAX_NAME_LENGTH;
    if (excess > 0)
      reader.addError(
        `${path}.${name}`,
        `is too long when combined with the names of the cluster and the pool; shorten the volume's name by ${excess} ${excess === 1 ? "character" : "characters"}`,
      );
  }
}

/** Returns whether a node is configured to store Docker's volumes on a block volume. */
export function hasPersistentDockerVolumes({ volumes = {} }: WantedNode): boolean {
  return Object.values(volumes).some(({ docker }) => docker);
}

/**
 * The context for creating a node's volumes: the cluster's name and region, its Pulumi state from the last update, its
 * account, and the volumes that were detached or deleted outside of Pulumi.
 */
export interface VolumeSite {
  readonly cluster: string;
  readonly region: pulumi.Input<string>;
  readonly last: Promise<LastCluster>;
  readonly found: Promise<ExistingCluster>;
  readonly missing: Promise<readonly MissingVolume[]>;
}

/** A volume of a node. */
export interface Disk {
  /** The name of the volume's mount folder in `/mnt`. */
  readonly name: string;
  /** The volume's Pulumi resource name. */
  readonly resource: string;
  readonly volume: digitalocean.Volume;
  /** The volume's ID. The Output fails if the volume cannot be attached, because it was deleted or is in another region. */
  readonly id: pulumi.Output<string>;
  /** Whether the cluster manages the volume, meaning that it creates and deletes it. False for an `existing` volume. */
  readonly isManaged: boolean;
}

/** The properties of a node that determine its volumes and their names. */
export type VolumesOfNode = Pick<
  WantedNode,
  "name" | "formerName" | "pool" | "formerPool" | "index" | "volumes"
>;

/** Returns a volume's Pulumi resource name, followed by the names that it had before the volume or its pool was renamed. */
export function volumeNames(cluster: string, node: VolumesOfNode, name: string): [string, ...string[]] {
  const { pool, formerPool = pool, index, volumes = {} } = node;
  const { formerName = name } = volumes[name] ?? {};
  const nameOf = (inPool: string, volume: string) => `${cluster}-${inPool}-${index}-${volume}`;
  const currentName = nameOf(pool, name);

  const former = new Set([
    nameOf(pool, formerName),
    nameOf(formerPool, name),
    nameOf(formerPool, formerName),
  ]);

  return [currentName, ...[...former].filter(candidate => candidate !== currentName)];
}

/**
 * Returns the names that `deleteData` accepts for a volume. The first is the short name that messages show, such as
 * `db-0-data`.
 *
 * @param resource - The volume's Pulumi resource name.
 */
export function namesInDeleteData(
  cluster: string,
  resource: string,
  { id, name }: { readonly id?: string; readonly name?: string },
): [string, ...string[]] {
  return [resource.slice(cluster.length + 1), resource, ...[name, id].flatMap(alias => alias ?? [])];
}

/**
 * Creates a node's block volumes, or looks them up if `existing` gives an ID. They are named after the node's number
 * in the pool, so a replacement droplet gets the same volumes. A volume's `id` Output fails if the volume is deleted
 * or in another region.
 */
export function makeVolumes(node: WantedNode, site: VolumeSite, opts: pulumi.CustomResourceOptions): Disk[] {
  return Object.entries(node.volumes ?? {}).map(([name, { existing }]) => {
    const [resource] = volumeNames(site.cluster, node, name);
    const volume =
      existing === undefined
        ? createVolume(node, name, site, opts)
        : digitalocean.Volume.get(resource, existing, {}, opts);

    const id = pulumi
      .all([volume.id, volume.region, site.region])
      .apply(async ([id, region, clusterRegion]) => {
        if (existing !== undefined && region && region !== clusterRegion)
          throw new UserError(
            `${argumentPath(node, name)}.existing is a volume in ${region}, not in ${clusterRegion}: choose a volume in the cluster's region`,
          );

        // Fail if the volume was deleted outside of Pulumi. Until a `pulumi refresh`, the state still lists its ID as
        // valid.
        const gone = (await site.missing).find(lost => lost.isDeleted && lost.id === id);
        if (gone) throw new UserError(deletedVolumeMessage(gone));
        return id;
      });

    return { name, resource, volume, id, isManaged: existing === undefined };
  });
}

const argumentPath = ({ pool }: WantedNode, name: string): string => `workers.${pool}.volumes.${name}`;

/** Creates a node's block volume, either from a snapshot or with an empty ext4 file system. */
function createVolume(
  node: WantedNode,
  name: string,
  site: VolumeSite,
  opts: pulumi.CustomResourceOptions,
): digitalocean.Volume {
  const { size, snapshot } = node.volumes?.[name] ?? {};
  const names = volumeNames(site.cluster, node, name);
  const [resource, ...former] = names;

  const saved = savedVolume(names, site);
  const minimum = minimumSize({ resource, size, snapshot, saved }, site.found, opts);
  const content =
    snapshot === undefined
      ? { initialFilesystemType: "ext4", initialFilesystemLabel: name }
      : { snapshotId: snapshot };

  const volume = new digitalocean.Volume(
    resource,
    { region: site.region, size: minimum.size, ...content },
    {
      ...opts,
      ignoreChanges: REPLACING_PROPERTIES,
      transformations: minimum.transformations,
      customTimeouts: SLOW_DELETES,
      aliases: former.map(formerName => ({ name: formerName })),
    },
  );

  if (snapshot !== undefined && size !== undefined)
    warnIfSmaller(argumentPath(node, name), volume, size, saved);
  return volume;
}

/** Returns the volume that has one of these resource names in the last Pulumi state, unless the volume was deleted. */
async function savedVolume(
  names: readonly string[],
  { last, missing }: VolumeSite,
): Promise<Partial<VolumeOutputs> | undefined> {
  const [{ volumes }, missingVolumes] = await Promise.all([last, missing]);
  const saved = names.map(name => volumes.get(name)).find(Boolean);
  return missingVolumes.some(({ id, isDeleted }) => isDeleted && id === saved?.id) ? undefined : saved;
}

/**
 * Warns if this update has restored a volume that is smaller than `size`. DigitalOcean always creates the volume with the size of its
 * snapshot, and only the next `pulumi up` resizes it.
 */
function warnIfSmaller(
  path: string,
  volume: digitalocean.Volume,
  size: pulumi.Input<number>,
  saved: Promise<object | undefined>,
): void {
  pulumi.all([volume.size, size]).apply(async ([actualSize, desiredSize]) => {
    if (actualSize < desiredSize && !(await saved))
      void log.warn(
        `${path} was created with the size of its snapshot, ${actualSize} GiB. Run \`pulumi up\` again to resize the volume to ${desiredSize} GiB. To grow the file system afterwards, change \`revision\`, which replaces the node`,
        volume,
      );
  });
}

/**
 * Returns the mount points of a droplet's attached volumes. A renamed volume keeps its old mount point until the
 * droplet is replaced. A missing volume keeps its mount point too: otherwise the update that reports the volume could
 * record its data as lying on the droplet's own disk, and that record would block the droplet's replacement.
 */
export function mountPointsOf(
  { volumes = {} }: Pick<WantedNode, "volumes">,
  droplet: Pick<digitalocean.Droplet, "id" | "volumeIds">,
  disks: readonly Disk[],
  site: Pick<VolumeSite, "missing">,
): pulumi.Output<string[]> {
  const ids = disks.map(({ volume }) => volume.id);
  return pulumi.all([droplet.id, droplet.volumeIds, ids]).apply(async ([id, attached, volumeIds]) => {
    const missing = (await site.missing).filter(({ dropletId }) => dropletId === id).map(({ key }) => key);
    return disks
      .filter(({ name }, i) => attached.includes(volumeIds[i] ?? "") || missing.includes(name))
      .flatMap(({ name }) => [name, volumes[name]?.formerName ?? []].flat())
      .map(name => `/mnt/${name}`);
  });
}
