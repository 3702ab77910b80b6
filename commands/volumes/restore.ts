/** `volumes restore`. Data arrives by the rules of an import, and replaces existing data only once it is verified. */
import { nodeOf } from "../cluster";
import { CommandFailed, messageOf } from "../process";
import { confirm } from "../prompt";
import { type Backup, type BackupList, listBackups, sizeOf } from "./backups";
import { Disk, type Session } from "./disk";
import { inspectData } from "./list";
import { awaitStop, type Hold, Manager, reportCompleted } from "./manager";

const DAY_MS = 86_400_000;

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

/** Returns the last second of a day, a minute or a second in UTC, as an ISO time. */
export function parseTime(text: string): string {
  const [, day, minute = "23:59", second = ":59"] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?Z?)?$/i.exec(text.trim()) ?? [];
  const time = `${day ?? ""}T${minute}${second}`;
  if (Number.isNaN(Date.parse(`${time}Z`)) || !new Date(`${time}Z`).toISOString().startsWith(time))
    throw new CommandFailed(`--at: "${text}" is not a time in UTC, such as 2026-12-24 or 2026-12-24T18:00`);
  return `${time}Z`;
}

/** Returns the newest backup that the options allow. @throws CommandFailed if there is none, or the choice is not obvious. */
export function chooseBackup(
  { backups, prefix }: BackupList,
  name: string,
  { at, from }: RestoreOptions,
): Backup {
  const listed = "`digitalocean-swarm volumes backups` lists the backups";
  const found = backups.filter(
    backup =>
      backup.name === name && backup.node === (from ?? backup.node) && backup.time <= (at ?? backup.time),
  );
  const newest = found.at(-1);
  if (!newest)
    throw new CommandFailed(
      `there is no backup of ${name}${from ? ` from ${from}` : ""}${at ? ` until ${at}` : ""} under ${prefix}; ${listed}`,
    );
  const nodes = new Set(new Map(found.map(({ repository, node }) => [repository, node])).values());
  if (nodes.size > 1)
    throw new CommandFailed(`${[...nodes].join(" and ")} each had their own ${name}: choose one with --from`);
  const withFiles = found.findLast(({ size }) => size > 0) ?? newest;
  if (withFiles !== newest && at === undefined)
    throw new CommandFailed(
      `the newest backup of ${name} is empty. To get the last one with files, run \`digitalocean-swarm volumes restore ${name} --at ${withFiles.time}\`; ${listed}`,
    );
  return newest;
}

/** Restores one volume or path. If it has files, asks first, and keeps them under another name. */
export async function restore(
  session: Session,
  name: string,
  node: string | undefined,
  options: RestoreOptions,
): Promise<void> {
  const [list, { copies }] = await Promise.all([
    listBackups(session, name, options.prefix),
    inspectData(session),
  ]);
  if (list.errors.length > 0) throw new CommandFailed(list.errors.join("\n"));
  const backup = chooseBackup(list, name, options);
  const [target, to] = [options.as ?? name, node === undefined ? "" : nodeOf(session.cluster, node).hostname];
  const present = copies.filter(
    copy => copy.name === target && copy.state === "current" && [copy.hostname, ""].includes(to),
  );
  if (present.length > 1)
    throw new CommandFailed(`several nodes have a ${target}: name the node after the volume`);
  // The import decides about a copy on a node that the program no longer has.
  const holder = session.cluster.nodes.find(({ hostname }) => hostname === present[0]?.hostname);
  const disk = holder && new Disk(session, holder.hostname);
  if (disk && (await disk.inspect([target], false))[target]?.content !== "missing")
    await replaceData(session, backup, target, disk, options);
  else await download(session, backup, target, to, options);
}

