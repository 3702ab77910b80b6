/** Decides which backup `volumes restore` uses, and what the user should know about that choice. */
import { quote } from "../../../components/common/quote";
import { CommandFailed } from "../../common/process";
import {
  type Backup,
  type BackupList,
  copyOf,
  describeIncompleteJobs,
  formatSize,
  type Gap,
  isComplete,
  UNVERIFIED,
} from "./backups";

const DAY_MS = 86_400_000;
const DUMP_RECIPE = 'see "A large database" in docs/backups.md';

export interface RestoreOptions {
  /** The latest time of the backup, as `parseAt` returns it. */
  readonly at?: string;
  /** The name of a new volume or path to restore into. */
  readonly as?: string;
  /** The node whose backups to use, if several nodes had data of this name. */
  readonly from?: string;
  readonly prefix?: string;
  readonly yes?: boolean;
  /** Whether to restore the readable files of a backup whose other files are damaged. */
  readonly acceptDamage?: boolean;
}

/**
 * Returns the newest backup of the volume or path `name` that matches `--at` and `--from`. `off` lists the
 * data whose backups are turned off.
 * @throws CommandFailed if no complete backup matches, if backups of several nodes match, or if the newest
 * backup is empty although an earlier backup has files and `--at` is not given. Also if the backup is unverified,
 * or a newer backup cannot be read, unless `--at` is the backup's exact time.
 */
export function chooseBackup(list: BackupList, name: string, options: RestoreOptions): Backup {
  const { backups, prefix, off } = list;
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
  const unreadable = gapsAfter(list, name, newest, at)
    .map(({ message }) => message)
    .join("\n");
  if (!newest && incomplete)
    throw new CommandFailed(
      `${name} has only incomplete backups. To restore the last incomplete backup, run ${restoreCommand([name], incomplete.time, options)}`,
    );
  if (!newest && off.includes(name))
    throw new CommandFailed(`the backups of ${name} are off. Load its dump: ${DUMP_RECIPE}`);
  if (!newest && unreadable) throw new CommandFailed(unreadable);
  if (!newest)
    throw new CommandFailed(
      `there is no backup of ${name}${from ? ` from ${from}` : ""}${at ? ` up to ${at}` : ""} under ${prefix}; ${listHint}`,
    );

  // Find the node that last had each copy of the data.
  const nodes = new Set(new Map(usable.map(backup => [copyOf(backup), backup.node])).values());
  if (nodes.size > 1)
    throw new CommandFailed(
      `${[...nodes].join(" and ")} each had a separate copy of ${name}: choose the node with --from`,
    );

  if (newest.time === at) return newest;
  const command = ({ time }: Backup) => restoreCommand([name], time, options);
  if (unreadable)
    throw new CommandFailed(
      `${unreadable}\n${name} was not restored, because its newest readable backup, of ${newest.time}, may not be its newest. To restore that backup${newest.isUnverified ? ", which is unverified" : ""}, run ${command(newest)}`,
    );
  const verified = usable.findLast(isComplete);
  if (newest.isUnverified)
    throw new CommandFailed(
      `${name} was not restored, because its backup of ${newest.time} is unverified: ${UNVERIFIED}. To restore that backup, run ${command(newest)}${verified ? `. To restore the last good backup, run ${command(verified)}` : ""}`,
    );

  const withFiles = usable.findLast(({ size }) => size > 0) ?? newest;
  if (withFiles !== newest && at === undefined)
    throw new CommandFailed(
      `the newest backup of ${name} is empty. To restore the last backup with files, run ${command(withFiles)}; ${listHint}`,
    );
  return newest;
}

/** Returns the gaps that may hide a backup that is newer than `chosen`, and not newer than `at`. */
function gapsAfter(
  { backups, gaps = [] }: BackupList,
  name: string,
  chosen: Backup | undefined,
  at: string | undefined,
): Gap[] {
  // The user chooses between listed copies with --from, but a copy without any listed backup may be the right one.
  const isOfOtherListedCopy = ({ copy }: Gap) =>
    chosen !== undefined && copy !== copyOf(chosen) && backups.some(backup => copyOf(backup) === copy);
  return gaps
    .filter(gap => gap.name === name && !isOfOtherListedCopy(gap))
    .filter(({ earliest, latest }) => latest > (chosen?.time ?? "") && earliest <= (at ?? earliest));
}

