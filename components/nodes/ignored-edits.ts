import type * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { MissingVolume } from "./missing-volumes";
import type { WantedNode } from "./node";
import { DROPLET } from "./table";

/** Settings that a running droplet keeps, as a change would replace or reboot it. Backups are changed in place. */
export const KEPT = (Object.keys(DROPLET) as (keyof typeof DROPLET)[]).filter(key => key !== "backups");

/** Settings of a droplet or a node, by name. A setting that is missing is off. */
type Settings = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** Warns about edits that a running droplet does not get, as they would replace or reboot it. */
export function warnOfIgnoredEdits(
  { name, droplet: wanted, volumes }: WantedNode,
  droplet: digitalocean.Droplet,
  disks: readonly digitalocean.Volume[],
  missing: Promise<readonly MissingVolume[]>,
): void {
  const names = volumes && Object.keys(volumes);
  const attached =
    names &&
    pulumi
      .all([droplet.volumeIds, disks.map(({ id }) => id)])
      .apply(([there, ids]) => there.map(id => names[ids.indexOf(id)] ?? "another").sort(byPlaceIn(names)));
  const of = (settings: Partial<Record<(typeof KEPT)[number], pulumi.Input<string | boolean | undefined>>>) =>
    Object.fromEntries(KEPT.map(key => [key, settings[key]]));
  pulumi
    .all([
      {
        ...of(droplet),
        publicAddress: droplet.ipv4Address.apply(Boolean),
        ...(attached ? { volumes: attached } : {}),
      },
      { ...of(wanted), publicAddress: wanted.publicNetworking ?? true, ...(names ? { volumes: names } : {}) },
    ])
    .apply(async ([is, asked]) => {
      const edits = ignoredEdits(is, asked);
      // A volume that is missing has an error of its own, with other advice.
      if (edits && !(await missing).some(({ node }) => node.name === name))
        void pulumi.log.warn(`${name} ${edits}`, droplet);
    });
}

/**
 * Describes the edits that a running droplet does not get, as a part of a sentence. Returns `undefined` if there are
 * none. Only the user decides to replace or reboot a node, by a change of `revision`.
 */
export function ignoredEdits(running: Settings, wanted: Settings): string | undefined {
  const edits = [...KEPT, "publicAddress", "volumes"]
    .map(key => ({ key, is: inWords(running[key]), asked: inWords(wanted[key]) }))
    .filter(({ is, asked }) => is !== asked)
    .map(({ key, is, asked }) => `${key} ${is}, not ${asked}`);
  if (edits.length === 0) return undefined;
  return `keeps ${edits.join(" and ")}: running nodes are not replaced by an edit. Change its \`revision\` to replace it`;
}

/** Compares by place in `names`. Others come last. */
function byPlaceIn(names: readonly string[]): (one: string, other: string) => number {
  const place = (name: string) => (names.includes(name) ? names.indexOf(name) : names.length);
  return (one, other) => place(one) - place(other);
}

function inWords(value: Settings[string]): string {
  if (typeof value === "string") return value;
  if (typeof value === "object") return value.join(", ") || "none";
  return value ? "on" : "off";
}
