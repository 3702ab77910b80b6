import type * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { log } from "../common/log";
import { type HostFacts, lookUpNode, type WantedNode } from "./node";
import { DROPLET } from "./table";
import type { VolumeSite } from "./volumes";

/**
 * The settings that a running droplet keeps even if they are edited, because applying the edit would replace or reboot
 * the droplet. `backups` is excluded, because it can change in place.
 */
export const KEPT = (Object.keys(DROPLET) as (keyof typeof DROPLET)[]).filter(key => key !== "backups");

/** Settings of a droplet or a node, by name. A missing setting counts as "off". */
type Settings = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** Warns about edits that are not applied to a running droplet, because they would replace or reboot the droplet. */
export function warnOfIgnoredEdits(
  node: WantedNode,
  { droplet, host }: { readonly droplet: digitalocean.Droplet; readonly host: pulumi.Output<HostFacts> },
  disks: readonly digitalocean.Volume[],
  site: VolumeSite,
): void {
  const { name, droplet: wanted, volumes } = node;
  const names = volumes && Object.keys(volumes);

  // The names of the attached volumes, in the configured order. A volume that is not configured is called "another".
  const attached =
    names &&
    pulumi
      .all([droplet.volumeIds, disks.map(({ id }) => id)])
      .apply(([attachedIds, ids]) =>
        attachedIds.map(id => names[ids.indexOf(id)] ?? "another").sort(byPositionIn(names)),
      );

  // Picks the settings that a running droplet cannot change, to compare their actual and desired values.
  const keptSettingsOf = (
    settings: Partial<Record<(typeof KEPT)[number], pulumi.Input<string | boolean | undefined>>>,
  ) => Object.fromEntries(KEPT.map(key => [key, settings[key]]));
  pulumi
    .all([
      {
        ...keptSettingsOf(droplet),
        publicAddress: host.apply(({ publicAddress }) => publicAddress !== ""),
        ...(attached ? { volumes: attached } : {}),
      },
      {
        ...keptSettingsOf(wanted),
        publicAddress: wanted.publicNetworking ?? true,
        ...(names ? { volumes: names } : {}),
      },
      droplet.id,
    ])
    .apply(async ([actual, desired, id]) => {
      const isReplacementPending = (await revisionOf(node, id, site)) !== node.revision;
      if (isReplacementPending) return;

      const edits = ignoredEditsWarning(name, actual, desired);
      // Skip the warning if the node's volume was detached or deleted: that case has its own error, with different
      // advice.
      if (edits && !(await site.missing).some(volume => volume.node.name === name))
        void log.warn(edits, droplet);
    });
}

/**
 * Returns the value of `revision`, the argument that users change to replace a droplet, that applies to this droplet.
 * That is the saved value if the droplet is in the last Pulumi state, and otherwise the configured value.
 */
export async function revisionOf(
  node: WantedNode,
  dropletId: string,
  { cluster, last }: VolumeSite,
): Promise<string> {
  const savedNode = lookUpNode((await last).savedNodes, cluster, node);
  return (savedNode?.dropletId === dropletId ? savedNode.revision : undefined) ?? node.revision;
}

/**
 * Returns a warning that lists the edits that are not applied to a running droplet, and says how to apply them. Returns
 * `undefined` if there are none.
 */
function ignoredEditsWarning(node: string, running: Settings, wanted: Settings): string | undefined {
  const edits = [...KEPT, "publicAddress", "volumes"]
    .map(key => ({ key, actual: formatSetting(running[key]), desired: formatSetting(wanted[key]) }))
    .filter(({ actual, desired }) => actual !== desired)
    .map(({ key, actual, desired }) => `${key} ${actual}, not ${desired}`);
  if (edits.length === 0) return undefined;

  // An edit of `volumes` goes with a new `revision`, so that the volumes and the droplet change in the same update.
  const advice =
    formatSetting(running.volumes) === formatSetting(wanted.volumes)
      ? `Run \`digitalocean-swarm replace ${node}\` to replace the node and move its data`
      : "Change the node's `revision` to replace the droplet. First move any data off the droplet's own disk with `digitalocean-swarm volumes move`";

  return `${node} keeps ${edits.join(" and ")}: running nodes are not replaced by an edit. ${advice}`;
}

/** Returns a comparator that sorts strings by their position in `names`, with unlisted strings last. */
function byPositionIn(names: readonly string[]): (a: string, b: string) => number {
  const place = (name: string) => (names.includes(name) ? names.indexOf(name) : names.length);
  return (a, b) => place(a) - place(b);
}

function formatSetting(value: Settings[string]): string {
  if (typeof value === "string") return value;
  if (typeof value === "object") return value.join(", ") || "none";
  return value ? "on" : "off";
}
