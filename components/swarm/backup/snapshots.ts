import type * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { integer, type Reader } from "../../common/reader";
import { input, type Inputs } from "../commands/script";
import type { VolumeSnapshotOptions } from "./args";
import { readSchedule } from "./schedule";

/** The `volumeSnapshots` argument with its defaults filled in. */
export type SnapshotSettings = Required<VolumeSnapshotOptions>;
/** The snapshot settings, together with the block volumes of all pools. */
export type Snapshots = SnapshotSettings & { readonly volumes: readonly digitalocean.Volume[] };

/**
 * DigitalOcean allows 25 snapshots per volume. One slot must stay free, because a new snapshot is taken before the oldest is
 * deleted.
 */
const MAX_SNAPSHOTS = 24;

/** Validates `volumeSnapshots`, and fills in its defaults. */
export function resolveSnapshots(reader: Reader, options: VolumeSnapshotOptions): SnapshotSettings {
  const withDefaults = {
    schedule: "daily",
    keep: 7,
    apiEndpoint: "https://api.digitalocean.com",
    ...options,
  };
  const read = (key: "token" | "apiEndpoint", pattern: RegExp, reason: string): pulumi.Input<string> =>
    reader.read(`volumeSnapshots.${key}`, withDefaults[key], (text, report) => {
      if (!pattern.test(text.trim())) report(reason);
      return text.trim();
    });

  integer(withDefaults.keep, [1, MAX_SNAPSHOTS], reader.at("volumeSnapshots.keep"));
  return {
    keep: withDefaults.keep,
    token: pulumi.secret(read("token", /^[\w-]+$/, "is not an API token such as `dop_v1_...`")),
    schedule: reader.read("volumeSnapshots.schedule", withDefaults.schedule, readSchedule),
    apiEndpoint: read(
      "apiEndpoint",
      /^https?:\/\/[^\s/]+$/,
      "must be a URL without a path, such as `https://api.digitalocean.com`",
    ),
  };
}

/** Returns the snapshot settings as input for `backup.sh`. Secret. */
export function snapshotValues(
  { volumes, ...settings }: Snapshots,
  clusterId: pulumi.Output<string>,
): pulumi.Output<Pick<Inputs["backup"], "SNAPSHOT_SCHEDULE" | "SNAPSHOTS">> {
  const named = volumes.map(({ name, id }) => ({ name, id }));
  return pulumi.output({ ...settings, named, clusterId }).apply(values => ({
    SNAPSHOT_SCHEDULE: values.schedule,
    SNAPSHOTS: input({
      CLUSTER: values.clusterId,
      ENDPOINT: values.apiEndpoint,
      TOKEN: values.token,
      KEEP: values.keep,
      VOLUMES: Object.fromEntries(values.named.map(({ name, id }) => [name, id])),
    } satisfies Inputs["take-snapshots"]),
  }));
}
