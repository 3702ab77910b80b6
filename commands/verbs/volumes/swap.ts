/** Puts backups on the nodes. Data arrives by the rules of an import, and replaces existing data only once it is verified. */
import { quote } from "../../../components/common/quote";
import { CommandFailed, messageOf } from "../../common/process";
import type { Copy } from "../../inspect/data";
import { nodeOf } from "../../pulumi/cluster";
import type { Disk } from "../../remote/disk";
import { Manager } from "../../remote/manager";
import type { Origin, Places } from "../../remote/requests";
import type { Session } from "../../remote/session";
import { type Backup, formatSize } from "./backups";
import type { RestoreOptions } from "./choose-backup";
import type { Contents } from "./contents";
import { type Damage, damageText, DownloadFailed } from "./failed-download";
import { awaitStop, reportCompleted, type VolumeLock } from "./lock";
import { removeData } from "./remove";

/** The replacement of a volume's or a path's files with a backup. */
export interface Swap {
  readonly backup: Backup;
  readonly name: string;
  readonly disk: Disk;
  /** The volume or path that has the backup before the swap, and the former files afterwards. */
  readonly kept: string;
  /** The paths of other data inside this one, relative to it. They keep their files. */
  readonly inner: readonly string[];
  /** The paths of other data around this one. */
  readonly outer: readonly string[];
}

export const isInside = (name: string, folder: string): boolean => name.startsWith(`${folder}/`);

/** Groups the names of the volumes and paths to replace by hostname. */
export function namesByHostname(swaps: readonly Swap[]): Places {
  const places: Record<string, string[]> = {};
  for (const { disk, name } of swaps) (places[disk.hostname] ??= []).push(name);
  return places;
}

/**
 * Plans the replacement of a volume's or a path's files with a backup. Finds the data in parent and child
 * paths, and chooses a timestamped name under which the former files are kept.
 */
export async function planSwap(
  disk: Disk,
  backup: Backup,
  name: string,
  copies: readonly Copy[],
): Promise<Swap> {
  const others = copies
    .filter(copy => copy.hostname === disk.hostname && ["current", "held"].includes(copy.state))
    .map(copy => copy.name)
    .sort();

  const outer = others.filter(other => isInside(name, other));
  const inner = others.filter(other => isInside(other, name)).map(other => other.slice(name.length + 1));
  // The former files go beside the outermost path, where no service sees them, but must stay on the same file system.
  const mountPoint = outer.length > 0 ? (await disk.inspect([name], false))[name]?.fileSystem : undefined;
  const beside = outer.find(other => other.length > (mountPoint ?? "").length) ?? name;
  const stamp = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");

  const stem = `${beside}${name.slice(beside.length).replaceAll("/", "-")}-`;
  // An earlier restore may have left a download, which this restore continues.
  const unfinished = copies.find(
    copy =>
      copy.hostname === disk.hostname &&
      copy.state === "incomplete" &&
      copy.name.replace(/\d{8}T\d{6}Z$/, "") === stem,
  );

  return { backup, name, disk, kept: unfinished?.name ?? stem + stamp, inner, outer };
}

export const backupTitle = ({ name, time }: Backup): string => `the backup of ${name} of ${time}`;

function originOf(backup: Backup, name: string): Origin {
  return { name, doubts: backup.doubts, spare: name === backup.name ? undefined : backupTitle(backup) };
}

/**
 * Stores in the swarm where each volume's files came from.
 * @returns For each volume, the jobs whose output in its former files may be incomplete.
 */
function saveOrigins(
  session: Session,
  origins: readonly Origin[],
): Promise<{ formerDoubts: Record<string, string[]> }> {
  return Manager.request(session, { action: "record-origins", origins });
}

/**
 * Imports a backup as `name`, and returns the hostname of its node.
 * @param to - A hostname, or empty to let the manager choose.
 * @param onStart - Is called once the manager has accepted the import, before any file changes.
 */
export function download(
  session: Session,
  backup: Backup,
  name: string,
  to: string,
  {
    prefix = "",
    without = [],
    acceptDamage = false,
  }: RestoreOptions & { readonly without?: readonly string[] },
  onStart: () => void,
): Promise<string> {
  return Manager.with(session, { action: "import", name, to, size: backup.size }, async manager => {
    const node = nodeOf(session.cluster, (await manager.response<{ to: string }>()).to);
    onStart();
    reportCompleted(session, (await manager.response<Pick<VolumeLock, "completed">>("go")).completed);
    session.report(`restoring ${backup.name} of ${backup.time} (${formatSize(backup)})`);
    const request = { action: "fetch", backup, name, prefix, without, accepts_damage: acceptDamage } as const;
    const { damage } = await Manager.request<{ damage?: Damage }>(session, request, node.name).catch(
      (error: unknown) => {
        throw new DownloadFailed(backup, messageOf(error));
      },
    );
    if (damage && !acceptDamage) throw new DownloadFailed(backup, damageText(backup, damage), damage);
    if (damage) session.report(`warning: ${damageText(backup, damage)}`);

    await saveOrigins(session, [originOf(backup, name)]);
    await manager.response("done");
    return node.hostname;
  });
}

/**
 * Replaces the files of volumes and paths with backups. Downloads each backup into a spare volume or path
 * (`kept`), stops the services once, and exchanges the files, so that the spare ends up with the former
 * files.
 * @param contents - Is updated with what each volume contains, for the report after an interruption.
 */
