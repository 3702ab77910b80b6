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
/**
 * The timeout for inspecting one host. It is long because, on a manager without a leader, each Docker API request needs 20 s
 * to fail.
 */
const SECONDS = 120;
/** The number of hosts that are inspected in parallel. */
const AT_A_TIME = 24;

/** The state of the swarm, as one of its managers knows it. */
export interface SwarmView {
  /** The name of the manager that responded, or `CONTROL` if the query went through the control endpoint. */
  readonly from: string;
  readonly clusterId: string;
  readonly nodes: readonly EngineNode[];
  readonly services: readonly EngineService[];
  /** The tasks whose desired state is `running`. */
  readonly tasks: readonly EngineTask[];
  /** The range of the ingress network: `10.192.0.0/20`. Missing if somebody removed the network. */
  readonly ingress?: string;
  /** The locations of the services' volumes and host paths, and the results of the post-deployment checks. */
  readonly data: Inspected<DataView>;
  /**
   * The time at which the swarm's backup becomes overdue: when two scheduled backup times have passed since the last
   * successful backup. Missing if backups are off.
   */
  readonly backupDue?: Date;
  /** The time at which the next snapshots of the block volumes become overdue. Missing if snapshots are off. */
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
   * What is wrong with the host's provisioning, worded to follow the node's name in a message: "has not finished its first
   * boot ...". Empty if the host is fully provisioned.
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
export type Inspected<View> = { readonly view: View } | { readonly error: string };

/** The results of inspecting a cluster's swarm and hosts. */
export interface ClusterView {
  readonly swarm: Inspected<SwarmView>;
  /** Why the control endpoint did not respond. Missing if it responded. */
  readonly controlError?: string;
  /** The inspection result of each host, keyed by node name. */
  readonly hosts: ReadonlyMap<string, Inspected<HostView>>;
}

/** Inspects the swarm and the hosts in parallel. Each connection to a host times out after `SECONDS`. */
export async function inspectCluster(cluster: Cluster, ssh: Ssh): Promise<ClusterView> {
  const [swarm, hosts] = await Promise.all([
    inspectSwarm(cluster, ssh),
    eachOf(
      cluster.nodes,
      AT_A_TIME,
      async ({ name }) => [name, await inspected(inspectHost(ssh, name))] as const,
    ),
  ]);
  return { ...swarm, hosts: new Map(hosts) };
}

/** Queries the swarm's state through the control endpoint. If that fails, queries all managers directly. */
export async function inspectSwarm(
  cluster: Cluster,
  ssh: Ssh,
): Promise<Pick<ClusterView, "swarm" | "controlError">> {
  const first = await inspected(queryManager(cluster, ssh, CONTROL));
  if ("view" in first) return { swarm: first };
  const managers = cluster.nodes.filter(({ role }) => role === "manager");
  const others = await eachOf(managers, managers.length, ({ name }) =>
    inspected(queryManager(cluster, ssh, name)),
  );
  return { swarm: others.find(other => "view" in other) ?? first, controlError: first.error };
}

async function queryManager(cluster: Cluster, ssh: Ssh, from: string): Promise<SwarmView> {
  const fields = fieldsIn(await runInspectScript(ssh, from, "swarm"));
  const engine = json(fields, "info") as EngineInfo | undefined;
  if (!engine?.Swarm) throw new Error("its Docker engine does not respond");
  const { LocalNodeState: state, ControlAvailable, Cluster } = engine.Swarm;
  if (state === "locked") throw new Error("the manager is locked");
  if (!ControlAvailable) throw new Error(`the node is not a manager of a swarm (state: ${state})`);
  const list = (name: string): readonly unknown[] => {
    const response = json(fields, name) as readonly unknown[] | { readonly message: string } | undefined;
    if (response && !("message" in response)) return response;
    const message = response?.message ?? "its Docker engine does not respond";
    throw new Error(message.includes("leader") ? "the swarm has no leader" : message);
  };
  const due = fields.get("backup-due");
  const snapshotsDue = fields.get("snapshots-due");
  const ingress = json(fields, "ingress") as EngineNetwork | undefined;
  return {
    from,
    clusterId: Cluster?.ID ?? "",
    nodes: list("nodes") as readonly EngineNode[],
    services: list("services") as readonly EngineService[],
    tasks: list("tasks") as readonly EngineTask[],
    data: await inspected(inspectData({ cluster, ssh, report: () => undefined }, from)),
    ingress: ingress?.IPAM?.Config?.[0]?.Subnet,
    ...(due ? { backupDue: new Date(due) } : {}),
    ...(snapshotsDue ? { snapshotsDue: new Date(snapshotsDue) } : {}),
  };
}

async function inspectHost(ssh: Ssh, name: string): Promise<HostView> {
  const printed = await runInspectScript(ssh, name, "host");
  const fields = fieldsIn(printed);
  const share = (key: string): Share => shareOf((fields.get(key) ?? "").trim().split(/\s+/));
  const mounts = (fields.get("mounts") ?? "")
    .split(";")
    .filter(Boolean)
    .map(line => line.trim().split(/\s+/));
  const pem = Buffer.from(fields.get("certificate") ?? "", "base64").toString();
  return {
    engine: json(fields, "info") as EngineInfo | undefined,
    disk: share("disk"),
    volumesDisk: share("volumes-disk"),
    mounts: mounts.map(([folder = "", ...kib]) => ({
      folder,
      ...(kib.length > 0 ? { share: shareOf(kib) } : {}),
    })),
    memory: share("memory"),
    tasks: tasksIn(fields.get("tasks") ?? ""),
    inventory: inventoryIn(printed),
    lacking: fields.get("lacking") ?? "",
    ...(pem === "" ? {} : { certificate: lifetimeOf(new X509Certificate(pem)) }),
  };
}

function shareOf([total = "0", free = "0"]: readonly string[]): Share {
  return { total: Number(total) * 1024, free: Number(free) * 1024 };
}

async function runInspectScript(ssh: Ssh, host: string, about: "host" | "swarm"): Promise<string> {
  const { code, stdout, stderr } = await ssh.bash(host, SCRIPT, [about], { seconds: SECONDS });
  if (code !== 0) throw new Error(stderr.trim());
  return stdout;
}

function fieldsIn(printed: string): ReadonlyMap<string, string> {
  const lines = printed.split("\n");
  return new Map(lines.map(line => [line.split("\t", 1)[0] ?? "", line.slice(line.indexOf("\t") + 1)]));
}

function json(fields: ReadonlyMap<string, string>, name: string): unknown {
  const text = fields.get(name);
  return text ? JSON.parse(text) : undefined;
}

function lifetimeOf({ validFrom, validTo }: X509Certificate): { from: Date; to: Date } {
  return { from: new Date(validFrom), to: new Date(validTo) };
}

async function inspected<View>(view: Promise<View>): Promise<Inspected<View>> {
  try {
    return { view: await view };
  } catch (error) {
    return { error: messageOf(error) };
  }
}
