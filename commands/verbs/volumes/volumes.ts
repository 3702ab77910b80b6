/** The `volumes` command and its subcommands, which docs/data.md describes. */
import { toFile } from "../../../components/common/advice";
import { type Json, report, show } from "../../common/print";
import { CommandFailed } from "../../common/process";
import type { Source } from "../../pulumi/cli";
import { clusterToChange, currentCluster } from "../../pulumi/current-cluster";
import { inSession } from "../../remote/session";
import { exportData, type ExportOptions, importData } from "./archive";
import { backUp, backupsText, listBackups } from "./backups";
import type { RestoreOptions } from "./choose-backup";
import { earlierArchiveOf } from "./earlier-archive";
import { listData, listText } from "./list";
import { move as moveData } from "./move";
import { removeData, type RemoveOptions } from "./remove";
import { restore as restoreData, restoreMissing } from "./restore";

export async function main(source: Source, options: Json): Promise<void> {
  const cluster = await currentCluster(source);
  show(options, await inSession(cluster, listData), data => listText(cluster, data));
}

/** `volumes move`: moves a volume or path to another node. */
export async function move(
  source: Source,
  name: string,
  node: string,
  { from }: Pick<ExportOptions, "from">,
): Promise<void> {
  await inSession(await clusterToChange(source), session =>
    moveData(session, name, node, from, process.stdin.isTTY),
  );
}

/** `volumes export`: writes a volume or path to stdout as a tar archive. */
export async function exportArchive(source: Source, name: string, options: ExportOptions): Promise<void> {
  if (process.stdout.isTTY)
    throw new CommandFailed(`this command writes a tar archive to stdout: add \`${toFile("data.tar")}\``);
  const cluster = await (options.stop ? clusterToChange : currentCluster)(source);
  const earlier = earlierArchiveOf(process.stdout.fd);
  await inSession(cluster, session => exportData(session, name, options, process.stdout, earlier));
}

/** `volumes import`: creates a volume or path from the tar archive on stdin. */
export async function importArchive(source: Source, name: string, node: string | undefined): Promise<void> {
  if (process.stdin.isTTY)
    throw new CommandFailed("this command reads a tar archive from stdin: add `<data.tar`");
  await inSession(await clusterToChange(source), session => importData(session, name, node, process.stdin));
}

export async function remove(source: Source, name: string, options: RemoveOptions): Promise<void> {
  await inSession(await clusterToChange(source), session => removeData(session, name, options));
}

export async function backup(source: Source): Promise<void> {
  await inSession(await clusterToChange(source), backUp);
}

/** `volumes backups`: lists the backups of one volume or path, or of all data. */
export async function backups(
  source: Source,
  name: string | undefined,
  options: Json & { readonly prefix?: string },
): Promise<void> {
  const list = await inSession(await currentCluster(source), session =>
    listBackups(session, name ? [name] : [], options.prefix),
  );
  show(
    options,
    { ...list, backups: list.backups.filter(entry => entry.name === (name ?? entry.name)) },
    backupsText,
  );
  for (const { message } of list.gaps ?? [])
    if (!list.errors.includes(message)) report(`warning: ${message}`);
  if (list.errors.length > 0) throw new CommandFailed(list.errors.join("\n"));
}

/** `volumes restore`: restores the named volumes and paths, or else all data that no node has. */
export async function restore(
  source: Source,
  words: readonly string[],
  options: RestoreOptions,
): Promise<void> {
  await inSession(await clusterToChange(source), session =>
    words.length === 0 ? restoreMissing(session, options) : restoreData(session, words, options),
  );
}
