/** Validates `volumeBackups`, and describes it for the nodes. nodes-program/src/backups takes the backups. */
import { createHash } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

import { integer, map, type Reader } from "../../common/reader";
import { input, type Inputs } from "../commands/script";
import type { BackupOptions, VolumeBackupOptions } from "./args";
import { resolveStorage, stringReader } from "./storage";

/** The validated settings, with their defaults filled in. Secret. */
export type VolumeBackupSettings = pulumi.Output<
  Omit<Inputs["take-volume-backups"], "OWNER" | "GENERATION"> & { readonly SCHEDULE: string }
>;

/**
 * Validates `volumeBackups`, and fills in its defaults.
 *
 * @param name - The cluster's name.
 * @param swarmBackup - The `backup` argument, which must use a different bucket.
 */
export function resolveVolumeBackups(
  reader: Reader,
  name: string,
  options: VolumeBackupOptions,
  swarmBackup?: BackupOptions,
): VolumeBackupSettings {
  const read = stringReader(reader, "volumeBackups");
  const { keepDays = 14, maxPauseSeconds = 30, takeOver = "" } = options;
  integer(keepDays, [1, 3650], reader.at("volumeBackups.keepDays"));
  integer(maxPauseSeconds, [1, 3600], reader.at("volumeBackups.maxPauseSeconds"));

  // Endpoints are not compared, because one storage can have several.
  const bucket = map(swarmBackup?.bucket ?? "", swarmBucket =>
    read("bucket", options.bucket, (text, report) => {
      if (swarmBucket && text === swarmBucket)
        report(
          "is also the bucket of `backup`, whose expiry rule would corrupt restic's files. Use a bucket with another name",
        );
    }),
  ) as pulumi.Input<string>;

  const { storage, schedule } = resolveStorage(reader, "volumeBackups", name, { ...options, bucket });
  const password = read("password", options.password, (text, report) => {
    if (!/^\S(.*\S)?$/.test(text)) report("must be one line, without spaces at its ends");
  });

  return pulumi.secret({
    SCHEDULE: schedule,
    STORAGE: storage,
    PASSWORD: password,
    KEEP_DAYS: keepDays,
    MAX_PAUSE_SECONDS: maxPauseSeconds,
    TAKE_OVER: takeOver,
  });
}

/**
 * Returns the JSON input of `volume-backups.sh`, which schedules a node's backups. `OWNER` tells this cluster's
 * backups from the backups of other clusters.
 *
 * @param id - A random ID that the cluster keeps for as long as it has backups.
 * @param GENERATION - `swarm.generation`, which counts the recoveries of the swarm.
 */
export function volumeBackupInput(
  settings: VolumeBackupSettings,
  id: pulumi.Output<string>,
  GENERATION: number,
): pulumi.Output<string> {
  return pulumi.all([settings, id]).apply(([{ SCHEDULE, ...values }, resolvedId]) => {
    const OWNER = `cluster-${createHash("sha256").update(resolvedId).digest("hex").slice(0, 12)}`;
    return input({
      SCHEDULE,
      SETTINGS: input({ ...values, OWNER, GENERATION }),
    } satisfies Inputs["volume-backups"]);
  });
}
