import { createHash } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

import { isPlain, map } from "../../common/reader";
import type { LastSwarm } from "../../last-state/swarm";
import type { Daemon } from "../../nodes/daemon";
import { saveSettings } from "../commands/context";
import type { Inputs } from "../commands/script";
import { gotDaemonSettingsAtBoot } from "../legacy";
import type { ResolvedSwarmArgs, RolloutSettings } from "../resolved";

/** The desired software of running hosts, in the format that the `update-host` script expects. */
export type Software = Inputs["update-host"];

/** A change to the Docker version, the daemon settings or the `maintenance` value of running hosts. */
export interface SoftwareChange {
  readonly wanted: pulumi.Input<Software>;
  /** The software settings of each pool that overrides the cluster's settings, indexed by pool name. */
  readonly pools: Readonly<Record<string, pulumi.Input<Software>>>;
  /** An ID that is different for each change. Commands use it as a trigger. */
  readonly id: pulumi.Output<string>;
  /** Whether the running hosts already have the desired software, according to Pulumi's state. */
  readonly isApplied: pulumi.Output<boolean>;
}

/** The values that tell the update script to change nothing on a host. */
export const NO_SOFTWARE: Software = {
  DOCKER_VERSION: "any",
  DOCKER_MIRROR: "",
  DAEMON: "",
  MAINTENANCE: "",
};

/**
 * Returns the software change that the program requests, and saves it in Pulumi's state. Returns `undefined` if none is
 * requested.
 */
export function saveSoftwareChange(
  namePrefix: string,
  { rollout: settings, nodes }: ResolvedSwarmArgs,
  last: Promise<LastSwarm>,
  parent: pulumi.Resource,
): SoftwareChange | undefined {
  if (!settings) return undefined;

  const wanted = desiredSoftware(settings);
  const pools = Object.entries(settings.pools).map(
    ([pool, { dockerVersion, daemon }]) =>
      [pool, desiredSoftware({ ...settings, dockerVersion, daemon })] as const,
  );
  if (requestsNoChange(wanted) && pools.every(([, poolSoftware]) => requestsNoChange(poolSoftware)))
    return undefined;

  const poolTriggers = pools.map(([pool, poolSoftware]) =>
    map(poolSoftware, resolved => `${pool} ${softwareText(resolved)}`),
  );
  const firstManager = nodes.find(({ role }) => role === "manager")?.name ?? "";

  // Hosts that an early version of this package created got their daemon.json settings at boot, and need no update.
  const isApplied = pulumi
    .output(wanted)
    .apply(
      async ({ DOCKER_VERSION: dockerVersion, MAINTENANCE: maintenance }) =>
        pools.length === 0 &&
        gotDaemonSettingsAtBoot(await last, firstManager, { dockerVersion, maintenance }),
    );

  return {
    wanted,
    pools: Object.fromEntries(pools),
    id: saveSettings(`${namePrefix}-rollout`, [map(wanted, softwareText), ...poolTriggers], parent),
    isApplied: pulumi.unsecret(isApplied),
  };
}

/** Returns whether a running node gets a Docker version, daemon settings or a `maintenance` value that it has not had. */
export function needsUpdate(
  node: { readonly name: string; readonly pool: string },
  settings: RolloutSettings,
  last: Promise<LastSwarm>,
): pulumi.Output<boolean> {
  return pulumi.output(desiredSoftware({ ...settings, ...settings.pools[node.pool] })).apply(async wanted => {
    const applied = (await last).softwareOf(node.name);
    return (["DOCKER_VERSION", "DAEMON", "MAINTENANCE"] as const).some(
      key => wanted[key] !== NO_SOFTWARE[key] && wanted[key] !== applied[key.toLowerCase()],
    );
  });
}

/** Returns the software that running hosts must have. */
function desiredSoftware(settings: RolloutSettings): pulumi.Input<Software> {
  const { dockerVersion, dockerMirror, daemon, maintenance } = settings;
  return map({ dockerVersion, dockerMirror, daemon }, resolved => ({
    // Only a version number changes a running host's Docker engine. Keywords such as `any` do not.
    DOCKER_VERSION: /^\d/.test(resolved.dockerVersion) ? resolved.dockerVersion : NO_SOFTWARE.DOCKER_VERSION,
    DOCKER_MIRROR: resolved.dockerMirror,
    DAEMON: daemonText(resolved.daemon),
    MAINTENANCE: maintenance,
  }));
}

function requestsNoChange(wanted: pulumi.Input<Software>): boolean {
  return isPlain(wanted) && softwareText(wanted as Software) === softwareText(NO_SOFTWARE);
}

/** For each pool that has its own software settings, returns a hash of its daemon.json settings, as script input. */
export function poolDaemonHashes(
  pools: Readonly<Record<string, Software>>,
): Pick<Inputs["rollout"], "POOL_DAEMONS"> {
  const digests = Object.entries(pools).map(([pool, { DAEMON }]) => [pool, digest(DAEMON)] as const);
  return digests.length > 0 ? { POOL_DAEMONS: Object.fromEntries(digests) } : {};
}

/** Returns the desired daemon.json settings as input for `daemon.py`, or an empty string if there are none. */
function daemonText({ wanted }: Pick<Daemon, "wanted">): string {
  return Object.keys(wanted).length === 0 ? "" : JSON.stringify({ defaults: {}, wanted });
}

/** Returns a short hash of a string, for use in place of a string that may contain secrets. */
export const digest = (text: string): string =>
  text && createHash("sha256").update(text).digest("hex").slice(0, 12);

/**
 * Returns a string that changes whenever nodes need an update. It omits the package mirror, because a new mirror alone needs
 * no update.
 */
export const softwareText = ({ DOCKER_VERSION, DAEMON, MAINTENANCE }: Software): string =>
  [DOCKER_VERSION, MAINTENANCE, ...(DAEMON ? [digest(DAEMON)] : [])].join(" ");
