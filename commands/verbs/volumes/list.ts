/** Lists the volumes and host paths in which a cluster's services store data, and the node that has each. */
import { CommandFailed, eachOf, messageOf } from "../../common/process";
import { bytesText, table } from "../../common/table";
import { findWrittenFiles } from "../../inspect/containers";
import type { AnonymousVolume, Copy, DataView } from "../../inspect/data";
import { type Cluster, hostsOf } from "../../pulumi/cluster";
import { Disk } from "../../remote/disk";
import { expandNameTemplates, type Inventories, type Inventory } from "../../remote/inventory";
import { Manager } from "../../remote/manager";
import type { Session } from "../../remote/session";

/** The number of hosts that are queried in parallel. */
const AT_A_TIME = 24;
/** Matches the full name of an anonymous volume, or the shortened name that is printed in tables. */
export const ANONYMOUS = /^[\da-f]{12,64}$/;
const GENERATED_NAME = /^[\da-f]{64}$/;

/** A volume or path with its size in bytes, or with the reason why the size is not known. */
type Measured<Data> = Data & { readonly size: number | string };

/** The result of the `volumes` command: the cluster's volumes and host paths, with their nodes and sizes. */
export interface DataList extends Pick<DataView, "missed" | "notBackedUp"> {
  readonly copies: readonly Measured<Copy>[];
  readonly anonymous: readonly Measured<AnonymousVolume>[];
}

/** Queries a manager for the volumes and paths that are recorded in node labels. */
export function inspectData(session: Session): Promise<DataView> {
  return Manager.request(session, { action: "look" });
}

/**
 * Lists the volumes and paths that are recorded in node labels. Also queries the hosts for sizes and for anonymous volumes.
 */
export async function listData(session: Session): Promise<DataList> {
  const [view, inventories] = await Promise.all([inspectData(session), fetchInventories(session)]);
  const copies = expandNameTemplates(view.copies, inventories);
  const anonymous = await listAnonymous(session, inventories);
  const sizes = new Map<Copy | AnonymousVolume, number | string>();
  await eachOf([...inventories.keys()], AT_A_TIME, async hostname => {
    const dataOnHost = [...copies, ...anonymous].filter(data => data.hostname === hostname);
    if (dataOnHost.length === 0) return;

    try {
      const printed = await new Disk(session, hostname).run("sizes", ...dataOnHost.map(({ name }) => name));
      const lines = printed.split("\n").map(line => (/^\d+$/.test(line) ? Number(line) : line));
      dataOnHost.forEach((data, i) => sizes.set(data, lines[i] ?? "unknown"));
    } catch (error) {
      session.report(`warning: ${messageOf(error)}`);
    }
  });

  const measured = <Data extends Copy | AnonymousVolume>(data: Data) => ({
    ...data,
    size: sizes.get(data) ?? "unknown",
  });

  const { missed, notBackedUp } = view;
  return { copies: copies.map(measured), missed, notBackedUp, anonymous: anonymous.map(measured) };
}

/** Returns the anonymous volumes in which tasks have written files, and reports where the search was incomplete. */
async function listAnonymous(
  session: Session,
  inventories: Inventories,
): Promise<readonly AnonymousVolume[]> {
  const names = [...inventories.values()].flatMap(({ volumes }) => volumes);
  if (!names.some(name => GENERATED_NAME.test(name))) return [];

  const { files, anonymous } = await findWrittenFiles(session);
  for (const line of files.unchecked) session.report(`note: ${line}`);
  return anonymous.volumes;
}

/** Returns the list of Docker volumes on each host that responds, keyed by hostname. */
async function fetchInventories(
  session: Session,
  hostnames = hostsOf(session.cluster).map(({ hostname }) => hostname),
): Promise<Map<string, Inventory>> {
  const inventories = new Map<string, Inventory>();
  await eachOf(hostnames, AT_A_TIME, async hostname => {
    try {
      inventories.set(hostname, await new Disk(session, hostname).inventory());
    } catch (error) {
      session.report(`warning: ${messageOf(error)}`);
    }
  });
  return inventories;
}

