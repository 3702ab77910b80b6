/** The data and services of a swarm, as reported by components/scripts/volumes on a manager. */
import type { Finding } from "../status/finding";

/** A volume or a path on one node. */
export interface Copy {
  readonly name: string;
  readonly hostname: string;
  readonly nodeId: string;
  /** The services that write to this copy. */
  readonly services: readonly string[];
  /**
   * `held`: its services are stopped while the data is copied. `old`: the data was moved to another node. `incomplete`: a
   * move or an import has not finished.
   */
  readonly state: "current" | "held" | "old" | "incomplete";
  /** Whether all services of this copy are pinned to its node. */
  readonly isPinned: boolean;
  /** Whether the copy is on a block volume, and so survives the loss of its node. */
  readonly outlivesNode: boolean;
  /** Whether the copy blocks the removal of its node. */
  readonly holdsNode: boolean;
  /** Whether `deleteData` lists this volume or path. */
  readonly mayBeDeleted: boolean;
  /** For a volume whose name is a template: a regular expression that matches the expanded names, by service. */
  readonly patterns?: Readonly<Record<string, string>>;
}

/** A service, as the post-deployment checks report it. */
export interface CheckedService {
  readonly name: string;
  /** The running and desired task counts. Only the tasks of a one-off service can count as completed. */
  readonly running: number;
  readonly desired: number;
  /** False for a one-off, and for a service with the disposable label. */
  readonly keepsFiles: boolean;
  /** The paths in its containers where a named volume or a host path is mounted. */
  readonly namedPaths: readonly string[];
  /** The paths in its containers where a tmpfs or a disposable volume is mounted. */
  readonly disposablePaths: readonly string[];
}

/** The data of a swarm, as its managers know it. */
export interface DataView {
  readonly copies: readonly Copy[];
  /** The volumes and paths that no node has, each with the services that cannot start without it. */
  readonly missed: readonly { readonly name: string; readonly services: readonly string[] }[];
  readonly services: readonly CheckedService[];
  /** The problems that the post-deployment checks found. */
  readonly violations: readonly Finding[];
}
