import { createHash } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

import { isPlain, map } from "../../common/reader";
import type { LastSwarm } from "../../last-state/swarm";
import type { Daemon } from "../../nodes/daemon";
import { note } from "../commands/context";
import type { Inputs } from "../commands/script";
import { cameWithDaemon } from "../released-states";
import type { ResolvedSwarmArgs, RolloutSettings } from "../resolved";

/** The software that running hosts must have, as the scripts take it. */
export type Software = Inputs["update-host"];

/** A change of the software of running hosts. */
export interface SoftwareChange {
  readonly wanted: pulumi.Input<Software>;
  /** The software of pools that differ from the cluster, by the pool's name. */
  readonly pools: Readonly<Record<string, pulumi.Input<Software>>>;
  /** Each change has its own id. */
  readonly id: pulumi.Output<string>;
  /** Whether running hosts already have it, as far as the state shows. */
  readonly isThere: pulumi.Output<boolean>;
}

/** The software that asks for no change. */
export const NO_SOFTWARE: Software = {
  DOCKER_VERSION: "any",
  DOCKER_MIRROR: "",
  DAEMON: "",
  MAINTENANCE: "",
};

/** Returns the software change that the program asks for, and records it with `note`. `undefined` if it asks for none. */
export function changeOf(
  stem: string,
  { rollout: settings, nodes }: ResolvedSwarmArgs,
  last: Promise<LastSwarm>,
  parent: pulumi.Resource,
): SoftwareChange | undefined {
  if (!settings) return undefined;
  const wanted = softwareOf(settings);
  const pools = Object.entries(settings.pools).map(
    ([pool, { dockerVersion, daemon }]) =>
      [pool, softwareOf({ ...settings, dockerVersion, daemon })] as const,
  );
  if (isNothing(wanted) && pools.every(([, own]) => isNothing(own))) return undefined;
  const ofPools = pools.map(([pool, own]) => map(own, known => `${pool} ${softwareText(known)}`));
  const first = nodes.find(({ role }) => role === "manager")?.name ?? "";
  const isThere = pulumi
    .output(wanted)
    .apply(
      async software =>
        pools.length === 0 && cameWithDaemon(await last, first, softwareText({ ...software, DAEMON: "" })),
    );
  return {
    wanted,
    pools: Object.fromEntries(pools),
    id: note(`${stem}-rollout`, [map(wanted, softwareText), ...ofPools], parent),
    isThere: pulumi.unsecret(isThere),
  };
}

/** Returns the software that running hosts must have. */
function softwareOf(settings: RolloutSettings): pulumi.Input<Software> {
  const { dockerVersion, dockerMirror, daemon, maintenance } = settings;
  return map({ dockerVersion, dockerMirror, daemon }, known => ({
    DOCKER_VERSION: /^\d/.test(known.dockerVersion) ? known.dockerVersion : NO_SOFTWARE.DOCKER_VERSION,
    DOCKER_MIRROR: known.dockerMirror,
    DAEMON: daemonText(known.daemon),
    MAINTENANCE: maintenance,
  }));
}

function isNothing(wanted: pulumi.Input<Software>): boolean {
  return isPlain(wanted) && softwareText(wanted as Software) === softwareText(NO_SOFTWARE);
}

/** Returns the digests of the engine settings of pools that differ from the cluster, as the scripts take them. */
export function poolDaemons(
  pools: Readonly<Record<string, Software>>,
): Pick<Inputs["rollout"], "POOL_DAEMONS"> {
  const digests = Object.entries(pools).map(([pool, { DAEMON }]) => [pool, digest(DAEMON)] as const);
  return digests.length > 0 ? { POOL_DAEMONS: Object.fromEntries(digests) } : {};
}

/** Returns the settings that daemon.json must have, as `daemon.py` takes them. Empty if there are none. */
function daemonText({ wanted }: Pick<Daemon, "wanted">): string {
  return Object.keys(wanted).length === 0 ? "" : JSON.stringify({ defaults: {}, wanted });
}

/** Returns a short hash that stands for a text, which may have secrets in it. */
export const digest = (text: string): string =>
  text && createHash("sha256").update(text).digest("hex").slice(0, 12);

/** Returns a text that differs if nodes must change. A new source of packages alone is no reason for that. */
export const softwareText = ({ DOCKER_VERSION, DAEMON, MAINTENANCE }: Software): string =>
  [DOCKER_VERSION, MAINTENANCE, ...(DAEMON ? [digest(DAEMON)] : [])].join(" ");
