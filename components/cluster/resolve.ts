import type * as pulumi from "@pulumi/pulumi";

import { readArguments } from "../common/arguments";
import { STORE_PORT } from "../common/image-store";
import { type IgnoredKeys, sortUnknownKeys } from "../common/misplaced";
import { checkTrigger, integer, map, Reader, type Report } from "../common/reader";
import type { Wanted } from "../guards/wanted";
import { REPORT_PORT } from "../network/ports";
import { resolveNetwork } from "../network/resolve";
import type { PoolOptions } from "../nodes/args";
import { checkName, MANAGERS, resolveNodes } from "../nodes/resolve";
import { resolvePoolSoftware, resolveSoftware } from "../nodes/software";
import type { HostSoftware } from "../nodes/user-data";
import { checkSsh, resolveSsh } from "../ssh/resolve";
import { surroundings } from "../surroundings/surroundings";
import { resolveAlerts } from "../swarm/alerts";
import { type BackupSettings, resolveBackup } from "../swarm/backup/resolve";
import { resolveSnapshots, type SnapshotSettings } from "../swarm/backup/snapshots";
import { resolveVolumeBackups, type VolumeBackupSettings } from "../swarm/backup/volumes";
import { resolveSwarm } from "../swarm/resolve";
import type { CleanupSettings, RolloutSettings } from "../swarm/resolved";
import type { SwarmClusterArgs } from "./args";
import { CLUSTER } from "./table";

const PROJECT = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const TAG = /^[a-zA-Z0-9_:-]{1,255}$/;

/**
 * A cluster's settings, with defaults applied. Plain values have been validated; Outputs are validated when they
 * resolve.
 */
export interface ClusterSettings extends Wanted {
  /** The arguments, as normalized by `readArguments`. */
  readonly args: SwarmClusterArgs;
  readonly ignored: IgnoredKeys;
  /** The software of each pool's hosts, by the pool's name. The managers come first. */
  readonly software: Readonly<Record<string, HostSoftware>>;
  readonly imageCleanup: CleanupSettings;
  readonly logDays: number;
  /** The settings for volume snapshots, or `undefined` if they are not configured. */
  readonly snapshots?: SnapshotSettings;
  readonly volumeBackups?: VolumeBackupSettings;
  readonly alertUrl?: pulumi.Output<string>;
  /** The software settings that are also rolled out to running nodes. */
  readonly rollout: RolloutSettings;
  /** Droplet tags in addition to the cluster's own tag. */
  readonly tags: pulumi.Input<readonly string[]>;
  /** The further tags of each pool's droplets, by the pool's name. */
  readonly poolTags: Readonly<Record<string, pulumi.Input<readonly string[]>>>;
  /** ID of the DigitalOcean project; `undefined` if none is configured. */
  readonly project?: pulumi.Input<string>;
  /** The backup settings, or `undefined` if backups are not configured. */
  readonly backup?: BackupSettings;
  /** `undefined` if the Docker API is off. */
  readonly dockerApi?: { readonly renewal: number };
}

/**
 * Validates the arguments of a `SwarmCluster` and applies the defaults. All defaults and validation rules of a cluster
 * live in this function and the functions that it calls.
 *
 * @throws InvalidArgsError that lists every validation error in the plain values.
 */
