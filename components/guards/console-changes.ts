/** Detects and reports changes made outside of Pulumi, in DigitalOcean's control panel or through its API. */
import type * as digitalocean from "@pulumi/digitalocean";

import { otherVpcProblem } from "../account/checks";
import type { ExistingCluster } from "../account/existing-cluster";
import { UserError } from "../common/errors";
import { log } from "../common/log";
import { known } from "../common/run";
import { wasSkipped } from "../common/skipped";
import type { LastCluster } from "../last-state/cluster";
import type { BlockVolumeConsents } from "../last-state/consents";
import type { IpAssignment } from "../network/assignment";
import { deletedVolumeMessage, type MissingVolume } from "../nodes/missing-volumes";
import { lookUpNode, type WantedNode } from "../nodes/node";
import { namesInDeleteData, volumeNames } from "../nodes/volumes";
import type { Wanted } from "./wanted";

/** Warns of droplets that are in another VPC than the first manager. */
export function warnOfDroplets(existingCluster: ExistingCluster): void {
  const ids = new Set([...existingCluster.last.droplets.values()].map(({ id }) => id));
  const droplets = existingCluster.droplets().filter(({ id }) => ids.has(id));
  for (const { name } of droplets.filter(({ vpcId }) => vpcId !== droplets[0]?.vpcId)) {
    const { what, todo } = otherVpcProblem(name);
    void log.warn(`${what}. ${todo}`);
  }
}

/**
 * Returns the block volumes that were detached from their nodes or deleted. The API is queried only for volumes that
 * are no longer attached to their droplet.
 *
 * @throws UserError if a volume was deleted, and neither `snapshot` nor `deleteData` says how to recreate it.
 */
export async function missingVolumes(
  { nodes }: Wanted,
  existingCluster: ExistingCluster,
  consents: BlockVolumeConsents,
): Promise<MissingVolume[]> {
  const keys = nodes.flatMap(node => Object.keys(node.volumes ?? {}).map(key => ({ node, key })));
  const missing = (
    await Promise.all(keys.map(({ node, key }) => missingVolume(node, key, existingCluster)))
  ).flat();
  const deletedWithoutReplacement = missing.filter(
    ({ node, key, id, isDeleted, names }) =>
      isDeleted && node.volumes?.[key]?.snapshot === undefined && !consents.cover(names, id),
  );
  if (deletedWithoutReplacement.length > 0)
    throw new UserError(
      deletedWithoutReplacement
        .map(volume => deletedVolumeMessage(volume, consents.newEntry(volume.names[0])))
        .join("\n"),
    );
  return missing;
}

/**
 * Returns a list with the node's block volume `key` if that volume was detached or deleted outside of
 * Pulumi. Otherwise returns an empty list.
 */
async function missingVolume(
  node: WantedNode,
  key: string,
  existingCluster: ExistingCluster,
): Promise<MissingVolume[]> {
  // Compare the volume that the node had in the last Pulumi state with the droplet's current attachments.
  const { cluster, last, all: accountDroplets, account } = existingCluster;
  const { dropletId = "", volumes = [] } = lookUpNode(last.savedNodes, cluster, node) ?? {};
  const resources = volumeNames(cluster, node, key);
  const volume = volumes.find(({ resource }) => resources.includes(resource));
  const droplet = accountDroplets?.find(({ id }) => id === dropletId);
  if (!accountDroplets || !volume || droplet?.volumeIds.includes(volume.id)) return [];

  // The old volume no longer matters if the argument `existing` now names a different volume.
  const { existing = volume.id } = node.volumes?.[key] ?? {};
  if ((await known(existing)) !== volume.id) return [];

  const isDeleted = (await account.hasVolume(volume)) === false;
  const names = namesInDeleteData(cluster, resources[0], volume);

  // A volume that is unattached only because its droplet is gone does not count as missing.
  return isDeleted || droplet ? [{ node, key, id: volume.id, names, dropletId, isDeleted }] : [];
}

/** Warns if `pulumi refresh` has found that the cluster's firewall was deleted. */
export async function warnOfDeletedFirewall(
  firewall: digitalocean.Firewall,
  last: Promise<LastCluster>,
): Promise<void> {
  if (await wasSkipped(firewall)) return;

  const [{ firewallId }, id] = await Promise.all([last, known(firewall.id)]);
  if (firewallId !== undefined && id !== firewallId)
    void log.warn(
      `the firewall ${firewallId} was deleted outside of Pulumi, and all ports of the nodes have been open since. This \`up\` creates a new firewall`,
      firewall,
    );
}

/** Warns if `pulumi refresh` has found that a node's reserved IP was deleted or assigned to another droplet. */
export async function warnOfAddress(
  { resource: assignment, isImported }: IpAssignment,
  last: Promise<LastCluster>,
): Promise<void> {
  if (await wasSkipped(assignment)) return;

  const [{ addresses }, ip, dropletId, id] = await Promise.all([
    last,
    known(assignment.ipAddress),
    known(assignment.dropletId),
    known(assignment.id),
  ]);

  const savedAddress = addresses.find(address => address.dropletId === String(dropletId));
  // Nothing was lost if the droplet had no reserved IP, or if the assignment still exists.
  if (!savedAddress || isImported() || (id !== undefined && id === savedAddress.assignmentId)) return;

  void log.warn(
    ip === savedAddress.ip
      ? `the reserved IP ${ip} was unassigned from ${savedAddress.node} outside of Pulumi. This \`up\` assigns the IP to the node again`
      : `the reserved IP ${savedAddress.ip} of ${savedAddress.node} was deleted outside of Pulumi, and the node gets a new IP. Point your DNS records to the new IP, and run \`pulumi up\` in the stacks that use this cluster`,
    assignment,
  );
}