/**
 * Finds the anonymous volume whose name begins with `start`.
 * @param from - The hostname of the volume's node, or empty to search all nodes.
 */
export async function findAnonymous(
  session: Session,
  start: string,
  from: string,
): Promise<{ name: string; hostname: string } | undefined> {
  if (!ANONYMOUS.test(start)) return undefined;

  const matches = [...(await fetchInventories(session, from ? [from] : undefined))].flatMap(
    ([hostname, { volumes }]) =>
      volumes
        .filter(name => GENERATED_NAME.test(name) && name.startsWith(start))
        .map(name => ({ name, hostname })),
  );
  if (matches.length > 1)
    throw new CommandFailed(
      `several volumes begin with ${start}: give the full name, and select the node with --from`,
    );
  return matches[0];
}

type Nodes = readonly Pick<Cluster["nodes"][number], "name" | "hostname">[];

/** Returns the node name for a hostname, or the hostname itself if the Pulumi program does not declare that node. */
export function nodeName(nodes: Nodes, hostname: string): string {
  return nodes.find(node => node.hostname === hostname)?.name ?? hostname;
}

const STATE_NOTES = { current: "", held: "being copied", old: "old copy", incomplete: "incomplete copy" };

function noteOn(copy: Copy): string {
  if (copy.isAbandoned) return "abandoned copy";
  return (
    STATE_NOTES[copy.state] || (copy.isPinned ? (copy.spare ?? copy.backup?.warning ?? "") : "not pinned")
  );
}

/**
 * Formats volumes and paths as a table. The last argument defines the size column: its heading, and a function that returns
 * each cell.
 */
export function dataTable<Listed extends Copy>(
  nodes: Nodes,
  {
    copies,
    missed,
    notBackedUp = [],
  }: { readonly copies: readonly Listed[] } & Pick<DataView, "missed" | "notBackedUp">,
  [head, measure]: readonly [string, (copy: Listed) => string],
): string {
  const rows = copies.map(copy => [
    copy.name,
    nodeName(nodes, copy.hostname),
    measure(copy),
    copy.services.join(", "),
    copy.outlivesNode ? "yes" : "no",
    backupText(copy),
    noteOn(copy),
  ]);

  const gone = missed.map(({ name, services }) => [
    name,
    "none",
    "",
    services.join(", "),
    "",
    "",
    "its node is gone or has lost it",
  ]);

  const global = notBackedUp.map(({ name, service }) => [
    name,
    "each",
    "",
    service,
    "",
    "not backed up",
    "its service is global",
  ]);

  return table(
    ["DATA", "NODE", head, "SERVICES", "SURVIVES NODE LOSS", "LAST BACKUP", "NOTE"],
    [...rows, ...gone, ...global],
  );
}

function backupText({ backup }: Copy): string {
  if (!backup?.last) return backup?.state ?? "";
  return backup.state === "good" ? backup.last : `${backup.last}, then ${backup.state}`;
}

/** Formats anonymous volumes as a table. The SIZE column is omitted if no volume has a size. */
export function anonymousTable(
  nodes: Nodes,
  volumes: readonly (AnonymousVolume & { readonly size?: number | string })[],
): string {
  const rows = volumes.map(({ name, hostname, size = "", service, path, isCurrent }) => [
    name.slice(0, 12),
    nodeName(nodes, hostname),
    sizeText(size),
    service,
    path,
    isCurrent ? "current" : "earlier",
  ]);
  return table(["ANONYMOUS VOLUME", "NODE", "SIZE", "SERVICE", "PATH", "TASK"], rows);
}

const sizeText = (size: number | string) => (typeof size === "number" ? bytesText(size) : size);

/** Formats the result of the `volumes` command as text. */
export function listText({ nodes }: Cluster, data: DataList): string {
  const tables = [
    ...(data.copies.length + data.missed.length + (data.notBackedUp?.length ?? 0) > 0
      ? [dataTable(nodes, data, ["SIZE", ({ size }) => sizeText(size)])]
      : []),
    ...(data.anonymous.length > 0 ? [anonymousTable(nodes, data.anonymous)] : []),
  ];
  return `${tables.join("\n\n") || "No service has data on a node."}\n`;
}
