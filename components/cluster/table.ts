/**
 * Declares every argument of a cluster: its type, and whether it must be a plain value. The arguments of nodes, SSH and
 * the swarm are in the table.ts of their own folders. The ranges of valid values are checked by the code that uses each
 * argument.
 */
import {
  all,
  type Argument,
  boolean,
  enumOf,
  type Keys,
  keys,
  list,
  names,
  number,
  plain,
  required,
  slug,
  string,
} from "../common/kinds";
import { ControlEndpoint, type FirewallOptions, type FirewallRule, type VpcOptions } from "../network/args";
import { type ManagerPoolOptions, SecurityUpdates } from "../nodes/args";
import { POOL, SOFTWARE, WORKERS } from "../nodes/table";
import { SSH } from "../ssh/table";
import type { AlertOptions } from "../swarm/alerts";
import type { VolumeBackupOptions, VolumeSnapshotOptions } from "../swarm/backup/args";
import { BUCKET, SWARM } from "../swarm/table";
import type { ImageCleanupOptions, LogRetentionOptions, RolloutOptions, SwarmClusterArgs } from "./args";

/** A CIDR range. A single address is normalized to a /32 or /128 range. */
const range: Argument = {
  ...string,
  normalize: written =>
    /^\d+(\.\d+){3}$/.test(written)
      ? `${written}/32`
      : /^[\da-f:]*:[\da-f:.]*$/i.test(written)
        ? `${written}/128`
        : written,
};
export const SSH_FROM = list(range);
const ports: Argument = { ...string, normalize: written => written.toLowerCase().replaceAll(/\s/g, "") };
const RULE = {
  ports: required(ports, "name a port such as `80/tcp`, or `icmp`"),
  addresses: list(range),
  ...all(list(string), "tags", "loadBalancers"),
} satisfies Keys<FirewallRule>;

/** The arguments of a `SwarmCluster`. */
export const CLUSTER = {
  region: required(slug, "name a region such as `fra1`"),
  managers: {
    ...keys({ ...POOL, allowEvenCount: plain(boolean) } satisfies Keys<ManagerPoolOptions>),
    required: "set the number of managers, as in `{ count: 3 }`",
    hint: "set the number of managers with `{ count: 3 }`",
  },
  workers: { ...names(keys(WORKERS)), hint: "name the pool: `workers: { web: { count: 2 } }`" },
  firewall: required(
    keys({
      sshFrom: required(
        SSH_FROM,
        "list the addresses that may use SSH, such as your own: `[203.0.113.7/32]`",
      ),
      dockerApiFrom: plain(list(range)),
      allowWorldDockerApi: plain(boolean),
      publish: list(ports),
      ...all(plain(list(keys(RULE))), "inbound", "outbound"),
    } satisfies Keys<FirewallOptions>),
    "list the addresses that may use SSH, such as your own: `{ sshFrom: [203.0.113.7/32] }`",
  ),
  vpc: keys(all(string, "id", "range") satisfies Keys<VpcOptions>),
  controlEndpoint: plain(enumOf(ControlEndpoint)),
  reservedIp: string,
  dockerApi: SWARM.dockerApi,
  ssh: SSH,
  swarm: SWARM.options,
  backup: SWARM.backup,
  deleteData: SWARM.deleteData,
  deletionProtection: plain(boolean),
  alerts: keys({ url: required(string, "see docs/alerts.md") } satisfies Keys<AlertOptions>),
  volumeBackups: keys({
    ...BUCKET,
    password: required(string, "see docs/backups.md"),
    ...all(string, "schedule", "takeOver"),
    ...all(plain(number), "keepDays", "maxPauseSeconds"),
  } satisfies Keys<VolumeBackupOptions>),
  volumeSnapshots: keys({
    token: required(string, "see docs/backups.md"),
    ...all(string, "schedule", "apiEndpoint"),
    keep: plain(number),
  } satisfies Keys<VolumeSnapshotOptions>),
  imageStore: plain(boolean),
  imageCleanup: {
    ...keys({ days: plain(number) } satisfies Keys<ImageCleanupOptions>),
    hint: "set the number of days with `{ days: 14 }`, or turn image cleanup off with `{ days: 0 }`",
  },
  logRetention: {
    ...keys({ days: required(plain(number), "set a number of days") } satisfies Keys<LogRetentionOptions>),
    hint: "set the number of days with `{ days: 14 }`",
  },
  ...SOFTWARE,
  dockerMirror: { ...string, normalize: written => written.replace(/\/+$/, "") },
  maintenance: plain(string),
  rollout: keys({ parallel: plain(number) } satisfies Keys<RolloutOptions>),
  securityUpdates: enumOf(SecurityUpdates),
  tags: list(string),
  project: string,
  timeouts: SWARM.timeouts,
} satisfies Keys<SwarmClusterArgs>;
