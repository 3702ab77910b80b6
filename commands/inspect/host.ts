/** Inspects a host over SSH. */
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { printable } from "../../components/common/advice";
import type { Problem } from "../../components/common/problem";
import { type Inventory, parseInventory } from "../remote/inventory";
import { HostError, type Ssh } from "../remote/ssh";
import { parseEngineInfo, quotable } from "./engine-info";
import type { EngineInfo } from "./engine-objects";
import { parseTaskSockets, type TaskView } from "./listeners";
import { type MemoryKill, parseMemoryKills } from "./memory-kills";
import { parseUsage, type Usage } from "./usage";

const SCRIPT = [
  "../../nodes-program/src/shared/whole.sh",
  "../../nodes-program/src/shared/disk-problems.sh",
  "../../nodes-program/src/shared/engine.sh",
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

/** The systemd unit of a Docker engine that does not run. */
export interface EngineUnit {
  readonly state: "failed" | "masked" | "stopped";
  /** The error with which Docker last ended. */
  readonly error: string;
  /** The functions in the stack trace of that error, if Docker has panicked. */
  readonly stack: string;
}

/** A problem that nodes-program/src/shared/disk-problems.sh has found. */
export interface HostProblem extends Problem {
  /** The first word of the problem's key, such as `space`, `inodes` or `mount`. */
  readonly kind?: string;
}

/** The state of a host, as it was found over SSH. */
export interface HostView {
  /** Missing if the Docker engine does not respond. */
  readonly engine?: EngineInfo;
  /** Set if the Docker engine does not respond because its unit does not run. */
  readonly engineUnit?: EngineUnit;
  /** Whether Docker's unit is disabled, so that Docker does not start at the next boot. */
  readonly isDisabled?: boolean;
  /** What is wrong with an engine that responds, worded to follow "Docker": "cannot create containers: ...". */
  readonly defect?: string;
  /** Whether the engine responds to `/version`. An engine that waits for the swarm's leader may not respond to `/info`. */
  readonly isEngineUp?: boolean;
  /** For how long Docker has run, or the host if Docker does not run. Missing if Docker keeps crashing. */
  readonly runningSeconds?: number;
  /** How many seconds the clocks of the host and of its engine are ahead of this machine's clock. */
  readonly clockOffsets?: { readonly host?: number; readonly engine?: number };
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
  readonly problems: readonly HostProblem[];
  /** What a file system that Docker needs has run out of. */
  readonly fullDisk?: "space" | "inodes";
  /** The containers in which the kernel has killed a process for lack of memory. */
  readonly outOfMemory: readonly MemoryKill[];
  /** The total and the available memory. */
  readonly memory: Share;
  /** The containers of the tasks on this host. */
  readonly tasks: readonly TaskView[];
  /** By the ID of the container. */
  readonly usage: ReadonlyMap<string, Usage>;
  readonly inventory: Inventory;
  /** Whether the engine has listed its volumes. Otherwise `inventory` is empty, although the host may have volumes. */
  readonly hasListedVolumes?: boolean;
  /**
   * What is wrong with the host's provisioning, worded to follow the node's name in a message: "has not finished its first
   * boot ...". Empty if the host is fully provisioned.
   */
  readonly lacking: string;
  /** Whether `lacking` describes the loss of this package's own firewall rules. */
  readonly isUnguarded?: boolean;
  /** Whether the host has all parts of the tunnel for encrypted overlay networks. */
  readonly hasTunnel?: boolean;
  /** The period in which the node's certificate is valid. Missing if it has none. */
  readonly certificate?: { readonly from: Date; readonly to: Date };
  /** Whether the certificate's file has other content than a certificate. */
  readonly isCertificateDamaged?: boolean;
}

/** The total and the free amount of a resource: bytes of a disk or of memory. */
export interface Share {
  readonly total: number;
  readonly free: number;
}

/** Runs inspect.sh on a node, and parses the state of its Docker engine, disks, memory and containers. */
export async function inspectHost(ssh: Ssh, name: string): Promise<HostView> {
  const startedAt = Date.now();
  const { code, stdout: printed, stderr } = await ssh.bash(name, SCRIPT, [name], { seconds: SECONDS });
  // A shell such as nologin explains itself on stdout.
  if (code !== 0)
    throw new HostError(
      "commandRefused",
      `the login succeeded, but no command ran: ${lastLine(stderr) || lastLine(printed)}`,
    );

  // Each line is `KEY<tab>VALUE`. A value is either `TOTAL FREE` in KiB, rows separated by `;`, or text.
  const fields = parseFields(printed);
  const share = (key: string): Share => fromKib((fields.get(key) ?? "").trim().split(/\s+/));
  const rows = (key: string) =>
    (fields.get(key) ?? "")
      .split(";")
      .filter(Boolean)
      .map(line => line.trim().split(/\s+/));

  const text = (key: string) => quotable(fields.get(key) ?? "");
  const number = (key: string) => finite(parseInt(fields.get(key) ?? "", 10));
  const offsetOf = (ms: number) => finite(Math.round((ms - startedAt) / 1000));
  const unitState = fields.get("engine-unit") as EngineUnit["state"] | undefined;

  const pem = Buffer.from(fields.get("certificate") ?? "", "base64").toString();
  const certificate = validityPeriod(pem);
  const engine = parseEngineInfo(fields.get("info") ?? "");
  return {
    engine,
    isEngineUp: fields.has("version"),
    isDisabled: fields.has("disabled"),
    defect: text("defect") || undefined,
    runningSeconds: number("running-seconds"),
    clockOffsets: {
      host: offsetOf(1000 * (number("time") ?? NaN)),
      engine: offsetOf(Date.parse(engine?.SystemTime ?? "")),
    },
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
    // A `problem` line has a key, the description and the fix.
    problems: [...printed.matchAll(/^problem\t(\w*).*\t(.*)\t(.*)/gm)].map(
      ([, kind, what = "", todo = ""]) => ({ kind, about: name, what, todo }),
    ),
    fullDisk: (text("full-disk") || undefined) as HostView["fullDisk"],
    outOfMemory: parseMemoryKills(printed),
    memory: share("memory"),
    tasks: parseTaskSockets(fields.get("tasks") ?? ""),
    usage: parseUsage(printed),
    inventory: parseInventory(printed),
    hasListedVolumes: fields.has("volumes"),
    lacking: fields.get("lacking") ?? "",
    isUnguarded: fields.has("unguarded"),
    hasTunnel: fields.has("tunnel"),
    certificate,
    isCertificateDamaged: pem !== "" && !certificate,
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

function finite(value: number): number | undefined {
  return Number.isFinite(value) ? value : undefined;
}

/** Returns the period in which a certificate is valid, or `undefined` if the text is not a certificate. */
function validityPeriod(pem: string): HostView["certificate"] {
  try {
    const { validFrom, validTo } = new X509Certificate(pem);
    const period = { from: new Date(validFrom), to: new Date(validTo) };
    return Number.isNaN(period.to.getTime() - period.from.getTime()) ? undefined : period;
  } catch {
    return undefined;
  }
}