export function resolve(name: string, given: SwarmClusterArgs): ClusterSettings {
  const errorPrefix = `SwarmCluster "${name}"`;
  const reader = new Reader(errorPrefix);
  checkName(name, "start", reader.at("name"));

  const unknownKeys: string[] = [];
  const args = readArguments(reader, given, CLUSTER, path => void unknownKeys.push(path));
  const ignored = sortUnknownKeys(unknownKeys, args, CLUSTER);
  const region = reader.read("region", args.region, (slug, report) => {
    if (!slug) report("is missing; name a region such as `fra1`");
    return slug;
  });

  // Nodes, SSH, the swarm and the network.
  const nodes = resolveNodes(reader, name, args);
  const ssh = resolveSsh(reader, args.ssh);
  const { autolock = false, certificateDays = 90 } = args.swarm ?? {};
  const options = { ...args.swarm, autolock, certificateDays };
  const baseSwarm = resolveSwarm(reader, options, args.timeouts, ssh.port);

  const optionalPorts = {
    ...(args.alerts && { report: REPORT_PORT }),
    ...(args.imageStore && { store: STORE_PORT }),
  };

  const swarm = { ...baseSwarm, ports: { ...baseSwarm.ports, ...optionalPorts } };
  if (args.imageStore && baseSwarm.advertise === "public")
    reader.addError(
      "imageStore",
      "would listen on a public address with `swarm.advertise: public`; use a registry",
    );

  const alertUrl = args.alerts && resolveAlerts(reader, args.alerts);
  const backup = resolveBackup(reader, name, args.backup, autolock);
  const network = resolveNetwork(reader, args, swarm.ports, swarm.addressPools);
  checkSsh(reader, args.ssh);

  // The droplets' tags and project.
  const tags = reader.read("tags", args.tags ?? [], parseTags);
  const poolTags = poolsIn(args).map(
    ({ name, path, pool }) => [name, reader.read(`${path}.tags`, pool.tags ?? [], parseTags)] as const,
  );
  const project = args.project === undefined ? undefined : reader.read("project", args.project, parseProject);
  const { renewal = 0 } = args.dockerApi ?? {};
  integer(renewal, [0, 1e9], reader.at("dockerApi.renewal"));

  // The hosts' software, which each pool may override.
  const { maintenance, parallel } = resolveRollout(reader, args);
  const software = resolveSoftware(reader, args, maintenance);
  const pools = poolsIn(args).map(
    ({ name, path, pool }) => [name, resolvePoolSoftware(reader, path, pool, software)] as const,
  );
  const poolsWithOverrides = pools.filter(
    ([, poolSoftware]) =>
      poolSoftware.dockerVersion !== software.dockerVersion || poolSoftware.daemon !== software.daemon,
  );

  // Cleanup, log retention and backups of volumes.
  const { days } = args.imageCleanup ?? {};
  integer(days, [0, 3650], reader.at("imageCleanup.days"));

  const logDays = args.logRetention?.days ?? 0;
  integer(logDays, [0, 3650], reader.at("logRetention.days"));
  const snapshots = args.volumeSnapshots && resolveSnapshots(reader, args.volumeSnapshots);
  const volumeBackups =
    args.volumeBackups && resolveVolumeBackups(reader, name, args.volumeBackups, args.backup);
  checkPrivatePools(reader, args);
  reader.errors.push(...surroundings().machineErrors());
  reader.raise();

  return {
    errorPrefix,
    args,
    ignored,
    region,
    nodes,
    existingVolumes: Object.values(args.workers ?? {})
      .flatMap(({ volumes = {} }) => Object.values(volumes))
      .flatMap(({ existing }) => (existing === undefined ? [] : [map(existing, id => id.toLowerCase())])),
    network,
    swarm,
    backup,
    ssh,
    software: Object.fromEntries(pools),
    imageCleanup: { days: days ?? 14, isDefault: days === undefined },
    logDays,
    snapshots,
    volumeBackups,
    alertUrl,
    rollout: {
      pools: Object.fromEntries(poolsWithOverrides),
      dockerVersion: software.dockerVersion,
      dockerMirror: software.dockerMirror,
      daemon: software.daemon,
      maintenance,
      parallel,
    },
    tags,
    poolTags: Object.fromEntries(poolTags),
    project,
    ...(network.servesDockerApi ? { dockerApi: { renewal } } : {}),
  };
}

/** Returns the arguments of each pool, with the pool's name and the arguments' path. The managers come first. */
function poolsIn({
  managers,
  workers,
}: SwarmClusterArgs): { name: string; path: string; pool: PoolOptions }[] {
  return Object.entries({ [MANAGERS]: managers, ...workers }).map(([name, pool]) => ({
    name,
    path: name === MANAGERS ? "managers" : `workers.${name}`,
    pool,
  }));
}

/** Validates `maintenance` and `rollout.parallel`. */
function resolveRollout(
  reader: Reader,
  args: SwarmClusterArgs,
): Pick<RolloutSettings, "maintenance" | "parallel"> {
  const { parallel } = args.rollout ?? {};
  integer(parallel, [1, 1000], reader.at("rollout.parallel"));
  return {
    maintenance:
      args.maintenance === undefined ? "" : checkTrigger(args.maintenance, reader.at("maintenance")),
    parallel,
  };
}

/** Reports a validation error for each setting that conflicts with a pool's `publicAddress: false`. */
function checkPrivatePools(reader: Reader, { workers = {}, ssh, swarm = {} }: SwarmClusterArgs): void {
  for (const [name, pool] of Object.entries(workers)) {
    if (pool.publicAddress !== false) continue;
    const report = reader.at(`workers.${name}.publicAddress`);
    if (!ssh?.proxy)
      report("is false, so this program cannot reach the nodes: set `ssh.proxy` to a bastion in their VPC");
    const conflicts = {
      reservedIps: pool.reservedIps,
      ipv6: [pool, ...Object.values(pool.nodes ?? {})].some(({ ipv6 }) => ipv6 === true),
      "swarm.advertise": swarm.advertise === "public",
      "swarm.listen": swarm.listen === "public",
      "swarm.dataPath": swarm.dataPath === "public",
    };
    for (const [key, isSet] of Object.entries(conflicts))
      if (isSet) report(`is false, and \`${key}\` needs a public address: remove one of the two`);
  }
}

/** Returns the `project` argument, and reports a validation error unless it is a UUID. */
function parseProject(id: string, report: Report): string {
  if (!PROJECT.test(id))
    report(`"${id}" is not the id of a project: \`doctl projects list\` shows ids beside names`);
  return id;
}

/** Returns the tags, and reports a validation error for each tag that DigitalOcean would reject. */
function parseTags(tags: readonly string[], report: Report): readonly string[] {
  tags.forEach((tag, i) => {
    if (!TAG.test(tag))
      report(`"${tag}" is not a tag: use at most 255 letters, digits, _, : and -`, `[${i}]`);
  });
  return tags;
}
