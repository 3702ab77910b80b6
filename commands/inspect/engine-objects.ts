/**
 * Docker Engine API responses, limited to the fields that the commands use: https://docs.docker.com/reference/api/engine/
 */

/** The response of `/info`. */
export interface EngineInfo {
  readonly ServerVersion: string;
  /** The engine's clock, in ISO format. */
  readonly SystemTime?: string;
  /** The commit from which the engine's containerd was built. Empty for a Linux distribution's build. */
  readonly ContainerdCommit?: { readonly ID: string };
  readonly Swarm?: {
    /** `active`, `inactive`, `pending`, `error` or `locked`. */
    readonly LocalNodeState: string;
    readonly NodeID?: string;
    readonly ControlAvailable?: boolean;
    readonly Error?: string;
    /** The managers that the node knows, with their `ip:port`. */
    readonly RemoteManagers?: readonly { readonly NodeID: string; readonly Addr: string }[] | null;
    /** Has an ID only on a manager that has a leader. */
    readonly Cluster?: { readonly ID: string; readonly RootRotationInProgress?: boolean } | null;
  };
}

/** A node in the response of `/nodes`. */
export interface EngineNode {
  readonly ID: string;
  readonly Spec: {
    readonly Role: "manager" | "worker";
    readonly Availability: "active" | "pause" | "drain";
    readonly Labels?: Readonly<Record<string, string>> | null;
  };
  readonly Description: {
    /** Missing until the node has sent its description to the managers. */
    readonly Hostname?: string;
    readonly Engine?: { readonly EngineVersion?: string };
    readonly Resources?: { readonly NanoCPUs?: number; readonly MemoryBytes?: number };
  };
  readonly Status: { readonly State: "ready" | "down" | "unknown" | "disconnected"; readonly Addr?: string };
  /** Missing if the node is not a member of the managers' Raft group. */
  readonly ManagerStatus?: {
    readonly Leader?: boolean;
    readonly Reachability: "reachable" | "unreachable" | "unknown";
  } | null;
}

/** A service in the response of `/services`. */
export interface EngineService {
  readonly ID: string;
  readonly CreatedAt?: string;
  readonly UpdatedAt?: string;
  readonly UpdateStatus?: { readonly State?: string };
  readonly Spec: {
    readonly Name: string;
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly TaskTemplate?: {
      readonly ContainerSpec?: { readonly Image?: string };
      /** A limit of 0 is no limit. */
      readonly Resources?: { readonly Limits?: { readonly MemoryBytes?: number } };
      /** The condition under which Swarm restarts an exited task. @default "any" */
      readonly RestartPolicy?: { readonly Condition?: "any" | "on-failure" | "none" };
    };
    /** Has exactly one key, which is the service's mode. The tasks of the two job modes run to completion. */
    readonly Mode: Partial<Record<"Replicated" | "Global" | "ReplicatedJob" | "GlobalJob", object>>;
  };
  readonly Endpoint?: { readonly Ports?: readonly EnginePort[] | null };
}

/** A port that a service publishes. */
export interface EnginePort {
  readonly Protocol: string;
  readonly TargetPort: number;
  /** Missing if Docker chooses a port for each task. */
  readonly PublishedPort?: number;
  /** `ingress`: the port is open on every node. `host`: only on the nodes where a task runs. */
  readonly PublishMode?: "ingress" | "host";
}

/** A task in the response of `/tasks`. */
export interface EngineTask {
  readonly ServiceID: string;
  readonly NodeID?: string;
  /** The number of the replica. Missing for a global service, which has one task on each node. */
  readonly Slot?: number;
  /** ISO time. */
  readonly CreatedAt: string;
  readonly Status: {
    readonly State: string;
    readonly Err?: string;
    readonly Message?: string;
    readonly ContainerStatus?: { readonly ContainerID?: string };
  };
}
