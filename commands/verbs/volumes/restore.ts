/** `volumes restore`: decides what goes where, and tells the user what that means for the application. */
import { CommandFailed, messageOf } from "../../common/process";
import { confirm } from "../../common/prompt";
import type { Copy } from "../../inspect/data";
import { hostsOf, nodeOf } from "../../pulumi/cluster";
import { Disk } from "../../remote/disk";
import { Manager } from "../../remote/manager";
import type { Download } from "../../remote/requests";
import type { Session } from "../../remote/session";
import { requireDataName } from "./archive";
import { type Backup, type BackupList, formatSize, isComplete, listBackups } from "./backups";
import {
  ageWarnings,
  backupWarnings,
  chooseBackup,
  reasonToSkip,
  restoreCommand,
  restoreCutoffTime,
  type RestoreOptions,
  wasRetired,
} from "./choose-backup";
import { type Contents, reportingContents } from "./contents";
import { DownloadFailed, withDownloadAdvice } from "./failed-download";
import { inspectData } from "./list";
import { requireUsers } from "./start";
import { backupTitle, download, isInside, namesByHostname, planSwap, replaceData, type Swap } from "./swap";

/** A backup, the name that it is restored as, and the hostname of its node, if the user has chosen one. */
interface Item {
  readonly backup: Backup;
  readonly name: string;
  readonly to: string;
}

/** What a restore means for the services of its data. */
interface Effects {
  /** Their other data, which is not restored. */
  readonly staying: readonly string[];
  /** The restored data that may belong to a database. */
  readonly databaseData: readonly string[];
  /** The restored data to which no service of the swarm writes. */
  readonly withoutWriters: readonly string[];
  readonly oneOffs: readonly string[];
  readonly withPreStart: readonly string[];
}

const isLiveCopyOf = (name: string) => (copy: Copy) =>
  ["current", "held"].includes(copy.state) &&
  (copy.name === name || Object.values(copy.patterns ?? {}).some(pattern => new RegExp(pattern).test(name)));

const hasNestedPath = ({ name }: Item, items: readonly Item[]) =>
  items.some(other => isInside(other.name, name));

function innermostFirst(items: readonly Item[]): Item[] {
  const depth = ({ name }: Item) => name.split("/").length;
  return [...items].sort((a, b) => depth(b) - depth(a));
}

/**
 * Restores the named volumes and paths, each from the newest backup that the options allow.
 * @param words - The names, optionally followed by the node to restore to.
 */
export async function restore(
  session: Session,
  words: readonly string[],
  options: RestoreOptions,
): Promise<void> {
  const node = hostsOf(session.cluster).find(
    ({ name, hostname }) => words.length > 1 && [name, hostname].includes(words.at(-1) ?? ""),
  );
  const names = [...new Set(node ? words.slice(0, -1) : words)];
  if (options.as !== undefined && names.length > 1)
    throw new CommandFailed(
      `--as takes one volume and an optional node, but ${names.at(-1) ?? ""} is not a node. Restore each volume with a separate command`,
    );
  if (options.as !== undefined) requireDataName(options.as);

  const list = await listBackups(session, names, options.prefix);
  reportUnreadableObjects(session, list);

  const errors: string[] = [];
  const items = choose(list, names, options, errors).map(backup => ({
    backup,
    name: options.as ?? backup.name,
    to: node?.hostname ?? "",
  }));
  if (errors.length > 0) {
    const others = items.map(({ name }) => name).join(", ");
    throw new CommandFailed(
      [...errors, ...(others ? [`Nothing was restored, so restore ${others} too`] : [])].join("\n"),
    );
  }
  await new Restore(session, list, options).run(items, { needsAll: true });
}

