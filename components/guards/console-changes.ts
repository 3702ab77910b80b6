/** Names what somebody has changed in DigitalOcean's console, or by its API. */
import type * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { inOtherVpc, withoutTag } from "../account/checks";
import type { Findings } from "../account/findings";
import { UserError } from "../common/faults";
import { known } from "../common/run";
import type { LastCluster } from "../last-state/cluster";
import { deletedVolume, type MissingVolume } from "../nodes/missing-volumes";
import { ofNode, type WantedNode } from "../nodes/node";
import { namesInDeleteData, volumeNames } from "../nodes/volumes";
import type { Wanted } from "./wanted";

/** Warns of droplets that have lost the cluster's tag, or that are in another VPC than the first manager. */
export function warnOfDroplets(found: Findings): void {
  const ids = new Set([...found.last.droplets.values()].map(({ id }) => id));
  const droplets = found.droplets().filter(({ id }) => ids.has(id));
  const { tag } = found.last;
  const untagged = droplets.filter(({ tags }) => tag && !tags.includes(tag)).map(({ name }) => name);
  if (untagged.length > 0)
    void pulumi.log.warn(`${withoutTag(String(tag), untagged)}. \`pulumi up --refresh\` puts it back`);
  for (const { name } of droplets.filter(({ vpcId }) => vpcId !== droplets[0]?.vpcId)) {
    const { what, todo } = inOtherVpc(name);
    void pulumi.log.warn(`${what}. ${todo}`);
  }
}

/**
 * Returns the block volumes that their nodes have lost. DigitalOcean is asked only about those that their droplet lacks.
 *
 * @throws UserError if one was deleted, and the program does not say what is to take its place.
 */
export async function missingVolumes({ nodes, args }: Wanted, found: Findings): Promise<MissingVolume[]> {
  const keys = nodes.flatMap(node => Object.keys(node.volumes ?? {}).map(key => ({ node, key })));
  const missing = (await Promise.all(keys.map(({ node, key }) => missingVolume(node, key, found)))).flat();
  const unanswered = missing.filter(
    ({ node, key, isDeleted, names }) =>
      isDeleted &&
      node.volumes?.[key]?.snapshot === undefined &&
      !args.deleteData?.some(one => names.includes(one)),
  );
  if (unanswered.length > 0) throw new UserError(unanswered.map(deletedVolume).join("\n"));
  return missing;
}

async function missingVolume(node: WantedNode, key: string, found: Findings): Promise<MissingVolume[]> {
  const { cluster, last, all, account } = found;
  const { dropletId = "", volumes = [] } = ofNode(last.notes, cluster, node) ?? {};
  const resources = volumeNames(cluster, node, key);
  const volume = volumes.find(({ resource }) => resources.includes(resource));
  const droplet = all?.find(({ id }) => id === dropletId);
  if (!all || !volume || droplet?.volumeIds.includes(volume.id)) return [];
  const { existing = volume.id } = node.volumes?.[key] ?? {};
  if ((await known(existing)) !== volume.id) return [];
  const isDeleted = (await account.hasVolume(volume)) === false;
  const names = namesInDeleteData(cluster, resources[0], volume);
  return isDeleted || droplet ? [{ node, key, id: volume.id, names, dropletId, isDeleted }] : [];
}

/** Warns if a refresh has found that the firewall is gone. */
export async function warnOfFirewall(
  firewall: digitalocean.Firewall,
  last: Promise<LastCluster>,
): Promise<void> {
  const [{ firewallId }, id] = await Promise.all([last, known(firewall.id)]);
  if (firewallId !== undefined && id !== firewallId)
    void pulumi.log.warn(
      `the firewall ${firewallId} was deleted outside of Pulumi, and all ports of the nodes have been open since. This \`up\` makes a new one`,
      firewall,
    );
}

/** Warns if a refresh has found that a node's reserved IP is gone, or leads elsewhere. */
export async function warnOfAddress(
  assignment: digitalocean.ReservedIpAssignment,
  last: Promise<LastCluster>,
): Promise<void> {
  const [{ addresses }, ip, dropletId, id] = await Promise.all([
    last,
    known(assignment.ipAddress),
    known(assignment.dropletId),
    known(assignment.id),
  ]);
  const was = addresses.find(one => one.dropletId === String(dropletId));
  if (!was || (id !== undefined && id === was.assignmentId)) return;
  void pulumi.log.warn(
    ip === was.ip
      ? `the reserved IP ${ip} was taken from ${was.node} outside of Pulumi. This \`up\` gives it back`
      : `the reserved IP ${was.ip} of ${was.node} was deleted outside of Pulumi, and the node gets another one. Point your DNS records to that, and run \`pulumi up\` in the stacks that use this cluster`,
    assignment,
  );
}
