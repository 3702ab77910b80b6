import type * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { integer, type Reader } from "../../common/reader";
import { input, type Inputs } from "../commands/script";
import type { VolumeSnapshotOptions } from "./args";

/** `volumeSnapshots`, with defaults for what was left out. */
export type SnapshotSettings = Required<VolumeSnapshotOptions>;
/** The same, with the volumes of all pools. */
export type Snapshots = SnapshotSettings & { readonly volumes: readonly digitalocean.Volume[] };

/** A volume has at most 25 snapshots, and the new one is taken before the oldest one is deleted. */
const MOST = 24;

/** Reads `volumeSnapshots`. */
export function resolveSnapshots(reader: Reader, options: VolumeSnapshotOptions): SnapshotSettings {
  const given = { schedule: "daily", keep: 7, apiEndpoint: "https://api.digitalocean.com", ...options };
  const read = (
    key: "token" | "schedule" | "apiEndpoint",
    form: RegExp,
    reason: string,
  ): pulumi.Input<string> =>
    reader.read(`volumeSnapshots.${key}`, given[key], (text, report) => {
      if (!form.test(text.trim())) report(reason);
      return text.trim();
    });
  integer(given.keep, [1, MOST], reader.at("volumeSnapshots.keep"));
  return {
    keep: given.keep,
    token: pulumi.secret(read("token", /^[\w-]+$/, "is not an API token such as `dop_v1_...`")),
    schedule: read("schedule", /^.+$/, "is not a time such as `daily` or `*-*-* 03:30:00`"),
    apiEndpoint: read(
      "apiEndpoint",
      /^https?:\/\/[^\s/]+$/,
      "is not an address without a path, such as `https://api.digitalocean.com`",
    ),
  };
}

/** Returns the values for snapshots that `backup.sh` takes. Secret. */
export function snapshotValues(
  { volumes, ...settings }: Snapshots,
  clusterId: pulumi.Output<string>,
): pulumi.Output<Pick<Inputs["backup"], "SNAPSHOT_SCHEDULE" | "SNAPSHOTS">> {
  const named = volumes.map(({ name, id }) => ({ name, id }));
  return pulumi.output({ ...settings, named, clusterId }).apply(known => ({
    SNAPSHOT_SCHEDULE: known.schedule,
    SNAPSHOTS: input({
      CLUSTER: known.clusterId,
      ENDPOINT: known.apiEndpoint,
      TOKEN: known.token,
      KEEP: known.keep,
      VOLUMES: Object.fromEntries(known.named.map(({ name, id }) => [name, id])),
    } satisfies Inputs["take-snapshots"]),
  }));
}