/** Restores all data that has a backup and that no node has. */
export async function restoreMissing(session: Session, options: RestoreOptions): Promise<void> {
  if (options.as !== undefined) throw new CommandFailed("--as needs the name of the volume to restore");

  const [list, { copies, missed }] = await Promise.all([
    listBackups(session, [], options.prefix),
    inspectData(session),
  ]);

  // Consider the data that a service is waiting for, that has a backup, or whose backups are turned off.
  const awaited = missed.map(({ name }) => name);
  const { backups, gaps = [], off } = list;
  const names = [...new Set([...awaited, ...[...backups, ...gaps].map(({ name }) => name), ...off])];
  const errors: string[] = [];
  if (backups.length === 0 && gaps.length === 0)
    errors.push(`there is no backup under ${list.prefix}; for the backups of another cluster, add --prefix`);
  reportUnreadableObjects(session, list);

  const wanted = names.filter(name => {
    const reason =
      awaited.includes(name) || !copies.some(isLiveCopyOf(name))
        ? reasonToSkip(list, name, awaited.includes(name))
        : "a node already has this data. To replace the data with a backup, name the volume or path in the command";
    if (reason) session.report(`${name} is skipped, because ${reason}`);
    return !reason;
  });
  // The user has not said that this data is no longer needed, so the command fails after it has restored the other data.
  const retired = wanted.filter(name => !awaited.includes(name) && wasRetired(list, name, wanted));
  const needed = wanted.filter(name => !retired.includes(name));
  const items = choose(list, needed, options, errors).map(backup => ({ backup, name: backup.name, to: "" }));
  for (const name of retired)
    errors.push(
      `${name} was not restored, because the cluster no longer had that data at its last backup. If you need the data, run ${restoreCommand([name], options.at, options)}`,
    );

  if (items.length > 0)
    await new Restore(session, list, options)
      .run(items, { needsAll: false })
      .catch((error: unknown) => errors.push(messageOf(error)));
  else if (options.at !== undefined)
    errors.push("nothing was restored: name the volumes whose files you want to replace");
  else if (errors.length === 0) session.report("no data is missing, so nothing was restored");
  if (errors.length > 0) throw new CommandFailed(errors.join("\n"));
}

/** Returns the backup to restore for each name. Adds to `errors` if the user has to decide, or if there is no backup. */
function choose(
  list: BackupList,
  names: readonly string[],
  options: RestoreOptions,
  errors: string[],
): Backup[] {
  return names.flatMap(name => {
    try {
      return chooseBackup(list, name, options);
    } catch (error) {
      errors.push(messageOf(error));
      return [];
    }
  });
}

/** Warns of the errors that concern no repository. `chooseBackup` decides whether an unreadable repository matters. */
function reportUnreadableObjects({ report }: Session, { errors, gaps = [] }: BackupList): void {
  for (const error of errors) if (!gaps.some(({ message }) => message === error)) report(`warning: ${error}`);
}

class Restore {
  public constructor(
    private readonly session: Session,
    private readonly list: BackupList,
    private readonly options: RestoreOptions,
  ) {}

  /**
   * Restores the items, after printing warnings and prompting before any files are replaced. Existing data is
   * replaced first, so that a service that waits for missing data starts with all its data restored.
   * @param needsAll - Whether missing data that cannot be restored refuses the whole restore. Otherwise the other
   * items are still restored.
   */
  public async run(items: readonly Item[], { needsAll }: { readonly needsAll: boolean }): Promise<void> {
    const { session, list, options } = this;
    const { copies, missed } = await inspectData(session);
    // Plan a swap, which replaces existing files with a backup, for each item that a node already has.
    const swaps: Swap[] = [];
    for (const item of items) {
      // A service may wait for its own copy, while another node has data of the same name.
      const isAwaited = !item.to && missed.some(({ name }) => name === item.name);
      swaps.push(
        ...(await this.planSwapFor(
          item,
          copies.filter(({ name }) => !isAwaited || name !== item.name),
        )),
      );
    }
    const names = items.map(({ name }) => name);
    const awaited = missed.map(({ name }) => name);
    const missing = items.filter(item => !swaps.some(({ name }) => name === item.name));

    // Let the manager check every step, tell the user how the restore affects the services, and ask for confirmation.
    const effects = await Manager.request<Effects>(session, {
      action: "check-restore",
      names,
      places: namesByHostname(swaps),
      downloads: this.downloadsOf(swaps, needsAll ? missing : [], awaited),
    });
    const warnings = [
      ...items.flatMap(({ backup }) => backupWarnings(list, backup, options)),
      ...ageWarnings(items.map(({ backup }) => backup)),
      ...(await this.mixedTimeWarnings(items, effects)),
    ];
    for (const warning of warnings) session.report(`warning: ${warning}`);
    for (const { name, disk, backup, kept } of swaps)
      session.report(
        `This replaces ${name} on ${disk.name} with the backup of ${backup.time} (${formatSize(backup)}), and restarts the services that use the data. The replaced files are kept as ${kept}.`,
      );
    if (swaps.length > 0 && !options.yes && !(await confirm()))
      throw new CommandFailed("nothing was restored");

    // Restore. `contents` describes each volume's state, and is printed if the restore stops early.
    await reportingContents(session, async contents => {
      for (const { name } of swaps) contents.set(name, "is unchanged");
      for (const { name } of missing) contents.set(name, "is not restored");
      if (swaps.length > 0)
        await replaceData(session, swaps, options, contents).catch((error: unknown) => {
          throw error instanceof DownloadFailed ? new CommandFailed(this.explain(error, items)) : error;
        });
      await this.restoreAbsentData(missing, awaited, contents);
    });
    reportMigrations(session, effects);
    reportOldPasswords(session, effects, awaited);
    // This comes last, because those hints are the usual remedies for a service that does not start.
    await requireUsers(session, names);
  }

