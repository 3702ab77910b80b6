import {
  all,
  anything,
  type Keys,
  keys,
  list,
  needed,
  now,
  number,
  text,
  truth,
  word,
} from "../common/kinds";
import { PROXY } from "../ssh/table";
import type { SwarmArgs, SwarmSsh } from "./args";
import type { BackupOptions, RestoreOptions } from "./backup/args";
import { ListenAddress, NodeAddress, type SwarmOptions, type Timeouts } from "./options";

/** The validation schema for the arguments of a `Swarm`. */
export const SWARM = {
  ...all(anything, "nodes", "controlAddress", "reservedIp", "deletedWith"),
  ssh: keys({
    ...all(text, "user", "privateKey"),
    port: now(number),
    proxy: keys(PROXY),
  } satisfies Keys<SwarmSsh>),
  options: keys({
    ...all(now(word(NodeAddress)), "advertise", "dataPath"),
    listen: now(word(ListenAddress)),
    ...all(now(number), "listenPort", "dataPathPort", "addressPoolSize", "ingressSize"),
    addressPools: list(text),
    externalCas: list(text),
    ...all(now(number), "workerTokenRotation", "managerTokenRotation", "caRotation", "unlockKeyRotation"),
    ...all(now(number), "certificateDays", "generation"),
    ...all(now(truth), "autolock", "allowMissingReplicas"),
    reconcile: now(text),
  } satisfies Keys<SwarmOptions>),
  backup: keys({
    ...all(
      needed(text, "see docs/backups.md"),
      "endpoint",
      "bucket",
      "accessKeyId",
      "secretAccessKey",
      "recipient",
    ),
    ...all(text, "region", "prefix", "schedule"),
    restore: keys({
      identity: needed(text, "set the secret key that belongs to `recipient`"),
      object: text,
    } satisfies Keys<RestoreOptions>),
  } satisfies Keys<BackupOptions>),
  timeouts: keys(all(now(number), "ssh", "boot", "join", "drain") satisfies Keys<Timeouts>),
  deleteData: now(list(now({ ...text, form: written => written.replace(/(?<=.)\/+$/, "") }))),
  dockerApi: keys({ renewal: now(number) }),
} satisfies Keys<SwarmArgs>;
