/** The fake engine's objects and refusals. */
/** A node, as the engine shows it. */
export interface EngineNode {
  readonly ID: string;
  readonly CreatedAt: string;
  Version: { Index: number };
  Spec: NodeSpec;
  Description: { Hostname: string; Engine: { EngineVersion: string }; TLSInfo: object; Resources?: object };
  Status: { State: "ready" | "down" | "unknown"; Message?: string; Addr: string };
  ManagerStatus?: { Reachability: string; Addr: string };
}
/** The wanted state of a node. */
export interface NodeSpec {
  Name?: string;
  Role: "manager" | "worker";
  Availability: "active" | "pause" | "drain";
  Labels?: Record<string, string>;
}
/** The settings of a swarm. */
export interface SwarmSpec {
  Name: string;
  Labels: Record<string, string> | null;
  CAConfig: {
    NodeCertExpiry: number;
    ForceRotate?: number;
    ExternalCAs?: { Protocol: string; URL: string }[];
  };
  EncryptionConfig: { AutoLockManagers: boolean };
}

/** An error that the engine answers with. Status 0 closes the connection without an answer. */
export class Refusal extends Error {
  public constructor(
    message: string,
    public readonly status = 500,
  ) {
    super(message);
  }
}
export const refuse = (message: string, status?: number) => new Refusal(message, status);
/** The refusal with which the engine closes the connection. */
export const CUT = refuse("", 0);
/** The engine's answer if the leader is lost. */
export const NO_LEADER = refuse("rpc error: The swarm does not have a leader.", 503);

export const OUT_OF_SEQUENCE = refuse("rpc error: code = Unknown desc = update out of sequence");

/** Returns the fields of a spec that change, with their new values if these are strings. */
export function differences(before: object, after: object): string[] {
  const old = new Map(Object.entries(before));
  return Object.entries(after)
    .filter(([key, value]) => JSON.stringify(old.get(key)) !== JSON.stringify(value))
    .map(([key, value]) => (typeof value === "string" ? `${key}=${value}` : key));
}

/** Returns a swarm that has just been initialised. */
export const newSwarm = () => ({
  ID: "",
  CreatedAt: "2026-01-01T00:00:00Z",
  Version: { Index: 1 },
  Spec: {
    Name: "default",
    Labels: null,
    CAConfig: { NodeCertExpiry: 90 * 24 * 3600 * 1e9 },
    EncryptionConfig: { AutoLockManagers: false },
  } as SwarmSpec,
  JoinTokens: { Worker: "SWMTKN-worker", Manager: "SWMTKN-manager" },
  RootRotationInProgress: false,
  TLSInfo: { CertIssuerPublicKey: "old" },
});

/** The fields of a node that a test sets. By default it is a worker that is ready. */
export interface NodeState {
  readonly Name?: string;
  readonly Hostname?: string;
  readonly State?: EngineNode["Status"]["State"];
  readonly Role?: EngineNode["Spec"]["Role"];
  readonly Availability?: EngineNode["Spec"]["Availability"];
  readonly Message?: string;
  /** The node's address, also as a manager. It is on the loopback, so its ports answer. */
  readonly Address?: string;
  /** The reachability of a member of the managers' Raft cluster. */
  readonly Reachability?: string;
  /** The version of its engine. */
  readonly version?: string;
  /** Its memory in bytes. @default 2 GiB */
  readonly memory?: number;
  readonly CreatedAt?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Returns a node, as the engine shows it. */
export function nodeOf(ID: string, state: NodeState, TLSInfo: object): EngineNode {
  const { Role = "worker", Availability = "active", Address = "127.0.0.9", Reachability, labels } = state;
  return {
    ID,
    CreatedAt: state.CreatedAt ?? "2026-01-01T00:00:00Z",
    Version: { Index: 1 },
    Spec: { Name: state.Name, Role, Availability, ...(labels ? { Labels: { ...labels } } : {}) },
    Description: {
      Hostname: state.Hostname ?? "",
      Engine: { EngineVersion: state.version ?? "28.5.1" },
      TLSInfo,
      Resources: { MemoryBytes: state.memory ?? 2 ** 31 },
    },
    Status: {
      State: state.State ?? "ready",
      ...(state.Message === undefined ? {} : { Message: state.Message }),
      Addr: Address,
    },
    ...(Reachability ? { ManagerStatus: { Reachability, Addr: Address && `${Address}:2377` } } : {}),
  };
}
