/**
 * Finds the droplets that have no `leave` Command. Such a droplet is a member of the swarm if an update was interrupted during
 * its join, so another Command must check the droplet before Pulumi deletes it.
 */
import { isDeepStrictEqual } from "node:util";

import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { known } from "../../common/run";
import { wasSkipped } from "../../common/skipped";
import { exportedResources, requireExport } from "../../last-state/read";
import type { SwarmContext } from "../commands/context";
import { digest } from "../updates/software";

/** Returns the names of those droplets that Pulumi deletes at the end of this update. */
export async function unrecordedDeletedLast(context: SwarmContext): Promise<string[]> {
  const staying = new Set(await Promise.all(context.args.nodes.map(({ identity }) => known(identity))));
  return namesOfUnrecorded(context, id => !staying.has(id));
}

/** Returns the names of those droplets that Pulumi deletes before it creates their replacements. */
export async function unrecordedDeletedFirst(context: SwarmContext): Promise<string[]> {
  const replaced = await context.args.cluster?.replacedFirst;
  return namesOfUnrecorded(context, id => replaced?.includes(id) ?? false);
}

/**
 * Returns a trigger for the Command that checks these droplets. The trigger differs from the Command's last ones, because
 * a droplet that an earlier update has checked, and could not delete, may have joined again.
 */
export function freshTrigger(droplets: readonly string[], lastTriggers: readonly string[] = []): string {
  return digest(JSON.stringify([droplets, lastTriggers]));
}

/**
 * Returns an Output that fails unless this update has run the Command that checks these droplets. With
 * `--continue-on-error`, `--target` or `--exclude`, Pulumi would otherwise delete the droplets all the same.
 */
export function requireCheck(
  droplets: Promise<string[]>,
  check: remote.Command,
  triggers: pulumi.Input<string[]>,
): pulumi.Output<void> {
  return pulumi.output(droplets).apply(async names => {
    if (names.length === 0 || pulumi.runtime.isDryRun()) return;
    if ((await wasSkipped(check)) || !isDeepStrictEqual(await known(check.triggers), await known(triggers)))
      throw new UserError(
        `the swarm has not checked ${names.join(", ")} for data, so this update deletes nothing. Fix any other error, and run \`pulumi up\` without \`--target\` and \`--exclude\``,
      );
  });
}

async function namesOfUnrecorded(
  context: SwarmContext,
  isDeleted: (id: string) => boolean,
): Promise<string[]> {
  const existingCluster = await context.args.cluster?.found;
  const { leaves } = await context.last;
  if (!existingCluster || existingCluster.last.droplets.size === 0) return [];

  const { droplets, tag = "" } = existingCluster.last;
  const recorded = new Set(leaves.map(({ identity }) => identity));
  // Only the export has the droplets that were replaced and are not deleted yet, and the revision of each droplet.
  const unrecorded = existingCluster
    .droplets(tag)
    .find(({ id, name }) => !recorded.has(id) && name.startsWith(`${existingCluster.cluster}-`));
  if (unrecorded) await requireExport(`whether it would delete the droplet ${unrecorded.name}`);

  const pending = (await exportedResources())
    .filter(resource => resource.delete && resource.urn.includes(":NodePool$"))
    .flatMap(({ id = "" }) => existingCluster.droplet(id) ?? [])
    .filter(({ tags }) => tags.includes(tag));
  return [...droplets.values(), ...pending].flatMap(({ id = "", name = "" }) =>
    isDeleted(id) && !recorded.has(id) && !existingCluster.isGone(id) ? name : [],
  );
}
