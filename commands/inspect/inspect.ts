import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import type { Cluster } from "../cluster";
import { eachOf, messageOf } from "../process";
import type { Ssh } from "../ssh";
import { CONTROL } from "../ssh-files";
import { type Inventory, inventoryIn } from "../volumes/inventory";
import { inspectData } from "../volumes/list";
import type { DataView } from "../volumes/view";
import type { EngineInfo, EngineNetwork, EngineNode, EngineService, EngineTask } from "./engine-objects";
import { tasksIn, type TaskView } from "./listeners";

const SCRIPT = [
  "../../components/scripts/shared/whole.sh",
  "../volumes/scripts/inventory.sh",
  "scripts/inspect.sh",
]
  .map(file => readFileSync(path.join(__dirname, file), "utf8"))
  .join("");
/** The timeout for inspecting one host. On a manager without a leader, each Docker API request needs 20 s to fail. */
const SECONDS = 120;
/** The number of hosts that are inspected in parallel. */
const AT_A_TIME = 24;

/** The state of the swarm, as one of its managers knows it. */
export interface SwarmView {
  /** The name of the manager that responded, or `CONTROL`. */
  readonly from: string;
  readonly clusterId: string;
  readonly nodes: readonly EngineNode[];
  readonly services: readonly EngineService[];
  /** The tasks whose desired state is `running`. */
  readonly tasks: readonly EngineTask[];
  /** The range of the ingress network: `10.192.0.0/20`. Missing if somebody removed the network. */
  readonly ingress?: string;
  /** Which nodes have data, and the results of the post-deployment checks. */
  readonly data: Seen<DataView>;
  /**
   * When the next backup counts as overdue: at the second scheduled run after the last backup. Missing if backups are off.
   */
  readonly backupDue?: Date;
  /** When the next volume snapshots count as overdue. Missing if snapshots are off. */
  readonly snapshotsDue?: Date;
}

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
  /** The total and the available memory. */
  readonly memory: Share;
  /** The containers of the tasks on this host. */
  readonly tasks: readonly TaskView[];
  readonly inventory: Inventory;
  /**
   * What is missing from the host's provisioning, worded to follow the node's name. Empty if the host is fully provisioned.
   */
  readonly lacking: string;
  /** The period in which the node's certificate is valid. Missing if it has none. */
  readonly certificate?: { readonly from: Date; readonly to: Date };
}

/** The total and the free amount of a resource: bytes of a disk or of memory, or addresses of a network. */
export interface Share {
  readonly total: number;
  readonly free: number;
}

/** The result of an inspection, or the reason why the inspection failed. */
export type Seen<View> = { readonly view: View } | { readonly fault: string };

/** The results of inspecting a cluster's swarm and hosts. */
export interface ClusterView {
  readonly swarm: Seen<SwarmView>;
  /** Why the control endpoint did not respond. Missing if it responded. */
  readonly controlFault?: string;
  /** The hosts by the names of their nodes. */
  readonly hosts: ReadonlyMap<string, Seen<HostView>>;
}

/** Inspects the swarm and the hosts in parallel. Each connection to a host times out after `SECONDS`. */
export async function inspectCluster(cluster: Cluster, ssh: Ssh): Promise<ClusterView> {
  const [swarm, hosts] = await Promise.all([
    inspectSwarm(cluster, ssh),
    eachOf(cluster.nodes, AT_A_TIME, async ({ name }) => [name, await seen(lookAtHost(ssh, name))] as const),
  ]);
  return { ...swarm, hosts: new Map(hosts) };
}

/** Queries the swarm's state through the control endpoint. If that fails, queries all managers directly. */
export async function inspectSwarm(
  cluster: Cluster,
  ssh: Ssh,
): Promise<Pick<ClusterView, "swarm" | "controlFault">> {
  const first = await seen(askManager(cluster, ssh, CONTROL));
  if ("view" in first) return { swarm: first };
  const managers = cluster.nodes.filter(({ role }) => role === "manager");
  const others = await eachOf(managers, managers.length, ({ name }) => seen(askManager(cluster, ssh, name)));
  return { swarm: others.find(other => "view" in other) ?? first, controlFault: first.fault };
}

async function askManager(cluster: Cluster, ssh: Ssh, from: string): Promise<SwarmView> {
  const told = fieldsIn(await ask(ssh, from, "swarm"));
  const engine = json(told, "info") as EngineInfo | undefined;
  if (!engine?.Swarm) throw new Error("its Docker engine does not respond");
  const { LocalNodeState: state, ControlAvailable, Cluster } = engine.Swarm;
  if (state === "locked") throw new Error("the manager is locked");
  if (!ControlAvailable) throw new Error(`the node is not a manager of a swarm (state: ${state})`);
  const list = (name: string): readonly unknown[] => {
    const answer = json(told, name) as readonly unknown[] | { readonly message: string } | undefined;
    if (answer && !("message" in answer)) return answer;
    const message = answer?.message ?? "its Docker engine does not respond";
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
    data: await seen(inspectData({ cluster, ssh, report: () => undefined }, from)),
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
