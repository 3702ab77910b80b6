/**
 * The version of the state format that this package writes. Increase it with any change that an older version of the
 * package would undo or damage. That older version then refuses to update the cluster.
 *
 * LEGACY: the earlier formats are:
 *
 * - 1 to 3: versions 0.1.0 to 0.3.0.
 * - 4: versions 0.4.0 and 0.5.0.
 * - 5: version 0.6.0. It would prune backups that later versions keep.
 * - 6: version 0.7.0. It would close the image store's port, and prune the last backup that is known to be complete.
 * - 7: version 0.8.0. It would end a rollback with any deployment.
 * - 8: version 0.9.0. It would start a service on an abandoned copy of its data.
 * - 9: versions 0.10.0 to 0.12.0. They would run the Commands in command-names.ts again, and would give Ubuntu to the new
 *   nodes of a pool whose default image is Debian.
 * - 10: version 0.13.0. It would restart each service that has the default keepalive time, and would apply a spent entry
 *   of `deleteData` again.
 */
export const STATE_FORMAT = 11;

/** Returns the highest `stateFormat` in these outputs of a stack and of its clusters, or 0 if none has one. */
export function formatIn(outputs: readonly { readonly stateFormat?: unknown }[]): number {
  return Math.max(
    0,
    ...outputs.map(({ stateFormat }) => (typeof stateFormat === "number" ? stateFormat : 0)),
  );
}
