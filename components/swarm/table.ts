import {
  all,
  anything,
  boolean,
  enumOf,
  type Keys,
  keys,
  list,
  number,
  plain,
  required,
  string,
} from "../common/kinds";
import { PROXY } from "../ssh/table";
import type { SwarmArgs, SwarmSsh } from "./args";
import type { BackupOptions, BucketOptions, RestoreOptions } from "./backup/args";
import { ListenAddress, NodeAddress, type SwarmOptions, type Timeouts } from "./options";

/** The keys that `backup` and `volumeBackups` have in common. */
export const BUCKET = {
  ...all(required(string, "see docs/backups.md"), "endpoint", "bucket", "accessKeyId", "secretAccessKey"),
  ...all(string, "region", "prefix"),
} satisfies Keys<BucketOptions>;

/** The validation schema for the arguments of a `Swarm`. */
export const SWARM = {
  ...all(anything, "nodes", "controlAddress", "reservedIp", "deletedWith"),
  ssh: keys({
    ...all(string, "user", "privateKey"),
    port: plain(number),
    proxy: keys(PROXY),
  } satisfies Keys<SwarmSsh>),
  options: keys({
    ...all(plain(enumOf(NodeAddress)), "advertise", "dataPath"),
    listen: plain(enumOf(ListenAddress)),
    ...all(plain(number), "listenPort", "dataPathPort", "addressPoolSize", "ingressSize"),
    addressPools: list(string),
    externalCas: list(string),
    ...all(plain(number), "workerTokenRotation", "managerTokenRotation", "caRotation", "unlockKeyRotation"),
    ...all(plain(number), "certificateDays", "generation"),
    ...all(plain(boolean), "autolock", "allowMissingReplicas", "encryptedOverlays"),
    reconcile: plain(string),
  } satisfies Keys<SwarmOptions>),
  backup: keys({
    ...BUCKET,
    recipient: required(string, "see docs/backups.md"),
    ...all(string, "schedule", "startEmpty"),
    restore: keys({
      identity: required(string, "set the secret key that belongs to `recipient`"),
      object: string,
    } satisfies Keys<RestoreOptions>),
  } satisfies Keys<BackupOptions>),
  timeouts: keys(all(plain(number), "ssh", "boot", "join", "drain") satisfies Keys<Timeouts>),
  deleteData: plain(
    list(plain({ ...string, normalize: written => written.replace(/(?<=.)\/+(?=(@\d+)?$)/, "") })),
  ),
  dockerApi: keys({ renewal: plain(number) }),
} satisfies Keys<SwarmArgs>;
