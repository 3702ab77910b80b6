/** Decides which backup `volumes restore` uses, and what the user should know about that choice. */
import { quote } from "../../../components/common/quote";
import { CommandFailed } from "../../common/process";
import { type Backup, type BackupList, describeIncompleteJobs, formatSize } from "./backups";

const DAY_MS = 86_400_000;
const DUMP_RECIPE = 'see "A large database" in docs/backups.md';

export interface RestoreOptions {
  /** The latest time of the backup, as `parseTime` returns it. */
  readonly at?: string;
  /** The name of a new volume or path to restore into. */
  readonly as?: string;
  /** The node whose backups to use, if several nodes had data of this name. */
  readonly from?: string;
  readonly prefix?: string;
  readonly yes?: boolean;
}

/**
 * Returns the newest backup of the volume or path `name` that matches `--at` and `--from`. `off` lists the
 * data whose backups are turned off.
 * @throws CommandFailed if no complete backup matches, if backups of several nodes match, or if the newest
 * backup is empty although an earlier backup has files and `--at` is not given.
 */
export function chooseBackup(
  { backups, prefix, off }: BackupList,
  name: string,
  options: RestoreOptions,
): Backup {
  const { at, from } = options;
  const listHint = "`digitalocean-swarm volumes backups` lists the backups";
  const matching = backups.filter(
    backup =>
      backup.name === name && backup.node === (from ?? backup.node) && backup.time <= (at ?? backup.time),
  );

  // Only its exact time selects an incomplete backup.
  const usable = matching.filter(({ isIncomplete, time }) => !isIncomplete || time === at);
  const newest = usable.at(-1);
  const incomplete = matching.at(-1);
  if (!newest && incomplete)
    throw new CommandFailed(
      `${name} has only incomplete backups. To restore the last incomplete backup, run ${restoreCommand([name], incomplete.time, options)}`,
    );
  if (!newest && off.includes(name))
    throw new CommandFailed(`the backups of ${name} are off. Load its dump: ${DUMP_RECIPE}`);
  if (!newest)
    throw new CommandFailed(
      `there is no backup of ${name}${from ? ` from ${from}` : ""}${at ? ` up to ${at}` : ""} under ${prefix}; ${listHint}`,
    );

  // Each repository has the backups of one copy of the data. Find the node that last had each copy.
  const nodes = new Set(new Map(usable.map(({ repository, node }) => [repository, node])).values());
  if (nodes.size > 1)
    throw new CommandFailed(
      `${[...nodes].join(" and ")} each had a separate copy of ${name}: choose the node with --from`,
    );

  const withFiles = usable.findLast(({ size }) => size > 0) ?? newest;
  if (withFiles !== newest && at === undefined)
    throw new CommandFailed(
      `the newest backup of ${name} is empty. To restore the last backup with files, run ${restoreCommand([name], withFiles.time, options)}; ${listHint}`,
    );
  return newest;
}

/** Formats the `volumes restore` command for these volumes and this time, with the user's other options. */
export function restoreCommand(
  names: readonly string[],
  at: string,
  { as, from, prefix }: RestoreOptions,
): string {
  const flags = Object.entries({ as, from, prefix }).flatMap(([key, value]) =>
    value ? [`--${key}`, value] : [],
  );
  return `\`digitalocean-swarm volumes restore ${[...names, ...flags].map(quote).join(" ")} --at ${at}\``;
}

/**
 * Returns the ISO time to pass to `volumes restore --at`, so that several volumes return to about the same
 * moment. Finds each named volume's complete backup that is closest to the given backup. `--at` is an upper
 * limit, so the result is the latest time among those backups and the given backup.
 */
export function restoreCutoffTime(
  { backups }: BackupList,
  { time }: Backup,
  names: readonly string[],
): string {
  const distance = (backup: Backup) => Math.abs(Date.parse(backup.time) - Date.parse(time));
  const closest = names.flatMap(name =>
    backups
      .filter(backup => backup.name === name && !backup.isIncomplete)
      .sort((a, b) => distance(a) - distance(b))
      .slice(0, 1),
  );
  return closest.reduce((latest, backup) => (backup.time > latest ? backup.time : latest), time);
}

/**
 * Returns warnings about the backup that was chosen for a restore. There are four cases: backups were turned
 * off later, the chosen backup may be incomplete, a newer but incomplete backup exists, or the data shrank by
 * more than half after an earlier backup.
 */
export function backupWarnings(
  { backups, off }: BackupList,
  chosen: Backup,
  options: RestoreOptions,
): string[] {
  const { name, time, repository } = chosen;
  const history = backups.filter(backup => backup.repository === repository);
  const command = (backup: Backup) => restoreCommand([name], backup.time, options);
  const lastComplete = history.findLast(
    backup => backup.time < time && backup.size > 0 && !describeIncompleteJobs(backup),
  );
  const alternative = lastComplete
    ? `${command(lastComplete)} restores the last backup that no failed or unfinished job affects`
    : "No earlier backup is known to be complete";

  return [
    ...(off.includes(name)
      ? [
          `the backups of ${name} were turned off after ${history.at(-1)?.time ?? time}. For newer data, load its dump: ${DUMP_RECIPE}`,
        ]
      : []),
    ...(describeIncompleteJobs(chosen)
      ? [
          `this backup of ${name} ${chosen.isIncomplete ? "is" : "may be"} incomplete: ${describeIncompleteJobs(chosen)}. ${alternative}`,
        ]
      : []),
    ...history
      .filter(
        backup => backup.isIncomplete && backup.time > time && backup.time <= (options.at ?? backup.time),
      )
      .slice(-1)
      .map(
        backup => `${name} has a newer backup, which is incomplete. ${command(backup)} restores that backup`,
      ),
    ...history
      .filter(backup => backup.isBeforeShrinking && backup.time < time)
      .map(
        backup =>
          `${name} shrank by more than half after its backup of ${backup.time} (${formatSize(backup)}). ${command(backup)} restores that backup`,
      ),
  ];
}

/**
 * Decides whether `volumes restore` without arguments skips a missing volume or path.
 * @param missing - The names of all volumes and paths that no node has.
 * @param isAwaited - Whether a service cannot start without this data.
 * @returns The reason to show to the user, or `undefined` if the data should be restored.
 */
export function reasonToSkip(
  { backups, off: withBackupsOff, deleted }: BackupList,
  name: string,
  missing: readonly string[],
  isAwaited: boolean,
): string | undefined {
  const lastBackupTime = (names: readonly string[]) =>
    Math.max(...backups.filter(backup => names.includes(backup.name)).map(({ time }) => Date.parse(time)));
  if (withBackupsOff.includes(name)) return `its backups are off. Load its dump: ${DUMP_RECIPE}`;
  if (deleted.includes(name))
    return "you have deleted it. To restore this data, name the volume or path in the command";
  if (isAwaited) return undefined;

  const isSpare = (data: string) => backups.every(backup => backup.name !== data || backup.isSpare);
  if (isSpare(name))
    return "it is a spare copy that an earlier restore has left. To restore this data, name the volume or path in the command";

  // Data whose backups stopped over a day before the other data's backups was probably no longer in use.
  const wantedData = missing.filter(other => !deleted.includes(other) && !isSpare(other));
  const wasUnusedEarlier = lastBackupTime([name]) < lastBackupTime(wantedData) - DAY_MS;
  if (wasUnusedEarlier)
    return "its backups ended earlier than the backups of the other data. To restore this data, name the volume or path in the command";
  return undefined;
}
