import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import type { Cluster } from "../cluster";
import { eachOf, messageOf } from "../process";
import type { Ssh } from "../ssh";
import { CONTROL } from "../ssh-files";
import { type Inventory, inventoryIn } from "../volumes/inventory";
import { lookAtData } from "../volumes/list";
import type { DataView } from "../volumes/view";
import type { EngineInfo, EngineNetwork, EngineNode, EngineService, EngineTask } from "./engine-objects";
import { tasksIn, type TaskView } from "./listeners";

const SCRIPT = [
  "../../components/scripts/shared/whole.sh",
  "../volumes/scripts/inventory.sh",
  "scripts/look.sh",
]
  .map(file => readFileSync(path.join(__dirname, file), "utf8"))
  .join("");
/** The longest wait for a host's answers. A manager without a leader needs 20 s for each question to say so. */
const SECONDS = 120;
/** The number of hosts that are asked at the same time. */
const AT_A_TIME = 24;

/** The state of the swarm, as one of its managers knows it. */
export interface SwarmView {
  /** The name of the manager that answered, or `CONTROL`. */
  readonly from: string;
  readonly clusterId: string;
  readonly nodes: readonly EngineNode[];
  readonly services: readonly EngineService[];
  /** The tasks that are to run. */
  readonly tasks: readonly EngineTask[];
  /** The range of the ingress network: `10.192.0.0/20`. Missing if somebody removed the network. */
  readonly ingress?: string;
  /** Where data is, and what the checks of a deployment find. */
  readonly data: Seen<DataView>;
  /** The time by which there must be another backup: two turns of the schedule after the last one. Missing without backups. */
  readonly backupDue?: Date;
  /** The same for the snapshots of volumes. */
  readonly snapshotsDue?: Date;
}

/** The state of a host, as it was found over SSH. */
export interface HostView {
  /** Missing if the Docker engine does not answer. */
  readonly engine?: EngineInfo;
  /** The size of the file system that Docker is on, and the free part of it. */
  readonly disk: Share;
  /** The same for the file system that Docker's volumes are on. */
  readonly volumesDisk: Share;
  /** Its block volumes. One that is not mounted has no share. */
  readonly mounts: readonly { readonly folder: string; readonly share?: Share }[];
  /** The size of the memory, and the part that programs can still use. */
  readonly memory: Share;
  /** The containers of its tasks. */
  readonly tasks: readonly TaskView[];
  readonly inventory: Inventory;
  /** The host's fault, as the end of a sentence about it. Empty if it is whole. */
  readonly lacking: string;
  /** The period in which the node's certificate is valid. Missing if it has none. */
  readonly certificate?: { readonly from: Date; readonly to: Date };
}

/** The whole and the free part of something: bytes of a disk or of memory, or addresses of a network. */
export interface Share {
  readonly total: number;
  readonly free: number;
}

/** A view, or the reason why there is none. */
export type Seen<View> = { readonly view: View } | { readonly fault: string };

/** All that was found out about a cluster. */
export interface Look {
  readonly swarm: Seen<SwarmView>;
  /** The reason why the control endpoint did not answer. Missing if it did. */
  readonly controlFault?: string;
  /** The hosts by the names of their nodes. */
  readonly hosts: ReadonlyMap<string, Seen<HostView>>;
}

/** Looks at the swarm and at the hosts at the same time. Each connection to a host ends after `SECONDS` at the latest. */
export async function look(cluster: Cluster, ssh: Ssh): Promise<Look> {
  const [swarm, hosts] = await Promise.all([
    lookAtSwarm(cluster, ssh),
    eachOf(cluster.nodes, AT_A_TIME, async ({ name }) => [name, await seen(lookAtHost(ssh, name))] as const),
  ]);
  return { ...swarm, hosts: new Map(hosts) };
}

/** Asks the control endpoint about the swarm. If it does not answer, all managers are asked. */
export async function lookAtSwarm(cluster: Cluster, ssh: Ssh): Promise<Pick<Look, "swarm" | "controlFault">> {
  const first = await seen(askManager(cluster, ssh, CONTROL));
  if ("view" in first) return { swarm: first };
  const managers = cluster.nodes.filter(({ role }) => role === "manager");
  const others = await eachOf(managers, managers.length, ({ name }) => seen(askManager(cluster, ssh, name)));
  return { swarm: others.find(other => "view" in other) ?? first, controlFault: first.fault };
}

