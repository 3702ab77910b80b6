/** What a manager says about the data and the services of its swarm: scripts/volumes/look.py. */
import type { Finding } from "../status/finding";

/** A volume or a path on one node. */
export interface Copy {
  readonly name: string;
  readonly hostname: string;
  readonly nodeId: string;
  /** The services that write to it. */
  readonly services: readonly string[];
  /** `held`: its services are stopped for a copy. `old`: it was moved away. `incomplete`: a move or an import has not ended. */
  readonly state: "current" | "held" | "old" | "incomplete";
  /** Whether all its services are pinned to it. */
  readonly isPinned: boolean;
  /** Whether it is on a block volume. */
  readonly outlivesNode: boolean;
  /** Whether it keeps its node from leaving. */
  readonly holdsNode: boolean;
  /** Whether `deleteData` names it. */
  readonly mayBeDeleted: boolean;
  /** If its name is a template: a regular expression for the real names, by service. */
  readonly patterns?: Readonly<Record<string, string>>;
}

/** A service, as the checks of a deployment see it. */
export interface CheckedService {
  readonly name: string;
  /** The number of its tasks that run, and that are to run. Only a one-off is ever done. */
  readonly running: number;
  readonly desired: number;
  /** False for a one-off, and for a service with the disposable label. */
  readonly keepsFiles: boolean;
  /** The paths in its containers that have a named volume or a path of the host. */
  readonly namedPaths: readonly string[];
  /** Those that have a tmpfs or a disposable volume. */
  readonly disposablePaths: readonly string[];
}

/** The data of a swarm, as its managers know it. */
export interface DataView {
  readonly copies: readonly Copy[];
  /** The data that services wait for, as no node has it. */
  readonly missed: readonly { readonly name: string; readonly services: readonly string[] }[];
  readonly services: readonly CheckedService[];
  /** The rules of a deployment that the services violate. */
  readonly violations: readonly Finding[];
}
