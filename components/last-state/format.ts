/**
 * The version of the state format that this package writes. Increase it with any change that an older version of the
 * package would undo or damage. The releases 6a7ebbe, 05cfbd2, 730d06d and fc6bd78 write the formats 1 to 4, and
 * d403bee4 writes format 4 too. c2302c0a writes format 5, and would prune the backups that format 6 keeps.
 * b64a5605 writes format 6, and would close the image store's port, and prune the last backup without doubt.
 * 3fa4e2bd writes format 7, and would end a rollback with any deployment. a15101f3 writes format 8, and would start
 * a service on an abandoned copy of its data.
 */
export const STATE_FORMAT = 9;

/** Returns the highest `stateFormat` in these outputs of a stack and of its clusters, or 0 if none has one. */
export function formatIn(outputs: readonly { readonly stateFormat?: unknown }[]): number {
  return Math.max(
    0,
    ...outputs.map(({ stateFormat }) => (typeof stateFormat === "number" ? stateFormat : 0)),
  );
}
