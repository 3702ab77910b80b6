/** Inspects a host over SSH. */
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { printable } from "../../components/common/advice";
import type { Problem } from "../../components/common/problem";
import { type Inventory, parseInventory } from "../remote/inventory";
import type { Ssh } from "../remote/ssh";
import type { EngineInfo } from "./engine-objects";
import { parseTaskSockets, type TaskView } from "./listeners";
import { parseUsage, type Usage } from "./usage";

const SCRIPT = [
  "../../components/scripts/shared/whole.sh",
  "../../components/scripts/shared/disk-problems.sh",
  "../../components/scripts/shared/engine.sh",
  "../remote/scripts/inventory.sh",
  "scripts/engine.sh",
  "scripts/inspect.sh",
]
  .map(file => readFileSync(path.join(__dirname, file), "utf8"))
  .join("");
/**
 * The timeout for inspecting one host. It is long because, on a manager without a leader, each Docker API request needs 20 s
 * to fail.
 */
const SECONDS = 120;

/** Begins the error of a host that has accepted the login, but has not run the script. */
export const COMMAND_REFUSED = "the login succeeded, but no command ran";

/** The systemd unit of a Docker engine that cannot start. */
export interface EngineUnit {
  readonly state: "failed" | "masked";
  /** The error with which Docker last ended. */
  readonly error: string;
  /** The functions in the stack trace of that error, if Docker has panicked. */
  readonly stack: string;
}

/** The state of a host, as it was found over SSH. */
export interface HostView {
  /** Missing if the Docker engine does not respond. */
  readonly engine?: EngineInfo;
  /** Set if the Docker engine does not respond because its unit cannot start. */
  readonly engineUnit?: EngineUnit;
  /** The folder in which Docker stores its data. */
  readonly dataRoot?: string;
  /** What the host has lost of the settings with which Docker lets containers connect to the outside. */
  readonly lostRules?: "forwarding" | "nat" | "filter";
  /** Why those settings could not be checked. */
  readonly uncheckedRules?: string;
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
  /** Whether the host has all parts of the tunnel for encrypted overlay networks. */
  readonly hasTunnel?: boolean;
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
  // A shell such as nologin explains itself on stdout.
  if (code !== 0) throw new Error(`${COMMAND_REFUSED}: ${lastLine(stderr) || lastLine(printed)}`);

  // Each line is `KEY<tab>VALUE`. A value is either `TOTAL FREE` in KiB, rows separated by `;`, or text.
  const fields = parseFields(printed);
  const share = (key: string): Share => fromKib((fields.get(key) ?? "").trim().split(/\s+/));
  const rows = (key: string) =>
    (fields.get(key) ?? "")
      .split(";")
      .filter(Boolean)
      .map(line => line.trim().split(/\s+/));

  const text = (key: string) => printable(fields.get(key) ?? "");
  const unitState = fields.get("engine-unit") as EngineUnit["state"] | undefined;

  const pem = Buffer.from(fields.get("certificate") ?? "", "base64").toString();
  return {
    engine: json(fields, "info") as EngineInfo | undefined,
    engineUnit: unitState && { state: unitState, error: text("engine-error"), stack: text("engine-stack") },
    dataRoot: text("data-root"),
    lostRules: fields.get("lost-rules") as HostView["lostRules"],
    uncheckedRules: text("unchecked-rules") || undefined,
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
    hasTunnel: fields.has("tunnel"),
    ...(pem === "" ? {} : { certificate: validityPeriod(new X509Certificate(pem)) }),
  };
}

function lastLine(output: string): string {
  return printable(output.trim().split("\n").at(-1) ?? "");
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
