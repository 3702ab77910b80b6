/**
 * The rules for block storage volumes: valid names, sizes and counts, and which volumes can be attached to which droplet.
 * Some error messages are copied exactly from DigitalOcean, because clients match on them.
 */
import type { HostVolume } from "../hosts/hosts";
import type { Actions } from "./actions";
import { ApiError, existing, unprocessable } from "./errors";
import type { DropletRecord, VolumeRecord } from "./records";
import type { Settings } from "./settings";
import type { Store } from "./store";

/** DigitalOcean's published limits. `size` is for one volume and `capacity` for all volumes of a region, both in GiB. */
const VOLUME_LIMITS = { size: 16_384, capacity: 16_384, perDroplet: 15 } as const;

const NAME = /^[a-z][a-z0-9-]{0,63}$/;
const LABEL_LENGTHS = { ext4: 16, xfs: 12 } as const;

/** Returns the volume with this id. @throws 404 if there is none. */
export function requireVolume(store: Store, id: string): VolumeRecord {
  return existing(store.volumes.get(id));
}

/** Returns the volume with this name in a region; `undefined` if there is none. */
function volumeNamed(store: Store, name: string, region: string): VolumeRecord | undefined {
  return store.volumes.all().find(volume => volume.name === name && volume.region === region);
}

/** Checks a new volume. @throws 422 if its name, its size or the label of its file system is invalid. */
export function checkVolume({
  name,
  size,
  filesystem,
  label,
}: Pick<VolumeRecord, "name" | "size" | "filesystem" | "label">): void {
  if (!NAME.test(name)) {
    throw unprocessable(
      "Volume name is invalid: up to 64 lower case letters, numbers and dashes, of which the first is a letter",
    );
  }
  checkSize(size);
  if (filesystem === undefined) {
    if (label !== "") throw unprocessable("filesystem_label may only be used with filesystem_type");
  } else if (Buffer.byteLength(label) > LABEL_LENGTHS[filesystem]) {
    throw unprocessable(
      `filesystem_label is too long: ${filesystem} allows at most ${LABEL_LENGTHS[filesystem]} characters`,
    );
  }
}

function checkSize(size: number): void {
  if (size < 1 || size > VOLUME_LIMITS.size) {
    throw unprocessable(`size_gigabytes must be between 1 and ${VOLUME_LIMITS.size}`);
  }
}

/**
 * Checks that a new volume's name is free, and that the volume fits within the account's limits.
 * @throws 409 if the region has a volume with this name; 403 if the account's limit or the region's capacity would be
 * exceeded.
 */
export function checkNameAndLimits(
  { store, settings }: { store: Store; settings: Settings },
  wanted: Pick<VolumeRecord, "name" | "region" | "size">,
): void {
  if (volumeNamed(store, wanted.name, wanted.region) !== undefined) {
    throw new ApiError(409, "failed to create volume: already exists");
  }
  if (store.volumes.size >= settings.volumeLimit) throw exceeded();
  checkCapacity(store, wanted.region, wanted.size);
}

function checkCapacity(store: Store, region: string, more: number): void {
  const inRegion = store.volumes.all().filter(volume => volume.region === region);
  const used = inRegion.reduce((sum, { size }) => sum + size, 0);
  if (used + more > VOLUME_LIMITS.capacity) throw exceeded();
}

function exceeded(): ApiError {
  return new ApiError(403, "volume/snapshot capacity limit exceeded");
}

/** Checks a volume's new size. @throws 422 if the size is invalid or not larger; 403 if the region has no room for it. */
export function checkResize(store: Store, volume: VolumeRecord, size: number): void {
  checkSize(size);
  if (size <= volume.size) throw unprocessable("Volumes may only be resized upwards");
  checkCapacity(store, volume.region, size - volume.size);
}

/** Returns whether a volume is attached to a droplet, or is being attached. */
export function isTaken({ dropletId, nextDropletId }: VolumeRecord): boolean {
  return dropletId !== null || nextDropletId !== null;
}

/** Checks that a volume can be attached to a droplet now. @throws 422 if it cannot. */
export function checkAttachable(
  { store, actions }: { store: Store; actions: Actions },
  volume: VolumeRecord,
  droplet: DropletRecord,
): void {
  if (droplet.deleting || actions.pending({ resourceType: "droplet", resourceId: droplet.id })) {
    throw unprocessable("Droplet already has a pending event.");
  }
  if (isTaken(volume)) throw unprocessable("This volume is already attached");
  if (volume.region !== droplet.region) {
    throw unprocessable("The volume and the Droplet must be in the same region");
  }
  if (volumesOf(store, droplet.id).length >= VOLUME_LIMITS.perDroplet) {
    throw unprocessable("cannot attach more volumes to the Droplet");
  }
}

/**
 * Returns the volumes that a request wants attached to a new droplet.
 * @throws 422, with DigitalOcean's error message, if a volume does not exist, is in another region or is already attached,
 * if there are too many volumes, or if the request creates more than one droplet with volumes.
 */
export function volumesForNew(
  store: Store,
  ids: readonly string[],
  region: string,
  droplets: number,
): VolumeRecord[] {
  const volumes = [...new Set(ids)].flatMap(id => store.volumes.get(id) ?? []);
  const allFree = volumes.every(volume => volume.region === region && !isTaken(volume));
  const tooMany = volumes.length > VOLUME_LIMITS.perDroplet || (volumes.length > 0 && droplets > 1);
  if (volumes.length < ids.length || !allFree || tooMany) throw unprocessable("Invalid volume allocations");
  return volumes;
}

/** Returns a droplet's volumes, including those that are being attached, in the order in which they were created. */
export function volumesOf(store: Store, dropletId: number): VolumeRecord[] {
  return store.volumes
    .all()
    .filter(volume => volume.dropletId === dropletId || volume.nextDropletId === dropletId);
}

/** Returns the same volumes as {@link volumesOf}, in the format that `Hosts` accepts. */
export function hostVolumes(store: Store, dropletId: number): HostVolume[] {
  return volumesOf(store, dropletId).map(asHostVolume);
}

/** Converts a volume's record to the format that `Hosts` accepts. */
export function asHostVolume({ id, name, filesystem, mounted }: VolumeRecord): HostVolume {
  return { id, name, mount: mounted ? undefined : filesystem };
}

/** Marks a running droplet's volumes as mounted. A volume is mounted automatically only the first time it is attached. */
export function recordMounted(store: Store, dropletId: number): void {
  for (const volume of volumesOf(store, dropletId)) volume.mounted = true;
  store.changed();
}
