/** Finds out where a cluster's data is. */
import type { Cluster } from "../cluster";
import { eachOf, messageOf } from "../process";
import type { Ssh } from "../ssh";
import { bytesText, table } from "../table";
import { Disk, type Session } from "./disk";
import { Manager } from "./manager";

/** The number of hosts that are asked at the same time. */
const AT_A_TIME = 24;

/** A volume or a path on one node. */
export interface Copy {
  readonly name: string;
  readonly hostname: string;
  readonly nodeId: string;
  /** The services that write to it. */
  readonly services: readonly string[];
  /** `held`: its services are stopped for a copy. `old`: it was moved away. `incomplete`: a move or an import has not ended. */
  readonly state: "current" | "held" | "old" | "incomplete";
  /** Whether all its services are pinned to it. */
  readonly isPinned: boolean;
  /** Whether it is on a block volume. */
  readonly outlivesNode: boolean;
  /** Whether it keeps its node from leaving. */
  readonly holdsNode: boolean;
  /** Whether `deleteData` names it. */
  readonly mayBeDeleted: boolean;
}

/** The data of a swarm, as its managers know it. */
export interface DataView {
  readonly copies: readonly Copy[];
  /** The data that services wait for, as no node has it. */
  readonly missed: readonly { readonly name: string; readonly services: readonly string[] }[];
}

/** A copy with what its host says of it. */
export interface MeasuredCopy extends Copy {
  /** Its bytes on the disk, or why they are not known. */
  readonly size: number | string;
}

/** Asks a manager, by default the one at the control endpoint. */
export function lookAtData(ssh: Ssh, host?: string): Promise<DataView> {
  return Manager.with(ssh, { action: "look" }, manager => manager.answer<DataView>(), host);
}

/** Asks the hosts for the sizes, too. */
export async function listData(
  session: Session,
): Promise<DataView & { readonly copies: readonly MeasuredCopy[] }> {
  const { copies, missed } = await lookAtData(session.ssh);
  const sizes = new Map<Copy, number | string>();
  await eachOf([...new Set(copies.map(({ hostname }) => hostname))], AT_A_TIME, async hostname => {
    const here = copies.filter(copy => copy.hostname === hostname);
    try {
      const lines = (await new Disk(session, hostname).run("sizes", ...here.map(({ name }) => name))).split(
        "\n",
      );
      here.forEach((copy, i) =>
        sizes.set(copy, /^\d+$/.test(lines[i] ?? "") ? Number(lines[i]) : (lines[i] ?? "")),
      );
    } catch (error) {
      session.report(`warning: ${messageOf(error)}`);
    }
  });
  return { copies: copies.map(copy => ({ ...copy, size: sizes.get(copy) ?? "unknown" })), missed };
}

const STATES = { current: "", held: "being copied", old: "old copy", incomplete: "incomplete copy" };

/** Formats data as a table. @param measure - The head and the cells of a column on its size. */
export function dataTable<One extends Copy>(
  nodes: readonly Pick<Cluster["nodes"][number], "name" | "hostname">[],
  { copies, missed }: { readonly copies: readonly One[]; readonly missed: DataView["missed"] },
  [head, measure]: readonly [string, (copy: One) => string],
): string {
  const rows = copies.map(copy => [
    copy.name,
    nodes.find(({ hostname }) => hostname === copy.hostname)?.name ?? copy.hostname,
    measure(copy),
    copy.services.join(", "),
    copy.outlivesNode ? "yes" : "no",
    STATES[copy.state] || (copy.isPinned ? "" : "not pinned"),
  ]);
  const gone = missed.map(({ name, services }) => [
    name,
    "none",
    "",
    services.join(", "),
    "",
    "its node is gone",
  ]);
  return table(["DATA", "NODE", head, "SERVICES", "OUTLIVES NODE", "NOTE"], [...rows, ...gone]);
}

/** Formats what `volumes` prints. */
export function listText(
  { nodes }: Cluster,
  data: { readonly copies: readonly MeasuredCopy[] } & Pick<DataView, "missed">,
): string {
  if (data.copies.length + data.missed.length === 0) return "No service has data on a node.\n";
  return `${dataTable(nodes, data, ["SIZE", ({ size }) => (typeof size === "number" ? bytesText(size) : size)])}\n`;
}
