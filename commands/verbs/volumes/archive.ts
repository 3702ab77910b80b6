/** `volumes export` and `volumes import`, which write a tar archive to stdout and read one from stdin. */
import { Readable, type Writable } from "node:stream";
import { finished } from "node:stream/promises";

import { CommandFailed, messageOf } from "../../common/process";
import { nodeOf } from "../../pulumi/cluster";
import { Disk, FilesChanged } from "../../remote/disk";
import { Manager } from "../../remote/manager";
import type { Session } from "../../remote/session";
import { CONTROL } from "../../remote/ssh-files";
import { ANONYMOUS, findAnonymous } from "./list";
import { awaitStop, reportCompleted, type VolumeLock } from "./lock";
import { awaitUsers, requireUsers } from "./start";
import { openTar } from "./tar-input";
import { archiveOutput, transfer } from "./transfer";

/** Options of `volumes export`. */
export interface ExportOptions {
  /** The node to export from, if the volume or path exists on several nodes. It need not be in a swarm. */
  readonly from?: string;
  /** Whether to stop the services that use the data during the export. */
  readonly stop?: boolean;
}

/**
 * Writes the content of a volume or host path to `out`, as a tar archive. With `stop`, nothing writes to the
 * data during the export. Otherwise warns about the services that may write to the data, and fails after the
 * transfer if files have changed.
 * @param requested - A volume's name, a path, or the beginning of an anonymous volume's name.
 * @param earlier - The archive with files that this export will replace, if any. An empty export then fails.
 */
export async function exportData(
  session: Session,
  requested: string,
  { from, stop = false }: ExportOptions,
  out: Writable,
  earlier: string | undefined,
): Promise<void> {
  const { cluster, report } = session;
  const hostname = from === undefined ? "" : nodeOf(cluster, from).hostname;
  const { name, hostname: source } = (await findAnonymous(session, requested, hostname)) ?? {
    name: requested,
    hostname,
  };

  const protectEarlierArchive = async (origin: Disk, when = "") => {
    if (earlier !== undefined && (await origin.run("first_file", name)) === "")
      throw new CommandFailed(
        `${requested} on ${origin.name} has no files${when}, and its export would replace ${earlier}, which has files. Nothing was exported. If you want an empty archive, export to another file`,
      );
  };

  const send = async (origin: Disk, writers: readonly string[], paused: readonly string[] = []) => {
    if (writers.length > 0)
      report(
        `warning: ${writers.join(", ")} may write to ${requested} during the export. For a database, ${ANONYMOUS.test(name) ? "" : "add --stop or "}make a dump`,
      );

    const sending = origin.start("send", name, ...paused);
    // A rescue may have no better copy, so the archive is completed first.
    const changes: FilesChanged[] = [];
    const done = sending.done.catch((error: unknown) => {
      if (!(error instanceof FilesChanged)) throw error;
      changes.push(error);
    });
    await transfer({ ...sending, done }, archiveOutput(out), bytes =>
      report(`exporting ${requested} from ${origin.name}: ${bytes}`),
    );

    const [changed] = changes;
    const advice = stop || ANONYMOUS.test(name) ? "Stop whatever writes to the files" : "Add --stop";
    if (changed)
      throw new CommandFailed(
        `${changed.message}, so the archive may be inconsistent, and a database in it may be damaged. The whole archive was written, but do not replace an earlier archive with it. ${advice}, and export again`,
      );
  };

  // No manager can stop the services of a node outside a working swarm, so pause its containers instead.
  if (source && !(await isReadyInSwarm(session, source))) {
    const origin = new Disk(session, source);
    const writers = await writingContainers(origin, name);
    await protectEarlierArchive(origin);
    report(
      `${origin.name} is not a ready node of the swarm, so ${requested} is read directly from that host's disk`,
    );
    if (stop && writers.length > 0) report(`pausing ${writers.join(", ")}`);
    return stop ? send(origin, [], writers) : send(origin, writers);
  }

  await Manager.with(session, { action: "export", name, source, stop }, async manager => {
    const plan = await manager.response<{ from: string; writers: string[]; stopsServices?: true }>();
    const origin = new Disk(session, plan.from);
    await protectEarlierArchive(origin);
    if (!plan.stopsServices) return send(origin, plan.writers);

    // The manager stops the services after "go", and starts them again at `finish`.
    await awaitStop(session, origin, [name], await manager.response<VolumeLock>("go"));
    // A service may delete its last file, such as a lock file, when it stops.
    await protectEarlierArchive(origin, " while its services are stopped");
    await send(origin, plan.writers);
    await manager.finish();

    // The export has changed no data, and often rescues that of a broken service, so a script must go on.
    const problem = await awaitUsers(session, [name]);
    if (problem) report(`warning: the archive is complete, but ${problem}`);
  });
}