/** Restores all data that has a backup and that no node has. Data that shared a node does so again. */
export async function restoreMissing(session: Session, options: RestoreOptions): Promise<void> {
  if (options.as !== undefined) throw new CommandFailed("--as needs the name of the volume to restore");
  const [list, { copies, missed }] = await Promise.all([
    listBackups(session, "", options.prefix),
    inspectData(session),
  ]);
  const awaited = new Set(missed.map(({ name }) => name));
  const isPresent = (name: string) =>
    copies.some(
      copy =>
        ["current", "held"].includes(copy.state) &&
        (copy.name === name ||
          Object.values(copy.patterns ?? {}).some(pattern => new RegExp(pattern).test(name))),
    );
  const newest = new Map(
    list.backups.filter(({ name }) => !isPresent(name)).map(({ name, time }) => [name, Date.parse(time)]),
  );
  const [errors, places] = [[...list.errors], new Map<string, string>()];
  if (list.backups.length === 0)
    errors.push(`there is no backup under ${list.prefix}; for those of another cluster, add --prefix`);
  else if (newest.size + awaited.size === 0)
    session.report("no data is missing. To replace existing data, name its volume");
  for (const name of new Set([...awaited, ...newest.keys()])) {
    if (!awaited.has(name) && (newest.get(name) ?? 0) < Math.max(...newest.values()) - DAY_MS) {
      session.report(
        `${name} is skipped, because its backups ended earlier than the others. To restore it, name it`,
      );
      continue;
    }
    try {
      const backup = chooseBackup(list, name, options);
      const namesake = session.cluster.nodes.find(node => node.name === backup.node)?.hostname;
      const to = awaited.has(name) ? "" : (places.get(backup.node) ?? namesake ?? "");
      places.set(backup.node, await download(session, backup, name, to, options));
    } catch (error) {
      errors.push(messageOf(error));
    }
  }
  if (errors.length > 0) throw new CommandFailed(errors.join("\n"));
}

/** Imports a backup as `name`, and returns the hostname of its node. @param to - A hostname, or empty to let the manager choose. */
function download(
  session: Session,
  backup: Backup,
  name: string,
  to: string,
  { prefix = "" }: RestoreOptions,
): Promise<string> {
  return Manager.with(session, { action: "import", name, to }, async manager => {
    const node = nodeOf(session.cluster, (await manager.answer<{ to: string }>()).to);
    reportCompleted(session, (await manager.answer<Pick<Hold, "completed">>("go")).completed);
    session.report(`restoring ${backup.name} of ${backup.time} (${sizeOf(backup)})`);
    await Manager.request(session, { action: "fetch", backup, name, prefix }, node.name).catch(
      (error: unknown) => {
        throw new CommandFailed(
          `${name} was not restored: ${messageOf(error)}\nTry again, or choose an earlier backup with --at`,
        );
      },
    );
    await manager.answer("done");
    session.report(`${name} is on ${node.name}`);
    return node.hostname;
  });
}

async function replaceData(
  session: Session,
  backup: Backup,
  name: string,
  disk: Disk,
  options: RestoreOptions,
): Promise<void> {
  const kept = `${name}-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "")}`;
  session.report(
    `This replaces ${name} on ${disk.name} with the backup of ${backup.time} (${sizeOf(backup)}), and restarts its services. Its present files are kept as ${kept}.`,
  );
  if (!options.yes && !(await confirm())) throw new CommandFailed("nothing was restored");
  await download(session, backup, kept, disk.hostname, options);
  const unchanged = (error: unknown) => {
    throw new CommandFailed(`${messageOf(error)}\n${name} is unchanged, and the backup is in ${kept}`);
  };
  await Manager.with(
    session,
    { action: "export", name, source: disk.hostname, stop: true },
    async manager => {
      const { hold } = await manager.answer<{ hold?: Hold }>().catch(unchanged);
      if (hold) await awaitStop(session, disk, [name], hold).catch(unchanged);
      await Manager.request(session, { action: "swap", first: name, second: kept }, disk.name);
      if (hold) await manager.finish();
    },
  );
  session.report(
    `${name} is restored, and its services are starting. To delete its former files: digitalocean-swarm volumes remove ${kept}`,
  );
}
