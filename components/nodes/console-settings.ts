/** Keeps a refresh from silently removing what somebody has turned on for a droplet in DigitalOcean's console. */
import type * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { log } from "../common/log";
import { known } from "../common/run";
import { lastInputs } from "../last-state/read";
import { lookUpNode, type WantedNode } from "./node";

/** The options of a droplet that decide which of its changes Pulumi ignores. */
export interface IgnoreOptions {
  readonly transformations: pulumi.ResourceTransformation[];
  /** The droplet must wait for this promise, because the list of ignored properties may still change until then. */
  readonly isDecided: Promise<void>;
}

/**
 * Returns options that also ignore `backups`, unless the configuration sets `backups`, or did so in the droplet's
 * last update. So backups from the console stay on, and removing `backups: true` turns backups off.
 *
 * `ignoreChanges` cannot be a promise, and `transforms` fail under Pulumi's mocks. But the SDK reads the list only
 * once the droplet's dependencies have resolved, so this function edits the list until then. A transformation
 * passes the list on, because the droplet's constructor would copy a list in its options.
 */
export function ignoreUnsetBackups(node: WantedNode, found: Promise<ExistingCluster>): IgnoreOptions {
  if (node.droplet.backups !== undefined) return { transformations: [], isDecided: Promise.resolve() };

  const ignoreChanges = ["backups"];
  const ignore: pulumi.ResourceTransformation = ({ props, opts }) => {
    ignoreChanges.unshift(...(opts.ignoreChanges ?? []));
    return { props, opts: { ...opts, ignoreChanges } };
  };
  const isDecided = found.then(async existingCluster => {
    if (await hadBackupsSetting(node, existingCluster)) ignoreChanges.pop();
  });
  return { transformations: [ignore], isDecided };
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
