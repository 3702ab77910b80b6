/**
 * Warns of the cluster's droplets that Pulumi's state lacks, because they are billed. A killed update can leave such a droplet.
 * So can a successful update: if DigitalOcean's response gets lost, the provider repeats its request, and gets a twin.
 */
import type * as digitalocean from "@pulumi/digitalocean";

import type { AccountDroplet } from "../account/checks";
import type { ExistingCluster } from "../account/existing-cluster";
import { log } from "../common/log";
import { known } from "../common/run";
import { isInState } from "../last-state/read";
import { withoutSuffix } from "../nodes/generated-names";
import type { Wanted } from "./wanted";

/** Warns of the droplets that were unknown before this update. */
export async function warnOfUnknownDroplets(wanted: Wanted, existingCluster: ExistingCluster): Promise<void> {
  const { cluster, last, all = [] } = existingCluster;
  const pools = [...wanted.nodes.map(({ pool }) => `${cluster}-${pool}`), ...last.pools.keys()];
  const names = [...last.droplets.values()].map(({ name }) => name);

  // Users may give the tag to droplets of their own.
  const hasNodeName = ({ name }: AccountDroplet) =>
    names.includes(name) || pools.some(pool => isInPool(withoutSuffix(name) ?? "", pool));
  const candidates = all.filter(droplet => droplet.tags.includes(last.tag ?? "") && hasNodeName(droplet));
  const areInState = await Promise.all(candidates.map(({ id }) => isInState(id)));
  warnOf(candidates.filter((_, index) => !areInState[index]));
}

/** Warns of the twins of the droplets that this update has created. An update that creates none makes no request. */
export async function warnOfTwins(
  droplets: readonly digitalocean.Droplet[],
  tag: digitalocean.Tag,
  found: Promise<ExistingCluster>,
): Promise<void> {
  const { last, all, account } = await found;
  const earlierIds = new Set([...(all ?? []), ...last.droplets.values()].map(({ id }) => id));
  const outputs = await Promise.all(droplets.map(({ id, name }) => known({ id, name })));
  const created = outputs.flatMap(droplet => (droplet && !earlierIds.has(droplet.id) ? droplet : []));
  if (created.length === 0 || !all) return;

  const tagName = (await known(tag.name)) ?? "";
  const isTwin = ({ id, name, tags }: AccountDroplet) =>
    tags.includes(tagName) &&
    !earlierIds.has(id) &&
    created.some(droplet => droplet.name === name && droplet.id !== id);
  warnOf((await account.droplets())?.filter(isTwin) ?? []);
}

function isInPool(resource: string, pool: string): boolean {
  return resource.startsWith(`${pool}-`) && /^\d+(-|$)/.test(resource.slice(pool.length + 1));
}

function warnOf(droplets: readonly AccountDroplet[]): void {
  // A droplet has the status `archive` while it is being deleted.
  for (const { id, name } of droplets.filter(({ status }) => status !== "archive"))
    void log.warn(
      `the droplet ${name} with the ID ${id} is billed, but Pulumi's state lacks it, so \`pulumi destroy\` will not delete it. Run \`digitalocean-swarm orphans\`, which shows whether it may have data, and how to delete it`,
    );
}
