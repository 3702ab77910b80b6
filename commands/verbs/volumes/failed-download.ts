/** Says why a backup was not downloaded, and which commands restore as much as possible. */
import { CommandFailed, messageOf } from "../../common/process";
import { type Backup, type BackupList, copyOf, isComplete } from "./backups";
import { restoreCommand, restoreCutoffTime, type RestoreOptions } from "./choose-backup";

/** What a backup lacks. */
export interface Damage {
  /** What is wrong with each file or folder, such as "is missing", by its path in the volume. */
  readonly files: Readonly<Record<string, string>>;
  /** restic's first error. */
  readonly cause: string;
}

export function damageText({ name, time }: Backup, { files, cause }: Damage): string {
  // A file's name may contain characters that control the terminal.
  const lines = Object.entries(files).map(([path, state]) => `  ${JSON.stringify(path)} ${state}`);
  return [`restic cannot read all of the backup of ${name} of ${time} (${cause}):`, ...lines].join("\n");
}

export class DownloadFailed extends CommandFailed {
  /** @param damage - Is set if all other files of the backup are readable. */
  public constructor(
    public readonly backup: Backup,
    reason: string,
    public readonly damage?: Damage,
  ) {
    super(`${backup.name} was not restored: ${reason}`);
  }
}

/**
 * Returns the message of an error. For a failed download, adds the commands that the user can run next.
 * @param words - The names that are still to restore, and the node that the user has chosen, if any.
 */
export function withDownloadAdvice(
  error: unknown,
  list: BackupList,
  words: readonly string[],
  options: RestoreOptions,
): string {
  if (!(error instanceof DownloadFailed)) return messageOf(error);

  const { backup, damage } = error;
  const earlier = list.backups.findLast(
    other =>
      copyOf(other) === copyOf(backup) && other.time < backup.time && other.size > 0 && isComplete(other),
  );
  const again = restoreCommand(words, options.at, options);
  const advice = [
    ...(damage
      ? [
          `All other files are intact. To restore the backup without those files, run ${restoreCommand(words, options.at, { ...options, acceptDamage: true })}`,
          `If the bucket has only refused or failed a request, the files above may be intact too. Once the bucket works, run ${again}`,
        ]
      : [`To try again, run ${again}`]),
    ...(earlier
      ? [
          `To try the previous backup, which may have the same problem, run ${restoreCommand(words, restoreCutoffTime(list, earlier, words), options)}`,
        ]
      : []),
  ];
  return [error.message, ...advice].join("\n");
}
