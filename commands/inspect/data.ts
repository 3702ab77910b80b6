/** The data and services of a swarm, as reported by nodes-program/src/volumes on a manager. */
import type { Problem } from "../../components/common/problem";

/** A volume or a path on one node. */
export interface Copy {
  readonly name: string;
  readonly hostname: string;
  readonly nodeId: string;
  /** The services that write to the volume or path on this node. */
  readonly services: readonly string[];
  /**
   * The state of the data on this node. `current`: in normal use. `held`: being copied, with its services stopped. `old`:
   * left over after a move to another node, or abandoned. `incomplete`: written by a move or an import that has not finished.
   */
  readonly state: "current" | "held" | "old" | "incomplete";
  /** Set for an `old` copy that the services have gone on without. Its files may exist nowhere else. */
  readonly isAbandoned?: true;
  /** Whether every service that uses this volume or path has a placement constraint that keeps the service on this node. */
  readonly isPinned: boolean;
  /** Whether the data is stored on a block volume, and so survives the loss of its node. */
  readonly outlivesNode: boolean;
  /** Whether `pulumi up` refuses to remove the node because the data in this volume or path would be lost. */
  readonly holdsNode: boolean;
  /** Whether `deleteData` lists this volume or path. */
  readonly mayBeDeleted: boolean;
  /** Set for a copy that a restore has left, and that no service uses. Says what it holds. */
  readonly spare?: string;
  /** Set with `volumeBackups`. `last` is the ISO time of the last good backup, or empty. */
  readonly backup?: {
    readonly state: "good" | "pending" | "failed" | "overdue" | "lost" | "off" | "unknown";
    readonly last: string;
    /** Why a job's files in that backup may be incomplete. */
    readonly warning?: string;
  };
  /**
   * Set if the volume's name is a template, such as `data-{{.Task.Slot}}`. Maps each service to a regular expression that
   * matches the names of its actual volumes.
   */
  readonly patterns?: Readonly<Record<string, string>>;
}

/** A service, as the post-deployment checks report it. */
export interface CheckedService {
  readonly name: string;
  /** The running and desired task counts. For a service that runs only once, `desired` excludes its completed tasks. */
  readonly running: number;
  readonly desired: number;
}

/** The locations of a swarm's volumes and host paths, and its services, as reported by a manager. */
export interface DataView {
  readonly copies: readonly Copy[];
  /** The volumes and paths that no node has, each with the services that cannot start without it. */
  readonly missed: readonly { readonly name: string; readonly services: readonly string[] }[];
  /** The volumes and paths that only a global service writes to. */
  readonly notBackedUp?: readonly { readonly name: string; readonly service: string }[];
  readonly services: readonly CheckedService[];
}

/** What a manager wants to know of another node's containers. */
export interface OtherNode {
  readonly id: string;
  readonly subjects: readonly object[];
  readonly probes: readonly object[];
}

/** What containers have written outside their named volumes. */
export interface FilesView {
  readonly warnings: readonly Problem[];
  /** What was not checked, and why. */
  readonly unchecked: readonly string[];
}

/** An anonymous volume in which a task's container has written files. Docker deletes the volume with that container. */
export interface AnonymousVolume {
  /** The name that Docker generated for the volume. */
  readonly name: string;
  readonly hostname: string;
  readonly service: string;
  /** The path at which the volume is mounted in the container. */
  readonly path: string;
  /** The ID of the container. */
  readonly container: string;
  /** Whether the volume's container is still running. */
  readonly isCurrent: boolean;
}

/** The findings of nodes-program/src/cli/written_files.py. */
export interface WrittenFiles {
  readonly files: FilesView;
  readonly anonymous: { readonly volumes: readonly AnonymousVolume[]; readonly problems: readonly Problem[] };
}
