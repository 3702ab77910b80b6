/** Error messages for a block volume that was detached or deleted outside of Pulumi. */
import type { WantedNode } from "./node";

/** A block volume that was detached from its node, or deleted, outside of Pulumi. */
export interface MissingVolume {
  readonly node: Pick<WantedNode, "name" | "pool" | "volumes">;
  /** The volume's key in the pool's `volumes`. */
  readonly key: string;
  readonly id: string;
  /**
   * The names that `deleteData` accepts for this volume. The first is the short name that messages show, such as
   * `db-0-data`.
   */
  readonly names: readonly [string, ...string[]];
  /** The droplet that the volume was attached to. */
  readonly dropletId: string;
  readonly isDeleted: boolean;
}

/**
 * Returns the error message for a deleted volume, which lists the ways to replace the volume.
 * @param entry - The entry of `deleteData` that gives the volume up, if the plain name is spent.
 */
export function deletedVolumeMessage({ node, key, names: [name] }: MissingVolume, entry = name): string {
  const path = `workers.${node.pool}.volumes.${key}`;
  const ways =
    node.volumes?.[key]?.existing === undefined
      ? [
          `  - Restore a snapshot: set \`${path}.snapshot\` to the snapshot's ID. Other nodes keep their volumes, but each later new volume of the pool starts from that snapshot too, until you remove the setting.`,
          `  - Start with an empty volume: add "${entry}" to \`deleteData\`.`,
        ]
      : [`  - Set \`${path}.existing\` to the id of another volume.`, "  - Remove the volume from the pool."];

  return [
    `the block volume ${name} of ${node.name} was deleted outside of Pulumi. Do one of these, give the node another \`revision\`, and run \`pulumi up --refresh\`:`,
    ...ways,
  ].join("\n");
}

/** Returns the error message for a droplet that is still running without its volume. */
export function missingVolumeMessage({
  node,
  id,
  names: [name],
  dropletId,
  isDeleted,
}: MissingVolume): string {
  return isDeleted
    ? `${node.name} gets its new block volume ${name} only with a new droplet. Give the node another \`revision\`, and run \`pulumi up --refresh\``
    : `the block volume ${name} was detached from ${node.name} outside of Pulumi, so the node's services cannot reach their data. ${reattachAdvice(id, dropletId)}`;
}

/** Returns the advice for a volume that was detached. */
export function reattachAdvice(volumeId: string, dropletId: string): string {
  return `Attach the volume again, and reboot the droplet: \`doctl compute volume-action attach ${volumeId} ${dropletId} --wait\`, then \`doctl compute droplet-action reboot ${dropletId}\``;
}