  /** Returns the message of an error that has kept these items from being restored. */
  private explain(error: unknown, items: readonly Item[]): string {
    const node = items.find(({ to }) => to)?.to;
    const words = [...items.map(({ backup }) => backup.name), ...(node ? [node] : [])];
    return withDownloadAdvice(error, this.list, words, this.options);
  }

  /**
   * Plans the replacement of existing files, if a node has this volume or path, or a parent or child of the
   * path. Returns an empty list if there are no files to replace.
   */
  private async planSwapFor({ backup, name, to }: Item, allCopies: readonly Copy[]): Promise<Swap[]> {
    // Consider only the nodes that the Pulumi program declares, and only the node `to` if the user chose one.
    const hostnames = this.session.cluster.nodes.map(({ hostname }) => hostname);
    const copies = allCopies.filter(
      ({ hostname }) => hostnames.includes(hostname) && [hostname, ""].includes(to),
    );
    const hostsWithData = new Set<string>();
    // An abandoned copy is replaced only if the user has named its node.
    const isChosen = (copy: Copy) => to !== "" && copy.isAbandoned === true && copy.name === name;
    for (const { hostname } of copies.filter(copy => isLiveCopyOf(name)(copy) || isChosen(copy)))
      if ((await new Disk(this.session, hostname).inspect([name], false))[name]?.content !== "missing")
        hostsWithData.add(hostname);
    if (hostsWithData.size > 1)
      throw new CommandFailed(
        `several nodes have a copy of ${name}: add a node's name after the volume's name in the command`,
      );

    // If no node has the path itself, use the node that has its parent or child.
    const overlapping = copies.find(
      copy =>
        ["current", "held"].includes(copy.state) &&
        (isInside(copy.name, name) || isInside(name, copy.name)) &&
        this.list.backups.some(other => other.name === copy.name && other.node === backup.node),
    );

    const [hostname = overlapping?.hostname] = hostsWithData;
    return hostname ? [await planSwap(new Disk(this.session, hostname), backup, name, copies)] : [];
  }

  /**
   * Returns the imports that a restore will request, in their order. Leaves out a missing path that contains another
   * item, because that path is planned only once the nested path is restored.
   */
  private downloadsOf(
    swaps: readonly Swap[],
    missing: readonly Item[],
    awaited: readonly string[],
  ): Download[] {
    const hostByFormerNode = new Map<string, string>();
    return [
      ...swaps.map(({ name, kept, disk, backup }) => ({
        name: kept,
        to: disk.hostname,
        size: backup.size,
        replaces: name,
      })),
      ...innermostFirst(missing)
        .filter(item => !hasNestedPath(item, missing))
        .map(item => {
          const to = this.hostFor(item, awaited, hostByFormerNode);
          if (to) hostByFormerNode.set(item.backup.node, to);
          return { name: item.name, to, size: item.backup.size };
        }),
    ];
  }

  /**
   * Returns the hostname of the node for data that no node has, or an empty string to let the manager choose. Prefers
   * the user's node, then the node that got the former node's other data, and then the node with the former node's name.
   */
  private hostFor(
    { backup, name, to }: Item,
    awaited: readonly string[],
    hostByFormerNode: ReadonlyMap<string, string>,
  ): string {
    if (to || awaited.includes(name)) return to;
    const sameNamedHost = this.options.as
      ? undefined
      : this.session.cluster.nodes.find(node => node.name === backup.node)?.hostname;
    return hostByFormerNode.get(backup.node) ?? sameNamedHost ?? "";
  }

