import { quote } from "../../common/quote";
import type { Availability } from "../../nodes/args";
import type { Role } from "../../nodes/node";
import { asRoot } from "../../ssh/sudo";
import { FOLDER, UNPACK, VERSION_FOLDER } from "./script-archive";

/** Certificates and private key for a manager's Docker API, as input for the scripts. Secret. */
export interface ServerFiles {
  readonly CA: string;
  readonly CERTIFICATE: string;
  readonly KEY: string;
}

/** What the managers have reported about a host. shared/repair.sh explains these values. */
export interface RepairFacts {
  readonly LISTED: string;
  readonly IS_SPARE: "true" | "";
  readonly HAS_MAJORITY: "true" | "";
  readonly PORT_FROM_MANAGER: string;
  readonly WORKING_MANAGERS: string;
  readonly EARLIEST_TIME: number;
  readonly LATEST_TIME: number;
  /** Secret. */
  readonly UNLOCK_KEY: string;
}

/** The input of shared/other-swarm.sh. */
interface Provenance {
  readonly CLUSTER: string;
  readonly IS_FORMER_MEMBER: "true" | "";
}

/** A description of a node's disks, as input for `record-data.py`. */
export interface DiskReport {
  readonly id: string;
  /**
   * The paths whose data survives the replacement of the node's host. Includes the word `volumes` if Docker's volumes
   * survive too.
   */
  readonly lasting: readonly string[];
  /** The volumes and paths that the join script found on the host. */
  readonly found: readonly string[];
  /** The node's previous name if its pool was renamed, and otherwise empty. */
  readonly former_name: string;
  /**
   * The further lines of the report, which nodes-program/src/shared/disk.sh describes. Omitted unless the report is complete.
   * LEGACY: up to version 0.11.0, no stored report said so.
   */
  readonly details?: Readonly<Record<"empty" | "new" | "written" | "missing", readonly string[]>>;
}

/** The desired settings of a node, as input for `reconcile-pool.py`. */
export interface RosterEntry {
  readonly id: string;
  readonly name: string;
  readonly availability: Availability;
  readonly labels: Readonly<Record<string, string>>;
  /** The node's previous name. Omitted unless its pool was renamed. */
  readonly former_name?: string;
  /** The IP address that a manager advertises. Omitted for a worker. */
  readonly address?: string;
}

