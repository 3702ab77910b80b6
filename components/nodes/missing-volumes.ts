/** Says what to do about a block volume that was detached or deleted outside of Pulumi. */
import type { WantedNode } from "./node";

/** A block volume that its node has had, and no longer has. */
export interface MissingVolume {
  readonly node: Pick<WantedNode, "name" | "pool" | "volumes">;
  /** Its name in the pool's `volumes`. */
  readonly key: string;
  readonly id: string;
  /** The names by which `deleteData` can name it. The first is the usual one: `db-0-data`. */
  readonly names: readonly [string, ...string[]];
  /** The droplet that has had it. */
  readonly dropletId: string;
  readonly isDeleted: boolean;
}

/** Returns the error for a deleted volume, with the ways to another one. */
export function deletedVolume({ node, key, names: [name] }: MissingVolume): string {
  const path = `workers.${node.pool}.volumes.${key}`;
  const ways =
    node.volumes?.[key]?.existing === undefined
      ? [
          `  - Restore a snapshot: set \`${path}.snapshot\` to its id.`,
          `  - Begin with an empty volume: add "${name}" to \`deleteData\`, and take it out afterwards.`,
        ]
      : [`  - Set \`${path}.existing\` to the id of another volume.`, "  - Remove the volume from the pool."];
  return [
    `the block volume ${name} of ${node.name} was deleted outside of Pulumi. Do one of these, give the node another \`revision\`, and run \`pulumi up --refresh\`:`,
    ...ways,
  ].join("\n");
}

/** Returns the error for a droplet that goes on without its volume. */
export function withoutVolume({ node, id, names: [name], dropletId, isDeleted }: MissingVolume): string {
  return isDeleted
    ? `${node.name} gets its new block volume ${name} only with a new droplet. Give the node another \`revision\`, and run \`pulumi up --refresh\``
    : `the block volume ${name} was detached from ${node.name} outside of Pulumi, so its services do not get their data. ${attachAgain(id, dropletId)}`;
}

/** Returns the advice for a volume that was detached. */
export function attachAgain(volumeId: string, dropletId: string): string {
  return `Attach it again, and reboot the droplet: \`doctl compute volume-action attach ${volumeId} ${dropletId} --wait\`, then \`doctl compute droplet-action reboot ${dropletId}\``;
}