  /** Returns a warning if the restore would leave a service with volumes from different points in time. */
  private async mixedTimeWarnings(
    items: readonly Item[],
    { staying: notRestored }: Effects,
  ): Promise<string[]> {
    const { session, options } = this;
    const names = items.map(({ name }) => name);
    const newest = items.map(({ backup }) => backup).reduce((a, b) => (b.time > a.time ? b : a));
    // If all volumes of the services are restored, warn only if other backups are closer to each other in time.
    if (notRestored.length === 0) {
      const time = restoreCutoffTime(this.list, newest, names);
      return time === newest.time || options.as !== undefined || !isComplete(newest)
        ? []
        : [`${restoreCommand(names, time, options)} selects backups that are closer in time`];
    }

    // Otherwise suggest a command that also restores the services' other volumes.
    const list = await listBackups(session, [...names, ...notRestored], options.prefix);
    const restorable = notRestored.filter(
      name => !list.off.includes(name) && list.backups.some(backup => backup.name === name),
    );
    const allNames = [...names, ...restorable];
    const advice =
      restorable.length > 0 && options.as === undefined
        ? `. If all this data belongs together, run this instead: ${restoreCommand(allNames, restoreCutoffTime(list, newest, allNames), options)}`
        : "";

    return [
      `the services of ${names.join(", ")} also write to ${notRestored.join(", ")}, which will not be restored${advice}`,
    ];
  }

  /**
   * Restores data that no node has. Backups from the same node go to one node again. A nested path is
   * restored before its parent, so that no service sees the parent without it.
   * @param awaited - The data that a service waits for. The manager chooses the node for that data.
   */
  private async restoreAbsentData(
    items: readonly Item[],
    awaited: readonly string[],
    contents: Contents,
  ): Promise<void> {
    const { session, options } = this;
    const errors: string[] = [];
    const hostByFormerNode = new Map<string, string>();
    for (const item of innermostFirst(items)) {
      const { backup, name } = item;
      const to = this.hostFor(item, awaited, hostByFormerNode);
      try {
        // Restoring a nested path has already created its parent, whose files must then be replaced.
        const swaps = hasNestedPath(item, items)
          ? await this.planSwapFor(item, (await inspectData(session)).copies)
          : [];
        if (swaps.length > 0) await replaceData(session, swaps, options, contents);
        else {
          const partial = `may hold a part of ${backupTitle(backup)}, which no service will use. Run the restore again`;
          const hostname = await download(session, backup, name, to, options, () =>
            contents.set(name, partial),
          );
          contents.set(name, `holds ${backupTitle(backup)}`);
          hostByFormerNode.set(backup.node, hostname);
          session.report(`${name} is on ${nodeOf(session.cluster, hostname).name}`);
        }
      } catch (error) {
        errors.push(this.explain(error, [item]));
      }
    }
    if (errors.length > 0) throw new CommandFailed(errors.join("\n"));
  }
}

/**
 * Prints the commands that may be database migrations, which the user may have to repeat after a restore: the
 * services that run only once (one-offs), and the `pre_start` hooks.
 */
function reportMigrations({ report }: Session, { oneOffs, withPreStart }: Effects): void {
  const commands = [
    ...oneOffs.map(name => `digitalocean-swarm run ${name}`),
    ...withPreStart.map(
      name => `digitalocean-swarm exec ${name} COMMAND, for each command of its \`pre_start\``,
    ),
  ];
  if (commands.length > 0)
    report(
      [
        "If the backup is older than your last migration, run that migration again. A deployment does not repeat these commands:",
        ...commands,
      ].join("\n  "),
    );
}

/** A database keeps its passwords in its data, but its clients get theirs from the stack. */
function reportOldPasswords({ report }: Session, effects: Effects, awaited: readonly string[]): void {
  // A service that waits for its data may not be in the swarm yet, and may be a database.
  const names = [...effects.databaseData, ...effects.withoutWriters.filter(name => awaited.includes(name))];
  if (names.length > 0)
    report(
      `If you have changed a database's password since the backup of ${names.join(", ")}, the restored database may have the old password, and refuse its clients. Then enter the current password in the database again: see "A database password" in docs/recipes.md`,
    );
}