/** The parameters of each script, apart from the node's name. The comment at the top of each script explains them. */
export interface Inputs {
  readonly bootstrap: Provenance & {
    readonly ADVERTISE: string;
    readonly LISTEN: string;
    readonly DATA_PATH: string;
    readonly DATA_PATH_PORT: number;
    readonly POOLS: string;
    readonly POOL_SIZE: number;
    readonly INGRESS_SIZE: number;
    readonly BOOT_SECONDS: number;
    readonly GENERATION: number;
    readonly AVAILABILITY: Availability;
    readonly OTHERS: string;
    /** Secret. */
    readonly RESTORE: string;
    /** Secret. */
    readonly BACKUPS?: string;
    readonly REPORT: string;
  };
  readonly check_empty_swarm: {
    /** Secret. */
    readonly STORAGE: string;
    readonly START_EMPTY: string;
  };
  readonly "report-swarm": {
    readonly HOST: string;
    readonly ADVERTISE: string;
    readonly DATA_PATH_PORT: number;
    readonly WORKER_ROTATION: number;
    readonly MANAGER_ROTATION: number;
    readonly CA_ROTATION: number;
    readonly UNLOCK_ROTATION: number;
    readonly POOL_DAEMONS?: Readonly<Record<string, string>>;
    readonly DAEMON: string;
    readonly MAINTENANCE: string;
  };
  readonly rotate: {
    readonly CLUSTER: string;
    readonly CA_ROTATION: number;
    readonly WORKER_TOKEN_ROTATION: number;
    readonly MANAGER_TOKEN_ROTATION: number;
    readonly ROTATE_SECONDS: number;
    readonly AWAITS_CA: boolean;
  };
  readonly "unlock-key": { readonly CLUSTER: string; readonly ROTATION: number };
  readonly join: Provenance & {
    readonly ROLE: Role;
    readonly AVAILABILITY: Availability;
    readonly MANAGERS: string;
    /** Secret. */
    readonly TOKEN: string;
    readonly ADVERTISE: string;
    readonly LISTEN: string;
    readonly DATA_PATH: string;
    readonly DATA_PATH_PORT: number;
    readonly BOOT_SECONDS: number;
    readonly JOIN_SECONDS: number;
    readonly GENERATION: number;
    readonly RECONCILE: string;
    readonly IS_FIRST: "true" | "";
    readonly IMAGE_DAYS?: number;
    readonly STORE_PORT?: number;
    readonly TUNNEL_ADDRESS?: string;
    readonly PATHS?: string;
  } & Partial<ServerFiles & RepairFacts>;
  readonly "repair-node": Provenance & {
    readonly IS_FIRST: "true" | "";
    readonly IS_REPAIR: "true" | "";
    readonly ADVERTISE: string;
    readonly BOOT_SECONDS: number;
  } & Partial<RepairFacts>;
  readonly "image-cleanup": { readonly IMAGE_DAYS: number };
  readonly "log-retention": { readonly LOG_DAYS: number };
  readonly "image-store": { readonly ROLE: string; readonly ADDRESS: string; readonly STORE_PORT: number };
  readonly tunnel: { readonly TUNNEL_ADDRESS: string; readonly DATA_PATH_PORT: number };
  readonly "record-tunnel": { readonly CLUSTER: string; readonly IS_ON: boolean };
  readonly "sync-images": Readonly<Record<string, never>>;
  readonly "clean-images": { readonly DAYS: number };
  readonly "reconcile-pool": {
    readonly CLUSTER: string;
    readonly ROLE: Role;
    readonly READY_SECONDS: number;
    readonly LISTEN_PORT: number;
    readonly DATA_PATH_PORT: number;
    readonly RECONCILE: string;
    readonly ROSTER: readonly RosterEntry[];
    readonly DRAIN_SECONDS?: number;
  } & Partial<SwarmWide>;
  readonly "permit-deletion": {
    readonly CLUSTER: string;
    readonly NAMES: readonly string[];
    readonly IS_PROTECTED: boolean;
    readonly SPENT?: readonly string[];
    readonly UNRECORDED?: readonly string[];
    readonly DRAIN_SECONDS?: number;
  };
  readonly "record-data": {
    readonly CLUSTER: string;
    readonly MEMBERS: readonly string[];
    readonly ASKED: string;
    readonly DISKS: readonly DiskReport[];
    readonly GONE: readonly string[];
    readonly FORMER: Readonly<Record<string, string>>;
    readonly UNGUARDED: readonly string[];
    readonly UNRECORDED?: readonly string[];
    readonly UNMATCHED: readonly string[];
    readonly START_SECONDS: number;
  };
  readonly leave: {
    readonly CLUSTER: string;
    readonly GENERATION: number;
    readonly NODE_ID: string;
    readonly DRAIN_SECONDS: number;
    /** Set if the node leaves the swarm before its replacement is created, and omitted otherwise. */
    readonly LEAVES_FIRST?: "true";
    /** What becomes of the host of a standalone `Swarm`. Omitted for the droplet of a cluster. */
    readonly OWN_HOST?: "kept" | "may-be-deleted";
    readonly FORMER_NAME?: string;
  };
  readonly rollout: {
    readonly CLUSTER: string;
    readonly VERSION: string;
    readonly DAEMON: string;
    readonly MAINTENANCE: string;
    readonly NAMES: string;
    readonly POOL?: string;
    readonly POOL_DAEMONS?: Readonly<Record<string, string>>;
    readonly READY_SECONDS: number;
    readonly DRAIN_SECONDS: number;
  };
  readonly "update-host": {
    readonly DOCKER_VERSION: string;
    readonly DOCKER_MIRROR: string;
    /** May be secret. */
    readonly DAEMON: string;
    readonly MAINTENANCE: string;
  };
  readonly unlock: {
    /** Secret. */
    readonly UNLOCK_KEY: string;
    readonly AFTER: string;
    readonly BOOT_SECONDS: number;
  };
  readonly "docker-api": {
    readonly WANTED: "on" | "off";
    /** Changing this value makes the script run again. */
    readonly CHANGE: string;
    /** Secret. */
    readonly UNLOCK_KEY: string;
  } & Partial<ServerFiles>;
  readonly backup: { readonly SNAPSHOT_SCHEDULE?: string; readonly SNAPSHOTS?: string } & (
    | { readonly WANTED: "off"; readonly CHANGE: string }
    | {
        readonly WANTED: "on";
        /** Changing this value makes the script run again. */
        readonly CHANGE: string;
        readonly SCHEDULE: string;
        /** Secret. */
        readonly SETTINGS: string;
      }
  );
  readonly alerts: { readonly PORT: number; readonly URL: string; readonly SET_UP: string };
  readonly "every-minute": Readonly<Record<string, never>>;
  readonly "volume-backups": { readonly SCHEDULE: string; readonly SETTINGS: string };
  /** Secret. */
  readonly "take-volume-backups": {
    readonly STORAGE: string;
    readonly PASSWORD: string;
    readonly KEEP_DAYS: number;
    readonly MAX_PAUSE_SECONDS: number;
    readonly OWNER: string;
    readonly GENERATION: number;
    readonly TAKE_OVER: string;
  };
  readonly "take-snapshots": {
    readonly CLUSTER: string;
    readonly ENDPOINT: string;
    /** Secret. */
    readonly TOKEN: string;
    readonly KEEP: number;
    /** Maps the name of each block volume to its ID. */
    readonly VOLUMES: Readonly<Record<string, string>>;
  };
  readonly "take-backup": {
    readonly CLUSTER: string;
    readonly RECIPIENT: string;
    /** Secret. */
    readonly STORAGE: string;
  };
  readonly "restore-backup": {
    readonly ADVERTISE: string;
    readonly LISTEN: string;
    readonly DATA_PATH: string;
    /** Secret. */
    readonly STORAGE: string;
    /** Secret. */
    readonly IDENTITY: string;
    readonly BACKUP: string;
  };
}

