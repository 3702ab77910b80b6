/** Inspects a host over SSH. */
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import type { Problem } from "../../components/common/problem";
import { type Inventory, parseInventory } from "../remote/inventory";
import type { Ssh } from "../remote/ssh";
import type { EngineInfo } from "./engine-objects";
import { parseTaskSockets, type TaskView } from "./listeners";
import { parseUsage, type Usage } from "./usage";

const SCRIPT = [
  "../../components/scripts/shared/whole.sh",
  "../../components/scripts/shared/disk-problems.sh",
  "../remote/scripts/inventory.sh",
  "scripts/inspect.sh",
]
  .map(file => readFileSync(path.join(__dirname, file), "utf8"))
  .join("");
/**
 * The timeout for inspecting one host. It is long because, on a manager without a leader, each Docker API request needs 20 s
 * to fail.
 */
const SECONDS = 120;

/** The state of a host, as it was found over SSH. */
export interface HostView {
  /** Missing if the Docker engine does not respond. */
  readonly engine?: EngineInfo;
  /** The total and free space of the file system that Docker stores its data on. */
  readonly disk: Share;
  /** The total and free space of the file system that Docker's volumes are on. */
  readonly volumesDisk: Share;
  /** The host's block volumes. `share` is missing for a volume that is not mounted. */
  readonly mounts: readonly { readonly folder: string; readonly share?: Share }[];
  /** The problems of its disks and backups. */
  readonly problems: readonly Problem[];
  /** The IDs of the containers in which the kernel has killed a process for lack of memory. */
  readonly outOfMemory: readonly string[];
  /** The total and the available memory. */
  readonly memory: Share;
  /** The containers of the tasks on this host. */
  readonly tasks: readonly TaskView[];
  /** By the ID of the container. */
  readonly usage: ReadonlyMap<string, Usage>;
  readonly inventory: Inventory;
  /**
   * What is wrong with the host's provisioning, worded to follow the node's name in a message: "has not finished its first
   * boot ...". Empty if the host is fully provisioned.
   */
  readonly lacking: string;
  /** The period in which the node's certificate is valid. Missing if it has none. */
  readonly certificate?: { readonly from: Date; readonly to: Date };
}

/** The total and the free amount of a resource: bytes of a disk or of memory. */
export interface Share {
  readonly total: number;
  readonly free: number;
}

/** Runs inspect.sh on a node, and parses the state of its Docker engine, disks, memory and containers. */
export async function inspectHost(ssh: Ssh, name: string): Promise<HostView> {
  const { code, stdout: printed, stderr } = await ssh.bash(name, SCRIPT, [name], { seconds: SECONDS });
  if (code !== 0) throw new Error(stderr.trim());

  // Each line is `KEY<tab>VALUE`. A value is either `TOTAL FREE` in KiB, rows separated by `;`, or text.
  const fields = parseFields(printed);
  const share = (key: string): Share => fromKib((fields.get(key) ?? "").trim().split(/\s+/));
  const rows = (key: string) =>
    (fields.get(key) ?? "")
      .split(";")
      .filter(Boolean)
      .map(line => line.trim().split(/\s+/));

  const pem = Buffer.from(fields.get("certificate") ?? "", "base64").toString();
  return {
    engine: json(fields, "info") as EngineInfo | undefined,
    disk: share("disk"),
    volumesDisk: share("volumes-disk"),
    mounts: rows("mounts").map(([folder = "", ...kib]) => ({
      folder,
      ...(kib.length > 0 ? { share: fromKib(kib) } : {}),
    })),
    // The last two fields of a `problem` line are the description and the fix.
    problems: [...printed.matchAll(/^problem\t.*\t(.*)\t(.*)/gm)].map(([, what = "", todo = ""]) => ({
      about: name,
      what,
      todo,
    })),
    outOfMemory: rows("out-of-memory").flat(),
    memory: share("memory"),
    tasks: parseTaskSockets(fields.get("tasks") ?? ""),
    usage: parseUsage(printed),
    inventory: parseInventory(printed),
    lacking: fields.get("lacking") ?? "",
    ...(pem === "" ? {} : { certificate: validityPeriod(new X509Certificate(pem)) }),
  };
}

/** Converts a total and a free amount from KiB to bytes. */
function fromKib([total = "0", free = "0"]: readonly string[]): Share {
  return { total: Number(total) * 1024, free: Number(free) * 1024 };
}

/** Parses lines that consist of a name, a tab and a value. */
function parseFields(printed: string): ReadonlyMap<string, string> {
  const lines = printed.split("\n");
  return new Map(lines.map(line => [line.split("\t", 1)[0] ?? "", line.slice(line.indexOf("\t") + 1)]));
}

function json(fields: ReadonlyMap<string, string>, name: string): unknown {
  const text = fields.get(name);
  return text ? JSON.parse(text) : undefined;
}

function validityPeriod({ validFrom, validTo }: X509Certificate): { from: Date; to: Date } {
  return { from: new Date(validFrom), to: new Date(validTo) };
}
