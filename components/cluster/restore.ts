/** Recognizes the arguments with which a lost cluster is restored. */
import type { SettingsOwner } from "../last-state/ignored-settings";
import type { SwarmClusterArgs } from "./args";

type BackupArgs = Pick<SwarmClusterArgs, "volumeBackups" | "backup">;

export const isRestored = ({ volumeBackups, backup }: BackupArgs): boolean =>
  Boolean(volumeBackups?.takeOver ?? backup?.restore);

/** Describes a cluster for the check of its ignored settings, which a restore skips. */
export function settingsOwnerOf(name: string, args: BackupArgs, errorPrefix: string): SettingsOwner {
  return { type: "SwarmCluster", name, errorPrefix, isRestored: isRestored(args) };
}