/** Returns whether the control endpoint leads to a working swarm in which a host is ready. */
async function isReadyInSwarm({ ssh, report }: Session, hostname: string): Promise<boolean> {
  try {
    const { stdout } = await ssh.bash(
      CONTROL,
      "timeout 30 docker node ls --format '{{.Hostname}} {{.Status}}'",
      [],
      { seconds: 90 },
    );
    return stdout.split("\n").includes(`${hostname} Ready`);
  } catch (error) {
    report(`warning: the control endpoint does not respond: ${messageOf(error)}`);
    return false;
  }
}

/** Returns the containers that write to a volume or path. @throws CommandFailed if the host has no such data to export. */
async function writingContainers(origin: Disk, name: string): Promise<string[]> {
  const { content, containers = [] } = (await origin.inspect([name], false))[name] ?? {};
  if (content === "missing")
    throw new CommandFailed(
      `${name} does not exist on ${origin.name}, whose volumes are: ${(await origin.inventory()).volumes.join(", ") || "none"}`,
    );
  if (content === "file" || (content === "device" && containers.length === 0))
    throw new CommandFailed(
      `${name} on ${origin.name} is a single file, or a device that is not mounted. Copy the data by hand with \`digitalocean-swarm ssh ${origin.name}\``,
    );
  return [...new Set(containers.filter(({ writes }) => writes).map(container => container.name))];
}

/** @throws CommandFailed unless new data can have this name. */
export function requireDataName(name: string): void {
  if (!/^(\/.|[a-z\d][\w.-]+$)/i.test(name))
    throw new CommandFailed(`"${name}" is neither a path nor a volume's name, such as shop_rows`);
}

/**
 * Creates a volume or a path from a tar archive, optionally gzipped. The node label that records the data's location is
 * written only after the import is complete.
 */
export async function importData(
  session: Session,
  name: string,
  to: string | undefined,
  input: Readable,
): Promise<void> {
  const { cluster, report } = session;
  requireDataName(name);
  const request = {
    action: "import",
    is_upload: true,
    name,
    to: to === undefined ? "" : nodeOf(cluster, to).hostname,
  } as const;

  // The manager checks twice: at once, and again after the wait for the archive, which may be long.
  await Manager.request(session, request);
  const archive = await openTar(input, report);
  await Manager.with(session, request, async manager => {
    // The manager chooses the node, prepares the import after "go", and records the data's location after "done".
    const plan = await manager.response<{ to: string }>();
    const target = new Disk(session, plan.to);
    reportCompleted(session, (await manager.response<Pick<VolumeLock, "completed">>("go")).completed);
    const stdout = Readable.from(archive, { objectMode: false });
    const from = { stdout, done: finished(stdout), kill: () => void input.destroy() };
    await transfer(from, target.start("receive", name), bytes =>
      report(`importing ${name} to ${target.name}: ${bytes}`),
    ).catch((error: unknown) => {
      throw new CommandFailed(
        `${messageOf(error)}\nNo service will use the partially imported data. Import ${name} again`,
      );
    });

    await manager.response("done");
    report(`${name} is on ${target.name}`);
  }).finally(() => input.destroy());
  await requireUsers(session, [name]);
}