/** Formats the `volumes restore` command for these volumes and this time, with the user's other options. */
export function restoreCommand(
  names: readonly string[],
  at: string | undefined,
  { as, from, prefix, acceptDamage }: RestoreOptions,
): string {
  const flags = Object.entries({ as, from, prefix }).flatMap(([key, value]) =>
    value ? [`--${key}`, value] : [],
  );
  const end = [...(at ? ["--at", at] : []), ...(acceptDamage ? ["--accept-damage"] : [])];
  return `\`digitalocean-swarm volumes restore ${[...[...names, ...flags].map(quote), ...end].join(" ")}\``;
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
      .filter(backup => backup.name === name && isComplete(backup))
      .sort((a, b) => distance(a) - distance(b))
      .slice(0, 1),
  );
  return closest.reduce((latest, backup) => (backup.time > latest ? backup.time : latest), time);
}

/**
 * Returns warnings about the backup that was chosen for a restore. The cases are: backups were turned off later, the
 * chosen backup is unverified or may be incomplete, a newer but incomplete backup exists, or the data shrank by more than
 * half after an earlier backup.
 */
export function backupWarnings(
  { backups, off }: BackupList,
  chosen: Backup,
  options: RestoreOptions,
): string[] {
  const { name, time } = chosen;
  const history = backups.filter(backup => copyOf(backup) === copyOf(chosen));
  const command = (backup: Backup) => restoreCommand([name], backup.time, options);
  const lastComplete = history.findLast(
    backup => backup.time < time && backup.size > 0 && isComplete(backup) && !describeIncompleteJobs(backup),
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
    ...(chosen.isUnverified ? [`this backup of ${name} is unverified: ${UNVERIFIED}`] : []),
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
 * @param isAwaited - Whether a service cannot start without this data.
 * @returns The reason to show to the user, or `undefined` if the data should be restored.
 */
export function reasonToSkip(
  { backups, off: withBackupsOff, deleted }: BackupList,
  name: string,
  isAwaited: boolean,
): string | undefined {
  if (withBackupsOff.includes(name)) return `its backups are off. Load its dump: ${DUMP_RECIPE}`;
  if (deleted.includes(name))
    return "you have deleted it. To restore this data, name the volume or path in the command";
  if (isAwaited) return undefined;

  const history = backups.filter(backup => backup.name === name);
  if (history.length > 0 && history.every(({ isSpare }) => isSpare))
    return "it is a spare copy that an earlier restore has left. To restore this data, name the volume or path in the command";

  return undefined;
}

/**
 * Returns whether the bucket shows that the cluster went on without this data: its backups worked, its plan has dropped the
 * data, and other data was backed up afterwards. Without the last, the plan may be that of a new cluster, which has no data yet.
 * @param wanted - The names of all data that a restore would otherwise bring back.
 */
export function wasRetired(
  { backups, retired = [] }: BackupList,
  name: string,
  wanted: readonly string[],
): boolean {
  const lastBackup = backups.findLast(backup => backup.name === name);
  return (
    retired.includes(name) &&
    lastBackup !== undefined &&
    backups.some(other => wanted.includes(other.name) && isMuchOlder(lastBackup, other))
  );
}

/** Returns a warning for each of the chosen backups that is more than a day older than another. */
export function ageWarnings(chosen: readonly Backup[]): string[] {
  return chosen.flatMap(backup => {
    const newer = chosen.find(other => isMuchOlder(backup, other));
    return newer
      ? `the backup of ${backup.name} is from ${backup.time}, more than a day before the backup of ${newer.name}. Later changes to ${backup.name} are not restored`
      : [];
  });
}

const isMuchOlder = (backup: Backup, other: Backup) =>
  Date.parse(backup.time) < Date.parse(other.time) - DAY_MS;
