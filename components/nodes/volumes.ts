import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../common/faults";
import { lastOutputs } from "../common/last-state";
import { integer, type Reader, type Report } from "../common/reader";
import { SLOW_DELETES } from "../common/slow-deletes";
import type { VolumeOptions } from "./args";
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
  return Object.fromEntries(
    entries.map(([name, volume]) => {
      if (!VOLUME.test(name))
        reader.fault(
          `${path}.${name}`,
          `"${name}" cannot be a volume's name: lower case letters, digits and hyphens, starting with a letter, at most 16`,
        );
      return [name, resolveVolume(reader, `${path}.${name}`, volume, count)];
    }),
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

/** The cluster and the region of a node's volumes. */
export interface VolumeSite {
  readonly cluster: string;
  readonly region: pulumi.Input<string>;
}

/** A volume of a node. */
export interface Disk {
  /** The name of its folder in `/mnt`. */
  readonly name: string;
  readonly volume: digitalocean.Volume;
  /** Whether the cluster has created it, and deletes it. */
  readonly isOwn: boolean;
}

/** Creates the volumes of one node. They belong to its number in the pool, so that a new droplet for the node gets them. */
export function makeVolumes(
  { pool, index, volumes = {} }: WantedNode,
  { cluster, region }: VolumeSite,
  opts: pulumi.CustomResourceOptions,
): Disk[] {
  return Object.entries(volumes).map(([name, { size, snapshot, existing }]) => {
    const resource = `${cluster}-${pool}-${index}-${name}`;
    const path = `workers.${pool}.volumes.${name}`;
    if (existing !== undefined) {
      const id = pulumi.all([existing, lastVolume(resource)]).apply(([wanted, last]) => {
        if ((last?.initialFilesystemType ?? last?.snapshotId) && last.id !== wanted)
          refuseLoss(`${path}.existing`);
        return wanted;
      });
      return { name, isOwn: false, volume: digitalocean.Volume.get(resource, id, {}, opts) };
    }
    const content =
      snapshot === undefined
        ? { size: size ?? 0, initialFilesystemType: "ext4", initialFilesystemLabel: name }
        : {
            snapshotId: snapshot,
            size: pulumi.all([snapshot, lastVolume(resource)]).apply(([id, last]) => {
              if (last && last.snapshotId !== id) refuseLoss(`${path}.snapshot`);
              // The snapshot is read only once, as it may be deleted later.
              return pulumi.output(
                size ?? last?.size ?? digitalocean.VolumeSnapshot.get(resource, id, {}, opts).minDiskSize,
              );
            }),
          };
    const own = { ...opts, ignoreChanges: REPLACING, customTimeouts: SLOW_DELETES };
    return { name, isOwn: true, volume: new digitalocean.Volume(resource, { region, ...content }, own) };
  });
}

/** A volume in the last state. One that the cluster has created has `snapshotId` or `initialFilesystemType`. */
interface LastVolume {
  readonly id?: string;
  readonly size?: number;
  readonly snapshotId?: string;
  readonly initialFilesystemType?: string;
}

function lastVolume(name: string): Promise<LastVolume | undefined> {
  return lastOutputs("digitalocean:index/volume:Volume", name);
}

function refuseLoss(path: string): never {
  throw new UserError(
    `${path} would replace a volume that exists, and its data would be lost. Add a volume with another name for it: see docs/backups.md`,
  );
}
