/**
 * Lists every argument: the kind of its value, and whether it must be a plain value. Those of nodes, SSH and the swarm
 * are in the table.ts of their folders. The code that uses an argument checks which values are valid.
 */
import type { ImageCleanupOptions, RolloutOptions, SwarmClusterArgs } from "./args";
import {
  all,
  type Argument,
  type Keys,
  keys,
  list,
  names,
  needed,
  now,
  number,
  slug,
  text,
  truth,
  word,
} from "./common/kinds";
import { ControlEndpoint, type FirewallOptions, type FirewallRule, type VpcOptions } from "./network/args";
import { type ManagerPoolOptions, SecurityUpdates } from "./nodes/args";
import { POOL, SOFTWARE, WORKERS } from "./nodes/table";
import { SSH } from "./ssh/table";
import type { VolumeSnapshotOptions } from "./swarm/backup/args";
import { SWARM } from "./swarm/table";

/** A CIDR range. A single address becomes a range of one. */
const range: Argument = {
  ...text,
  form: written =>
    /^\d+(\.\d+){3}$/.test(written)
      ? `${written}/32`
      : /^[\da-f:]*:[\da-f:.]*$/i.test(written)
        ? `${written}/128`
        : written,
};
const ports: Argument = { ...text, form: written => written.toLowerCase().replaceAll(/\s/g, "") };
const RULE = {
  ports: needed(ports, "name a port such as `80/tcp`, or `icmp`"),
  addresses: list(range),
  ...all(list(text), "tags", "loadBalancers"),
} satisfies Keys<FirewallRule>;

/** The arguments of a `SwarmCluster`. */
export const CLUSTER = {
  region: needed(slug, "name a region such as `fra1`"),
  managers: {
    ...keys({ ...POOL, allowEvenCount: now(truth) } satisfies Keys<ManagerPoolOptions>),
    needed: "say how many, as in `{ count: 3 }`",
    hint: "say how many by `{ count: 3 }`",
  },
  workers: { ...names(keys(WORKERS)), hint: "name the pool: `workers: { web: { count: 2 } }`" },
  firewall: needed(
    keys({
      sshFrom: needed(list(range), "name your own address, as in `[203.0.113.7/32]`"),
      dockerApiFrom: now(list(range)),
      allowWorldDockerApi: now(truth),
      publish: list(ports),
      ...all(now(list(keys(RULE))), "inbound", "outbound"),
    } satisfies Keys<FirewallOptions>),
    "name your own address, as in `{ sshFrom: [203.0.113.7/32] }`",
  ),
  vpc: keys(all(text, "id", "range") satisfies Keys<VpcOptions>),
  controlEndpoint: now(word(ControlEndpoint)),
  reservedIp: text,
  dockerApi: SWARM.dockerApi,
  ssh: SSH,
  swarm: SWARM.options,
  backup: SWARM.backup,
  deleteData: SWARM.deleteData,
  volumeSnapshots: keys({
    token: needed(text, "see docs/backups.md"),
    ...all(text, "schedule", "apiEndpoint"),
    keep: now(number),
  } satisfies Keys<VolumeSnapshotOptions>),
  imageCleanup: {
    ...keys({ days: now(number) } satisfies Keys<ImageCleanupOptions>),
    hint: "say after how many days by `{ days: 14 }`, or turn it off by `{ days: 0 }`",
  },
  ...SOFTWARE,
  dockerMirror: { ...text, form: written => written.replace(/\/+$/, "") },
  maintenance: now(text),
  rollout: keys({ parallel: now(number) } satisfies Keys<RolloutOptions>),
  securityUpdates: word(SecurityUpdates),
  tags: list(text),
  project: text,
  timeouts: SWARM.timeouts,
} satisfies Keys<SwarmClusterArgs>;
