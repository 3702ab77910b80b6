/**
 * The names of a swarm's Commands that earlier versions have named differently. A preview shows these names next to
 * "delete" and "replace", so no name may sound as if data or a credential were at stake.
 *
 * Never rename a Command that runs a script when it is deleted. An older version has no alias for the new name, and
 * would delete that Command after an interrupted upgrade, which has not yet stored the new `STATE_FORMAT`.
 */

/** The names, without the prefix of the swarm's name. The name of a node's Command also begins with the node's name. */
export const COMMAND_NAMES = {
  consents: "record-consents",
  placement: "record-placement",
  protection: "record-protection",
  tokens: "read-tokens",
  unlockKey: "read-autolock-key",
  volumeBackups: "backup-timer",
} as const;

/** LEGACY: the names up to version 0.12.0. `delete-data` precedes `data`, because the first matching ending counts. */
const RENAMINGS = [
  { legacy: "delete-data", current: COMMAND_NAMES.protection },
  { legacy: "data", current: COMMAND_NAMES.placement },
  { legacy: "rotation", current: COMMAND_NAMES.tokens },
  { legacy: "unlock-key", current: COMMAND_NAMES.unlockKey },
  { legacy: "volume-backups", current: COMMAND_NAMES.volumeBackups },
];

const endsIn = (name: string, ending: string): boolean => `-${name}`.endsWith(`-${ending}`);

/** LEGACY: returns a Command's name up to version 0.12.0, or `undefined` if the Command was not renamed. Keeps any prefix. */
export function legacyNameOf(name: string): string | undefined {
  const renaming = RENAMINGS.find(({ current }) => endsIn(name, current));
  return renaming && name.slice(0, -renaming.current.length) + renaming.legacy;
}

/** LEGACY: returns today's name of a Command that has either of its names. Keeps any prefix. */
export function currentNameOf(name: string): string {
  // Version 0.1.0 had another Command, `ca-rotation`.
  if (legacyNameOf(name) !== undefined || endsIn(name, "ca-rotation")) return name;

  const renaming = RENAMINGS.find(({ legacy }) => endsIn(name, legacy));
  return renaming ? name.slice(0, -renaming.legacy.length) + renaming.current : name;
}
