/** Looks up droplet images: the built-in images of `catalog.ts`, and snapshots of droplets. */
import { timestamp } from "./actions";
import { type Image, IMAGES, type Size } from "./catalog";
import { unprocessable } from "./errors";
import type { DropletRecord, SnapshotRecord } from "./records";
import type { Store } from "./store";

/** Returns all images: the distributions, and the account's own snapshots. */
export function allImages(store: Store): Image[] {
  return [...IMAGES, ...store.snapshots.all().map(snapshotImage)];
}

/** Finds an image by its slug or its id. The id can be a string. */
export function findImage(store: Store, key: string | number): Image | undefined {
  return allImages(store).find(image => image.slug === key || String(image.id) === String(key));
}

/**
 * Checks that an image is available in a region and fits on the disk of a droplet size.
 * @throws 422 otherwise. The messages are not DigitalOcean's.
 */
export function checkImageFits(image: Image, size: Size, region: string): void {
  if (!image.regions.includes(region))
    throw unprocessable(`Image ${image.id} is not available in this region.`);
  if (size.disk < image.min_disk_size)
    throw unprocessable(`This image needs a larger disk, of at least ${image.min_disk_size} GB.`);
}

/** Returns the value that identifies an image in a droplet's record: the slug, or the id for a snapshot. */
export function imageKey({ slug, id }: Image): string {
  return slug ?? String(id);
}

/**
 * Returns the image name to pass to `Hosts`: the slug, or the name of a built-in snapshot. Snapshots made by users can have
 * duplicate names, so {@link hostSnapshot} derives a name from their id instead.
 */
export function hostImage(store: Store, key: string): string {
  if (store.snapshots.get(Number(key)) !== undefined) return hostSnapshot(Number(key));
  const image = findImage(store, key);
  return image?.slug ?? image?.name ?? key;
}

/** Returns the unique name under which `Hosts` stores a droplet snapshot. */
export function hostSnapshot(id: number): string {
  return `snapshot-${id}`;
}

/** Returns the record of a new snapshot. */
export function newSnapshot(store: Store, droplet: DropletRecord, name: string): SnapshotRecord {
  return {
    id: store.newId(),
    name,
    dropletId: droplet.id,
    distribution: findImage(store, droplet.image)?.distribution ?? "Unknown",
    region: droplet.region,
    minDisk: droplet.disk,
    createdAt: timestamp(),
  };
}

/** Returns a snapshot as DigitalOcean's image object. */
export function snapshotImage(snapshot: SnapshotRecord): Image {
  const { id, name, distribution } = snapshot;
  return {
    id,
    name,
    type: "snapshot",
    distribution,
    slug: null,
    public: false,
    regions: [snapshot.region],
    created_at: snapshot.createdAt,
    min_disk_size: snapshot.minDisk,
    size_gigabytes: 1,
    description: "",
    tags: [],
    status: "available",
    error_message: "",
  };
}
