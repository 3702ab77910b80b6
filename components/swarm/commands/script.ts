import type { Availability } from "../../nodes/args";
import type { Role } from "../../nodes/node";
import { FOLDER, PLACE, UNPACK } from "./script-archive";

/** Certificates and private key for a manager's Docker API, as the scripts take them. Secret. */
export interface ServerFiles {
  readonly CA: string;
  readonly CERTIFICATE: string;
  readonly KEY: string;
}

/** What is known of a node's disks, as `record-data.py` takes it. */
export interface DiskReport {
  readonly id: string;
  /** The paths that outlive its host, and `volumes` if Docker's volumes do. */
  readonly lasting: readonly string[];
  /** The volumes and paths that its join has found. */
  readonly found: readonly string[];
  /** Empty unless its pool was renamed. */
  readonly former_name: string;
}

/** A node as `reconcile-pool.py` takes it. */
export interface RosterEntry {
  readonly id: string;
  readonly name: string;
  readonly availability: Availability;
  readonly labels: Readonly<Record<string, string>>;
  /** Left out unless its pool was renamed. */
  readonly former_name?: string;
}

/** The values that each script takes besides its node's name. The first lines of a script explain them. */
export interface Inputs {
  readonly bootstrap: {
    readonly ADVERTISE: string;
    readonly LISTEN: string;
    readonly DATA_PATH: string;
    readonly DATA_PATH_PORT: number;
    readonly POOLS: string;
    readonly POOL_SIZE: number;
    readonly INGRESS_SIZE: number;
    readonly BOOT_SECONDS: number;
    readonly GENERATION: number;
    readonly OTHERS: string;
    /** Secret. */
    readonly RESTORE: string;
    readonly REPORT: string;
  };
  readonly "report-swarm": {
    readonly HOST: string;
    readonly ADVERTISE: string;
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
  };
  readonly "unlock-key": { readonly CLUSTER: string; readonly ROTATION: number };
  readonly join: {
    readonly CLUSTER: string;
    readonly ROLE: Role;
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
    readonly KNOWN: string;
    readonly IMAGE_DAYS?: number;
    readonly PATHS?: string;
  } & Partial<ServerFiles>;
  readonly "image-cleanup": { readonly IMAGE_DAYS: number };
  readonly "clean-images": { readonly DAYS: number };
  readonly members: { readonly CLUSTER: string; readonly ASKED: string; readonly JOIN_SECONDS: number };
  readonly "reconcile-pool": {
    readonly CLUSTER: string;
    readonly ROLE: Role;
    readonly READY_SECONDS: number;
    readonly LISTEN_PORT: number;
    readonly DATA_PATH_PORT: number;
    readonly RECONCILE: string;
    readonly ROSTER: readonly RosterEntry[];
  } & Partial<SwarmWide>;
  readonly "permit-deletion": { readonly CLUSTER: string; readonly NAMES: readonly string[] };
  readonly "record-data": {
    readonly CLUSTER: string;
    readonly MEMBERS: readonly string[];
    readonly ASKED: string;
    readonly DISKS: readonly DiskReport[];
    readonly GONE: readonly string[];
    readonly UNGUARDED: readonly string[];
    readonly UNMATCHED: readonly string[];
    readonly START_SECONDS: number;
  };
  readonly leave: {
    readonly CLUSTER: string;
    readonly GENERATION: number;
    readonly NODE_ID: string;
    readonly DRAIN_SECONDS: number;
    /** Left out if false. */
    readonly LEAVES_FIRST?: "true";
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
    /** A new value runs the script again. */
    readonly CHANGE: string;
    /** Secret. */
    readonly UNLOCK_KEY: string;
  } & Partial<ServerFiles>;
  readonly backup: { readonly SNAPSHOT_SCHEDULE?: string; readonly SNAPSHOTS?: string } & (
    | { readonly WANTED: "off"; readonly CHANGE: string }
    | {
        readonly WANTED: "on";
        /** A new value runs the script again. */
        readonly CHANGE: string;
        readonly SCHEDULE: string;
        /** Secret. */
        readonly SETTINGS: string;
      }
  );
  readonly "take-snapshots": {
    readonly CLUSTER: string;
    readonly ENDPOINT: string;
    /** Secret. */
    readonly TOKEN: string;
    readonly KEEP: number;
    /** Ids by name. */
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

/** The settings that can be changed while the swarm lives. Only the pool of managers has them. */
export interface SwarmWide {
  /** Validity of certificates. 0 keeps the present value, and so does an empty `AUTOLOCK` or `EXTERNAL_CAS`. */
  readonly CERT_HOURS: number;
  readonly AUTOLOCK: "true" | "false" | "";
  readonly EXTERNAL_CAS: string;
  /** Left out if false. */
  readonly ALLOW_MISSING_REPLICAS?: "true";
}

/** A script's name. */
export type ScriptName = keyof Inputs;

/** The interpreter of each script. Bash is for running programs of the host, Python for reading and changing the swarm. */
const INTERPRETERS: Readonly<Record<ScriptName, "bash" | "python3">> = {
  bootstrap: "bash",
  "report-swarm": "python3",
  rotate: "python3",
  "unlock-key": "python3",
  join: "bash",
  "image-cleanup": "bash",
  "clean-images": "python3",
  "take-snapshots": "python3",
  members: "python3",
  "reconcile-pool": "python3",
  "permit-deletion": "python3",
  "record-data": "python3",
  leave: "python3",
  rollout: "python3",
  "update-host": "bash",
  unlock: "bash",
  "docker-api": "bash",
  backup: "bash",
  "take-backup": "python3",
  "restore-backup": "python3",
};

/** Time limits for waits in the scripts, in seconds. The scripts have the same defaults. */
export const BOUNDS = {
  /** For the engine to answer and to find its swarm, and for the managers to agree. */
  WAIT_SECONDS: 60,
  /** For the lock that a script needs to change the membership. */
  LOCK_SECONDS: 3600,
} as const;

/** Quotes a word for bash, if it needs quotes. */
export function quote(word: string): string {
  return /^[\w.:/-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * Returns a script's values as JSON for its stdin, with a line for each. They may be secret: on stdin they appear neither in
 * `ps` nor in the error of a Command that fails.
 */
export function input(values: Inputs[ScriptName]): string {
  const lines = Object.entries<unknown>({ ...values }).map(
    ([key, value]) => ` "${key.toLowerCase()}": ${JSON.stringify(value)}`,
  );
  return `{\n${lines.join(",\n")}\n}`;
}

/**
 * Returns the command that runs a script on a host. It has three short lines: a preview shows three lines of a value, and 150
 * characters of each.
 *
 * @param about - The node, pool or place that the script's messages begin with.
 * @param seconds - Time limit. The script is ended after so many seconds.
 */
export function command(name: ScriptName, about: string, seconds: number, user = "root"): string {
  const interpreter = INTERPRETERS[name];
  const run = interpreter === "bash" ? `bash ${name}.sh` : `python3 -ES ${name}.py`;
  // `timeout` must be root itself to end a program of root.
  const asRoot = user === "root" ? "" : "sudo -n ";
  return `cd ${PLACE} &&\n${UNPACK} &&\n${asRoot}timeout ${seconds} ${run} ${quote(about)}`;
}

/**
 * Returns the command that runs a script when a Command is deleted. An earlier `up` wrote it into the state. The host may
 * have joined later and have only other editions of the scripts, so the command falls back to the newest one.
 */
export function commandAtDeletion(...args: Parameters<typeof command>): string {
  return command(...args).replace(" &&", ` 2>/dev/null || cd "$(ls -td ${FOLDER}/*/ | head -n 1)" &&`);
}
