/**
 * Treats a block volume's `size` as a minimum. A volume can be larger because it was grown in the control panel, or was
 * created from a larger snapshot. The provider refuses a size below the one in Pulumi's state, and DigitalOcean refuses
 * a resize that does not grow the volume: https://docs.digitalocean.com/products/volumes/how-to/increase-size/
 */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { lateIgnoreChanges } from "../common/late-options";
import { known } from "../common/run";
import type { VolumeOutputs } from "../last-state/cluster";
import { lastInputs } from "../last-state/read";
import type { VolumeOptions } from "./args";

/** A volume that the cluster manages. */
interface ManagedVolume extends Pick<VolumeOptions, "size" | "snapshot"> {
  /** The volume's Pulumi resource name. */
  readonly resource: string;
  /** The volume in the last Pulumi state, or `undefined` if this update creates the volume. */
  readonly saved: Promise<Partial<VolumeOutputs> | undefined>;
}

/**
 * Returns a volume's input `size`, and the transformations that make Pulumi ignore that input if the volume is large enough.
 *
 * No value of the input would do alone. Pulumi compares the input with its own state, which only a refresh brings up to
 * date, and the preview of `pulumi up --refresh` does not show the refreshed state to the program.
 */
export function minimumSize(
  volume: ManagedVolume,
  found: Promise<ExistingCluster>,
  opts: pulumi.CustomResourceOptions,
): { size: pulumi.Output<number>; transformations: pulumi.ResourceTransformation[] } {
  const ignored = mayIgnoreSize(volume, found).then(isIgnored => (isIgnored ? ["size"] : []));
  const { transformations, isDecided } = lateIgnoreChanges(ignored);

  const size = pulumi.all([volume.size, volume.snapshot, isDecided]).apply(async ([wanted = 1, snapshot]) => {
    // The snapshot of a volume that exists is not looked up, because the snapshot may have been deleted.
    const present = (await volume.saved)?.size ?? (await sizeOfSnapshot(volume.resource, snapshot, opts));
    return Math.max(wanted, present ?? 0);
  });
  return { size, transformations };
}

/** Returns whether Pulumi may ignore a volume's `size`. The account is queried only if the state's size is too small. */
async function mayIgnoreSize(volume: ManagedVolume, found: Promise<ExistingCluster>): Promise<boolean> {
  const saved = await volume.saved;
  if (!saved) return false;

  const { id = "", name = "", size: savedSize = 0 } = saved;
  // Pulumi repeats the last value of an ignored input. After a creation from a larger snapshot, that value may be too small.
  const lastSize = (await lastInputs("digitalocean:index/volume:Volume", id))?.size;
  if (typeof lastSize === "number" && lastSize < savedSize) return false;

  // In a preview, the provider would take an unknown size for 0, and refuse to shrink the volume.
  const wanted = (await known(volume.size)) ?? savedSize;
  if (wanted <= savedSize) return true;

  const { account } = await found;
  return wanted <= ((await account.sizeOfVolume({ id, name })) ?? savedSize);
}

/** Returns the smallest size in GiB of a volume that is created from a snapshot. */
async function sizeOfSnapshot(
  resource: string,
  id: string | undefined,
  opts: pulumi.CustomResourceOptions,
): Promise<number | undefined> {
  // `known` keeps the lookup out of the volume's dependencies, which must be the same in a preview that lacks the ID.
  return id === undefined
    ? undefined
    : known(digitalocean.VolumeSnapshot.get(resource, id, {}, opts).minDiskSize);
}
