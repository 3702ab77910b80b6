/** A cluster as a stack's outputs describe it, and as its engines report it. */
import type { CheckedService, DataView } from "../../../commands/inspect/data";
import type { EngineNode, EngineService, EngineTask } from "../../../commands/inspect/engine-objects";
import type { HostView } from "../../../commands/inspect/host";
import type { ClusterView } from "../../../commands/inspect/inspect";
import type { Failure, SwarmView } from "../../../commands/inspect/swarm";
import { readCluster } from "../../../commands/pulumi/cluster";
import type { ListedNode } from "../../../components/swarm/membership/members";

export const NOW = new Date("2026-06-01T12:00:00Z");
export const KEY = [
  "-----BEGIN OPENSSH PRIVATE KEY-----",
  "b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAABAAAAMwAAAAtzc2gtZW",
  "-----END OPENSSH PRIVATE KEY-----",
  "",
].join("\n");

const node = (name: string, role: string, pool: string, last: number) => ({
  name,
  role,
  pool,
  hostname: `swarm-${name}-0a1b2c3`,
  nodeId: `id-of-${name}`,
  dropletId: String(7000 + last),
  publicAddress: `203.0.113.${last}`,
  privateAddress: `10.110.0.${last}`,
  sshHostKey: `ssh-ed25519 AAAA-of-${pool}`,
});

export const OUTPUTS = {
  clusterId: "the-swarm",
  managers: [0, 1, 2].map(i => node(`manager-${i}`, "manager", "manager", 10 + i)),
  workers: [0, 1].map(i => node(`web-${i}`, "worker", "web", 60 + i)),
  controlEndpoint: "198.51.100.1",
  dockerHost: "ssh://root@198.51.100.1",
  sshUser: "root",
  sshPort: 22,
  sshHostKey: "ssh-ed25519 AAAA-of-manager",
  sshPrivateKey: KEY,
  workerToken: "SWMTKN-1-aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-worker",
  managerToken: "SWMTKN-1-aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-manager",
  unlockKey: "SWMKEY-1-bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb",
};

export const CLUSTER = readCluster(OUTPUTS);

export const engineNode = (name: string, changes: Partial<EngineNode> = {}): EngineNode => ({
  ID: `id-of-${name}`,
  Spec: { Role: name.startsWith("manager") ? "manager" : "worker", Availability: "active", Labels: {} },
  Description: {
    Hostname: `swarm-${name}-0a1b2c3`,
    Engine: { EngineVersion: "28.5.2" },
    Resources: { NanoCPUs: 2e9, MemoryBytes: 4 * 2 ** 30 },
  },
  Status: { State: "ready" },
  ...(name.startsWith("manager")
    ? { ManagerStatus: { Leader: name === "manager-1", Reachability: "reachable" } }
    : {}),
  ...changes,
});

export const service = (name: string): EngineService => ({
  ID: `service-${name}`,
  Spec: {
    Name: name,
    Mode: { Replicated: {} },
    TaskTemplate: { ContainerSpec: { Image: `registry.example:5000/shop/${name}:2@sha256:00` } },
  },
  Endpoint: { Ports: [{ Protocol: "tcp", TargetPort: 8080, PublishedPort: 80, PublishMode: "ingress" }] },
});

/** Returns a running or ended task of a service's first replica. */
export const task = (of: string, State: string, changes: Partial<EngineTask> = {}): EngineTask => ({
  ServiceID: `service-${of}`,
  Slot: 1,
  CreatedAt: "2026-06-01T09:00:00Z",
  Status: { State },
  ...changes,
});

/** Returns the answer of the manager's script. */
export const checked = (view: Partial<DataView> = {}): SwarmView["data"] => ({
  copies: [],
  missed: [],
  services: [],
  ...view,
});

/** Returns the manager's counts of a service's tasks. */
export const counted = (name: string, running: number, desired = running): CheckedService => ({
  name,
  running,
  desired,
});

export const HOST: HostView = {
  engine: { ServerVersion: "28.5.2", Swarm: { LocalNodeState: "active" } },
  disk: { total: 100e9, free: 60e9 },
  volumesDisk: { total: 100e9, free: 60e9 },
  mounts: [],
  problems: [],
  outOfMemory: [],
  tasks: [],
  usage: new Map(),
  memory: { total: 4e9, free: 3e9 },
  inventory: { volumes: [] },
  lacking: "",
  certificate: { from: new Date("2026-05-01T00:00:00Z"), to: new Date("2026-07-30T00:00:00Z") },
};

/** Returns what checks/members.py says about these nodes, if every manager's port is open. */
export function membersOf(nodes: readonly EngineNode[]): ListedNode[] {
  const works = ({ Status, ManagerStatus }: EngineNode) =>
    Status.State === "ready" && (ManagerStatus?.Reachability ?? "reachable") === "reachable";
  const managers = nodes.filter(({ ManagerStatus }) => ManagerStatus);

  return nodes.map((listed, i) => ({
    id: listed.ID,
    name: listed.ID.replace("id-of-", ""),
    hostname: listed.Description.Hostname ?? "",
    role: listed.ManagerStatus ? "manager" : "worker",
    works: works(listed),
    isSpare:
      !listed.ManagerStatus ||
      2 * managers.filter(other => other !== listed && works(other)).length > managers.length,
    address: listed.ManagerStatus ? `10.110.0.${10 + i}:2377` : "",
    port: listed.ManagerStatus && !works(listed) ? "open" : "unchecked",
  }));
}

/** Returns the view of a healthy cluster, with some changes. */
export function found(
  swarm: Partial<SwarmView> = {},
  hosts: Readonly<Record<string, HostView | Failure | string>> = {},
): ClusterView {
  const names = CLUSTER.nodes.map(({ name }) => name);
  const nodes = names.map(name => engineNode(name));
  return {
    swarm: {
      view: {
        from: "control-endpoint",
        clusterId: "the-swarm",
        nodes,
        members: membersOf(swarm.nodes ?? nodes),
        services: [],
        tasks: [],
        data: checked({ services: swarm.services?.map(({ Spec }) => counted(Spec.Name, 1)) ?? [] }),
        routes: [],
        jobs: [],
        raft: { voters: 3, reachable: 3, mayFail: 1 },
        violations: [],
        ...swarm,
      },
    },
    hosts: new Map(
      names.map(name => {
        const host = hosts[name] ?? HOST;
        if (typeof host === "string") return [name, { error: host }];
        return [name, "error" in host ? host : { view: host }];
      }),
    ),
  };
}
