/** Keeps a refresh from silently removing what somebody has turned on for a droplet in DigitalOcean's console. */
import type * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { type IgnoreOptions, lateIgnoreChanges } from "../common/late-options";
import { log } from "../common/log";
import { known } from "../common/run";
import { lastInputs } from "../last-state/read";
import { lookUpNode, type WantedNode } from "./node";

/**
 * Returns options that also ignore `backups`, unless the configuration sets `backups`, or did so in the droplet's
 * last update. So backups from the console stay on, and removing `backups: true` turns backups off.
 */
export function ignoreUnsetBackups(node: WantedNode, found: Promise<ExistingCluster>): IgnoreOptions {
  if (node.droplet.backups !== undefined) return { transformations: [], isDecided: Promise.resolve() };

  const ignored = found.then(async existingCluster =>
    (await hadBackupsSetting(node, existingCluster)) ? [] : ["backups"],
  );
  return lateIgnoreChanges(ignored, ["backups"]);
}

/** Returns whether the last update passed `backups` to a node's droplet. A refresh adds no key to the inputs. */
async function hadBackupsSetting(node: WantedNode, { cluster, last }: ExistingCluster): Promise<boolean> {
  const { id, backups } = lookUpNode(last.droplets, cluster, node) ?? {};
  if (id === undefined) return false;

  const inputs = await lastInputs("digitalocean:index/droplet:Droplet", id);
  if (!inputs && backups)
    void log.warn(
      `${node.name} keeps its droplet backups, because this program cannot read whether its pool has turned them on. Set the pool's \`backups\` to true or false`,
    );
  return inputs?.backups !== undefined;
}

/**
 * Warns of the tags that were added to a node's droplet outside of Pulumi. A firewall or an alert policy may select
 * the droplet by such a tag. The tags are not kept, because a tag can also open ports.
 */
export async function warnOfAddedTags(
  node: WantedNode,
  wantedTags: pulumi.Input<pulumi.Input<string>[]>,
  found: Promise<ExistingCluster>,
): Promise<void> {
  const [existingCluster, wanted] = await Promise.all([found, known(wantedTags)]);
  const { cluster, last } = existingCluster;
  const { id = "", tags: saved = [] } = lookUpNode(last.droplets, cluster, node) ?? {};
  const actual = existingCluster.droplet(id)?.tags ?? [];
  const added = actual.filter(tag => !saved.includes(tag) && wanted?.includes(tag) === false);
  if (added.length > 0)
    void log.warn(
      `these tags were added to ${node.name} outside of Pulumi: ${added.join(", ")}. \`pulumi up --refresh\` removes the tags, so their firewalls and alert policies would no longer apply. To keep the tags, add them to the pool's \`tags\``,
    );
}