/**
 * The swarm-wide settings that can be changed on a running swarm. They are passed to `reconcile-pool.py` only
 * when it runs for the manager pool.
 */
export interface SwarmWide {
  /**
   * How long node certificates are valid, in hours. 0 leaves the swarm's setting unchanged. An empty `AUTOLOCK` or
   * `EXTERNAL_CAS` likewise leaves that setting unchanged.
   */
  readonly CERT_HOURS: number;
  readonly AUTOLOCK: "true" | "false" | "";
  readonly EXTERNAL_CAS: string;
  /** Makes the script run again after a restore, which can leave all its other inputs unchanged. Omitted if it is 0. */
  readonly GENERATION?: number;
  /** Omitted unless `allowMissingReplicas` is true. */
  readonly ALLOW_MISSING_REPLICAS?: "true";
}

/** A script's name. */
export type ScriptName = keyof Inputs;

/**
 * The interpreter of each script. Bash is used for scripts that run programs on the host, and Python for scripts that
 * query and change the swarm.
 */
const INTERPRETERS: Readonly<Record<ScriptName, "bash" | "python3">> = {
  bootstrap: "bash",
  check_empty_swarm: "python3",
  "report-swarm": "python3",
  rotate: "python3",
  "unlock-key": "python3",
  join: "bash",
  "repair-node": "bash",
  "image-cleanup": "bash",
  "log-retention": "bash",
  "image-store": "bash",
  tunnel: "bash",
  "record-tunnel": "python3",
  "sync-images": "python3",
  "clean-images": "python3",
  "take-snapshots": "python3",
  "reconcile-pool": "python3",
  "permit-deletion": "python3",
  "record-data": "python3",
  leave: "python3",
  rollout: "python3",
  "update-host": "bash",
  unlock: "bash",
  "docker-api": "bash",
  backup: "bash",
  alerts: "bash",
  "every-minute": "python3",
  "volume-backups": "bash",
  "take-volume-backups": "python3",
  "take-backup": "python3",
  "restore-backup": "python3",
};

/** Time limits for waits in the scripts, in seconds. The scripts have the same defaults. */
export const BOUNDS = {
  /** How long to wait for the engine to respond and load its swarm state, and for the managers to commit a change. */
  WAIT_SECONDS: 60,
  /** How long to wait for the lock that a script must hold to change the swarm's membership. */
  LOCK_SECONDS: 3600,
} as const;

/**
 * Serializes a script's parameters as JSON, with one parameter per line. They are passed on stdin because they may be
 * secret: stdin appears neither in `ps` nor in the error of a failed Command.
 */
export function input(values: Inputs[ScriptName]): string {
  const lines = Object.entries<unknown>({ ...values }).map(
    ([key, value]) => ` "${key.toLowerCase()}": ${JSON.stringify(value)}`,
  );
  return `{\n${lines.join(",\n")}\n}`;
}

/**
 * Returns the shell command that runs a script on a host. It is split into three short lines, because a Pulumi preview shows
 * only three lines of a value, and 150 characters of each.
 *
 * @param logPrefix - The prefix of the script's log messages, such as the name of a node or a pool.
 * @param seconds - The time limit, after which the script is terminated.
 */
export function command(name: ScriptName, logPrefix: string, seconds: number, user = "root"): string {
  const interpreter = INTERPRETERS[name];
  const run = interpreter === "bash" ? `bash ${name}.sh` : `python3 -ES ${name}.py`;
  // `timeout` itself must run as root to be able to kill a root process.
  return `cd ${VERSION_FOLDER} &&\n${UNPACK} &&\n${asRoot(user)}timeout ${seconds} ${run} ${quote(logPrefix)}`;
}

/**
 * Returns the shell command that runs a script when a Command is deleted. Pulumi runs the command that an earlier
 * `pulumi up` stored in the state. A host that joined later may lack that version of the scripts, so the command falls back
 * to the newest version.
 */
export function commandAtDeletion(...args: Parameters<typeof command>): string {
  return command(...args).replace(" &&", ` 2>/dev/null || cd "$(ls -td ${FOLDER}/*/ | head -n 1)" &&`);
}