async function askManager(cluster: Cluster, ssh: Ssh, from: string): Promise<SwarmView> {
  const told = fieldsIn(await ask(ssh, from, "swarm"));
  const engine = json(told, "info") as EngineInfo | undefined;
  if (!engine?.Swarm) throw new Error("its Docker engine does not answer");
  const { LocalNodeState: state, ControlAvailable, Cluster } = engine.Swarm;
  if (state === "locked") throw new Error("it is locked");
  if (!ControlAvailable) throw new Error(`it is not a manager of a swarm (state: ${state})`);
  const list = (name: string): readonly unknown[] => {
    const answer = json(told, name) as readonly unknown[] | { readonly message: string } | undefined;
    if (answer && !("message" in answer)) return answer;
    const message = answer?.message ?? "its Docker engine does not answer";
    throw new Error(message.includes("leader") ? "the swarm has no leader" : message);
  };
  const due = told.get("backup-due");
  const snapshotsDue = told.get("snapshots-due");
  const ingress = json(told, "ingress") as EngineNetwork | undefined;
  return {
    from,
    clusterId: Cluster?.ID ?? "",
    nodes: list("nodes") as readonly EngineNode[],
    services: list("services") as readonly EngineService[],
    tasks: list("tasks") as readonly EngineTask[],
    data: await seen(lookAtData({ cluster, ssh, report: () => undefined }, from)),
    ingress: ingress?.IPAM?.Config?.[0]?.Subnet,
    ...(due ? { backupDue: new Date(due) } : {}),
    ...(snapshotsDue ? { snapshotsDue: new Date(snapshotsDue) } : {}),
  };
}

async function lookAtHost(ssh: Ssh, name: string): Promise<HostView> {
  const printed = await ask(ssh, name, "host");
  const told = fieldsIn(printed);
  const share = (key: string): Share => shareOf((told.get(key) ?? "").trim().split(/\s+/));
  const mounts = (told.get("mounts") ?? "")
    .split(";")
    .filter(Boolean)
    .map(line => line.trim().split(/\s+/));
  const pem = Buffer.from(told.get("certificate") ?? "", "base64").toString();
  return {
    engine: json(told, "info") as EngineInfo | undefined,
    disk: share("disk"),
    volumesDisk: share("volumes-disk"),
    mounts: mounts.map(([folder = "", ...kib]) => ({
      folder,
      ...(kib.length > 0 ? { share: shareOf(kib) } : {}),
    })),
    memory: share("memory"),
    tasks: tasksIn(told.get("tasks") ?? ""),
    inventory: inventoryIn(printed),
    lacking: told.get("lacking") ?? "",
    ...(pem === "" ? {} : { certificate: lifetimeOf(new X509Certificate(pem)) }),
  };
}

function shareOf([total = "0", free = "0"]: readonly string[]): Share {
  return { total: Number(total) * 1024, free: Number(free) * 1024 };
}

async function ask(ssh: Ssh, host: string, about: "host" | "swarm"): Promise<string> {
  const { code, stdout, stderr } = await ssh.bash(host, SCRIPT, [about], { seconds: SECONDS });
  if (code !== 0) throw new Error(stderr.trim());
  return stdout;
}

function fieldsIn(printed: string): ReadonlyMap<string, string> {
  const lines = printed.split("\n");
  return new Map(lines.map(line => [line.split("\t", 1)[0] ?? "", line.slice(line.indexOf("\t") + 1)]));
}

function json(told: ReadonlyMap<string, string>, name: string): unknown {
  const text = told.get(name);
  return text ? JSON.parse(text) : undefined;
}

function lifetimeOf({ validFrom, validTo }: X509Certificate): { from: Date; to: Date } {
  return { from: new Date(validFrom), to: new Date(validTo) };
}

async function seen<View>(view: Promise<View>): Promise<Seen<View>> {
  try {
    return { view: await view };
  } catch (error) {
    return { fault: messageOf(error) };
  }
}
