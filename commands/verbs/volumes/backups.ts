/** `volumes backup` and `volumes backups`: takes and lists the backups of volumes. */
import { CommandFailed, eachOf, messageOf } from "../../common/process";
import { bytesText, table } from "../../common/table";
import { Manager } from "../../remote/manager";
import type { Session } from "../../remote/session";

const AT_A_TIME = 24;

/** A backup that can be restored. */
export interface Backup {
  readonly name: string;
  /** ISO time. */
  readonly time: string;
  /** The disk usage in bytes, or 0 if there were no files. */
  readonly size: number;
  /** The node that had the data. */
  readonly node: string;
  /** The ID of restic's snapshot. */
  readonly id: string;
  /** The folder of restic's repository, below the prefix. */
  readonly repository: string;
  /** The folder of this copy's first repository. A damaged repository is followed by another. @default `repository` */
  readonly copy?: string;
  /** LEGACY: whether a version up to 0.12.0 has uploaded the backup, but has not marked it as good. */
  readonly isUnverified?: boolean;
  /** Whether the job that writes the data had failed, or was still running. */
  readonly isIncomplete?: boolean;
  /** The jobs whose output may be partial; `?` if the name is not known. With a server's files, it is not `isIncomplete`. */
  readonly doubts?: readonly string[];
  /** Whether the data was a copy that a restore had left, and that no service used. */
  readonly isSpare?: boolean;
  /** Whether the next backup is less than half as large. */
  readonly isBeforeShrinking?: boolean;
}

/** Backups that a repository has or had, but that cannot be listed. */
export interface Gap {
  readonly name: string;
  /** As in `Backup`. */
  readonly copy: string;
  /** The ISO times between which those backups were taken. */
  readonly earliest: string;
  readonly latest: string;
  readonly message: string;
}

export interface BackupList {
  readonly prefix: string;
  /** Sorted by name and time. */
  readonly backups: readonly Backup[];
  /** A message for each repository that could not be read. */
  readonly errors: readonly string[];
  /** The data whose backups were turned off after its last one. */
  readonly off: readonly string[];
  /** The data that the user has deleted by name after its last backup. */
  readonly deleted: readonly string[];
  readonly gaps?: readonly Gap[];
  /** The data that the bucket's plan no longer lists, and whose last backup succeeded. */
  readonly retired?: readonly string[];
}

/** Returns what the backups of one copy of a volume or path have in common. */
export const copyOf = ({ copy, repository }: Backup): string => copy ?? repository;

/** Whether a restore may use a backup without being given its exact time. */
export const isComplete = ({ isIncomplete, isUnverified }: Backup): boolean => !isIncomplete && !isUnverified;

export const UNVERIFIED =
  "an earlier version did not finish its checks, so a service may have written during the copy";

interface NodeResult {
  readonly hasSucceeded: boolean;
  readonly lines: readonly string[];
}

/** Takes the backups of all nodes now. @throws CommandFailed if any has failed. */
export async function backUp(session: Session): Promise<void> {
  // The manager tells the nodes what to back up, and returns the nodes that have data.
  const { hostnames } = await Manager.request<{ hostnames: string[] }>(session, { action: "publish" });
  if (hostnames.length === 0) session.report("no node has data to back up");
  const { nodes, unlisted = [] } = session.cluster;
  const hosts = [...nodes, ...unlisted];

  // Nodes without data run too, which clears the error of their last run.
  const failed = await eachOf(hosts, AT_A_TIME, async ({ name, hostname }) => {
    const report = (line: string) => session.report(`${name}: ${line}`);
    const { hasSucceeded, lines } = await backUpNode({ ...session, report }, name).catch(
      (error: unknown) => ({ hasSucceeded: !hostnames.includes(hostname), lines: [messageOf(error)] }),
    );
    lines.forEach(report);
    return hasSucceeded ? [] : name;
  });

  // Warn if earlier backups have disappeared from the bucket.
  const { loss } = await Manager.request<{ loss: string }>(session, { action: "report-loss" });
  if (loss)
    session.report(`warning: ${loss}. \`digitalocean-swarm volumes backups\` lists the remaining backups`);
  const names = [
    ...failed.flat(),
    ...hostnames.filter(name => !hosts.some(({ hostname }) => hostname === name)),
  ];
  if (names.length > 0)
    throw new CommandFailed(
      `not all data on ${names.join(", ")} was backed up; \`journalctl -u digitalocean-swarm-volume-backups\` on each of these nodes prints the log`,
    );
}

/**
 * Backs up one node's data. If the node first had to wait for another backup, its list of volumes may be
 * outdated. In that case, has the manager publish a current list, and retries once.
 */
async function backUpNode(session: Session, node: string, mayWait = true): Promise<NodeResult> {
  const result = await Manager.request<NodeResult | { wasBusy: true }>(
    session,
    { action: "backup", may_wait: mayWait },
    node,
  );
  if (!("wasBusy" in result)) return result;

  await Manager.request(session, { action: "publish" });
  return backUpNode(session, node, false);
}

/**
 * Lists the backups in the bucket.
 * @param names - The data to list, together with the paths around it and inside it. Empty for all data.
 * @param prefix - The prefix of another cluster's backups in the same bucket.
 */
export function listBackups(session: Session, names: readonly string[], prefix = ""): Promise<BackupList> {
  return Manager.request(session, { action: "backups", names, prefix });
}

export const formatSize = ({ size }: Backup): string => (size === 0 ? "empty" : bytesText(size));

/** Returns why a backup may have only a part of a job's output, or an empty text. */
export function describeIncompleteJobs({ doubts = [] }: Backup): string {
  const jobs = doubts.map(job => (job === "?" ? "a job" : job)).join(" and ");
  return jobs && `${jobs} had failed, or had not finished`;
}

/** Returns the text of the column NOTE in the table of backups. */
function backupNote(backup: Backup): string {
  const incompleteJobs = describeIncompleteJobs(backup);
  const notes = [
    incompleteJobs && `${backup.isIncomplete ? "incomplete" : "possibly incomplete"}: ${incompleteJobs}`,
    backup.isUnverified && "unverified: its checks did not finish",
    backup.isBeforeShrinking && "kept: the data shrank afterwards",
    backup.isSpare && "spare copy",
  ];
  return notes.filter(Boolean).join("; ");
}

/** Formats backups as a table. */
export function backupsText({ prefix, backups }: BackupList): string {
  if (backups.length === 0) return `No backup was found under ${prefix}.\n`;

  const rows = backups.map(backup => [
    backup.name,
    backup.time,
    formatSize(backup),
    backup.node,
    `${prefix}/${backup.repository}`,
    backupNote(backup),
  ]);
  return `${table(["DATA", "TIME", "SIZE", "NODE", "REPOSITORY", "NOTE"], rows)}\n`;
}