export async function replaceData(
  session: Session,
  swaps: readonly Swap[],
  options: RestoreOptions,
  contents: Contents,
): Promise<void> {
  for (const swap of swaps) {
    await download(
      session,
      swap.backup,
      swap.kept,
      swap.disk.hostname,
      { ...options, without: swap.inner },
      () => describeStage(contents, [swap], "downloading"),
    );
    describeStage(contents, [swap], "downloaded");
  }

  await Manager.with(session, { action: "stop-for-swap", places: namesByHostname(swaps) }, async manager => {
    const locks = await manager.response<Record<string, VolumeLock>>();
    for (const [disk, nodeSwaps] of groupByDisk(swaps)) {
      const lock = locks[disk.hostname];
      const names = nodeSwaps.flatMap(({ name, outer }) => [name, ...outer]);
      if (lock) await awaitStop(session, disk, names, lock);
    }

    await swapAll(session, swaps, contents);
    await manager.finish();
  });

  for (const swap of swaps) {
    const isRemoved = await removeIfEmpty(session, swap);
    if (isRemoved) contents.delete(swap.kept);
    const advice = isRemoved ? "" : `. To delete its former files: ${removalCommand(swap)}`;
    session.report(`${swap.name} is restored${advice}`);
  }
}

/** Groups the planned replacements of files by the node on whose disk they happen. */
function groupByDisk(swaps: readonly Swap[]): [Disk, Swap[]][] {
  const disks = new Map(swaps.map(({ disk }) => [disk.hostname, disk]));
  return [...disks].map(([hostname, disk]) => [disk, swaps.filter(swap => swap.disk.hostname === hostname)]);
}

/**
 * Exchanges the current files with the downloaded backups, node by node. If a node fails, the earlier nodes
 * are swapped back.
 */
async function swapAll(session: Session, swaps: readonly Swap[], contents: Contents): Promise<void> {
  const exchange = async ([disk, nodeSwaps]: [Disk, Swap[]], result: Stage) => {
    describeStage(contents, nodeSwaps, "swapping");
    const pairs = nodeSwaps.map(({ name, kept, inner }) => ({ name, kept, inner }));
    await Manager.request(session, { action: "swap", swaps: pairs }, disk.name).catch((error: unknown) => {
      throw new CommandFailed(
        `the files on ${disk.name} may not have been swapped: ${messageOf(error)}\nRun the command again`,
      );
    });
    describeStage(contents, nodeSwaps, result);
  };

  // First store descriptions of the volumes that stay true even if the exchange is interrupted.
  // `kept` is the spare volume with the download. "Doubts" are the jobs whose output may be incomplete.
  const { formerDoubts } = await saveOrigins(
    session,
    swaps.flatMap(({ backup, name, kept }) => [
      { ...originOf(backup, kept), spare: `either the former files of ${name}, or ${backupTitle(backup)}` },
      { ...originOf(backup, name), isPending: true },
    ]),
  );

  const nodes = groupByDisk(swaps);
  for (const [i, node] of nodes.entries())
    await exchange(node, "swapped").catch(async (error: unknown) => {
      for (const done of nodes.slice(0, i)) await exchange(done, "downloaded");
      throw error;
    });

  await saveOrigins(
    session,
    swaps.flatMap(({ backup, name, kept }) => [
      { name: kept, spare: `the former files of ${name}`, doubts: formerDoubts[name] },
      originOf(backup, name),
    ]),
  );
}

type Stage = "downloading" | "downloaded" | "swapping" | "swapped";

/**
 * Updates the descriptions of each volume and its spare copy, which the user sees if the restore stops at
 * this stage.
 */
function describeStage(contents: Contents, swaps: readonly Swap[], stage: Stage): void {
  for (const swap of swaps) {
    const backup = backupTitle(swap.backup);
    const deletion = `To delete it: ${removalCommand(swap)}`;
    const texts: Record<Stage, [string, string]> = {
      downloading: ["is unchanged", `may hold a part of ${backup}. ${deletion}`],
      downloaded: ["is unchanged", `holds ${backup}. ${deletion}`],
      swapping: [
        `holds either its former files or ${backup}, because the restore was interrupted while it exchanged them. If only a part of the data was exchanged, its services stay stopped until you run the command again`,
        "holds either the backup or the former files. Keep it until you have inspected the files",
      ],
      swapped: [`holds ${backup}`, `holds the former files of ${swap.name}. ${deletion}`],
    };
    const [dataText, keptText] = texts[stage];
    contents.set(swap.name, dataText).set(swap.kept, keptText);
  }
}

/**
 * Removes the folder of a path's former files if it is empty, as when the path contained only nested data.
 * Returns whether the folder was removed.
 */
async function removeIfEmpty(session: Session, { kept, inner, disk }: Swap): Promise<boolean> {
  if (inner.length === 0 || (await disk.run("remove_if_empty", kept))) return false;
  await removeData({ ...session, report: () => undefined }, kept, { yes: true });
  return true;
}

/**
 * Returns the command that deletes the spare copy of a restore. A host path also needs `rm`, because `volumes
 * remove` keeps its files.
 */
function removalCommand({ kept, disk }: Swap): string {
  const files = kept.startsWith("/")
    ? ` && digitalocean-swarm ssh ${disk.name} ${quote(`rm -r ${quote(kept)}`)}`
    : "";
  return `digitalocean-swarm volumes remove ${quote(kept)}${files}`;
}
