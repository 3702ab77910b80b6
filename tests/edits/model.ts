/** The compose files that the edits change, as immutable values. */

export const STACKS = ["a", "b"] as const;
export type StackKey = (typeof STACKS)[number];

export const SERVICES = ["db", "web", "cron", "mailer", "loader"] as const;
export type ServiceKey = (typeof SERVICES)[number];
/** The service whose command exits with 0 at once. The commands of the others keep running. */
export const ONE_OFF: ServiceKey = "loader";

/**
 * What a service can mount.
 *
 * - `rows` and `spool` are volumes of their stack.
 * - `uploads` has a `name`, so both stacks mean the same volume.
 * - `archive` is external, and was filled by hand on the manager.
 * - `assets` is external, and no node has it at first.
 * - `path` is a host path that only this service uses. Every node has the folder.
 */
export const SOURCES = ["rows", "spool", "uploads", "archive", "assets", "path"] as const;
export type Source = (typeof SOURCES)[number];

/** The node on which a service outside the stacks has reserved all memory, and has taken the stacks' host ports. */
export const FULL_NODE = "worker-0";

export interface Mount {
  readonly source: Source;
  readonly target: string;
  readonly readOnly: boolean;
}

/** How a release is broken: no node has its image, its command exits with 1 or with 0, it never becomes healthy, its `pre_start` step fails, or a slow one-off does. */
export type Fault = "image" | "crash" | "exit" | "step" | "late" | "hang";

export const NEWEST_FORMAT = 4;

export interface Service {
  /** Otherwise it is in a profile that is off. */
  readonly enabled: boolean;
  readonly release: number;
  readonly replicas: number;
  readonly mounts: readonly Mount[];
  /** The values of the label that permits it to stop mounting something. */
  readonly unmount: readonly Source[];
  /** Whether it has the label with which its replicas may write to the same files. */
  readonly isApplication?: boolean;
  readonly healthcheck: boolean;
  readonly preStart: boolean;
  readonly constraint?: { readonly operator: "==" | "!="; readonly node: string };
  readonly spread?: "preferences" | "max_replicas_per_node";
  readonly port?: "ingress" | "host";
  /** Whether it reserves memory. */
  readonly reserves?: boolean;
  /** Whether it is a declared one-off that runs for longer than a server needs to count as healthy. */
  readonly slow?: boolean;
  /** The version of an image that upgrades its files, and refuses those of a later version. */
  readonly format?: number;
  readonly restart?: "always" | "unless-stopped" | "on-failure" | "no";
  readonly fault?: Fault;
}

export interface StackFile {
  readonly services: Readonly<Record<ServiceKey, Service>>;
  readonly external: readonly Source[];
}

/** The file of each stack that has one. */
export type Files = Readonly<Partial<Record<StackKey, StackFile>>>;

const PLAIN: Service = {
  enabled: true,
  release: 1,
  replicas: 1,
  mounts: [],
  unmount: [],
  healthcheck: false,
  preStart: false,
};

const mounting = (source: Source, readOnly = false): Mount[] => [{ source, target: "/mnt/1", readOnly }];

/** The file of stack `a` before the first edit. */
export const START: StackFile = {
  services: {
    db: { ...PLAIN, mounts: mounting("rows"), healthcheck: true },
    web: { ...PLAIN, mounts: mounting("uploads"), port: "ingress", preStart: true },
    cron: { ...PLAIN, mounts: mounting("uploads", true) },
    mailer: { ...PLAIN, enabled: false },
    loader: { ...PLAIN, enabled: false, mounts: mounting("rows") },
  },
  external: ["archive", "assets"],
};

export function withService(file: StackFile, key: ServiceKey, changes: Partial<Service>): StackFile {
  return { ...file, services: { ...file.services, [key]: { ...file.services[key], ...changes } } };
}

export function withExternal(file: StackFile, source: Source, isExternal: boolean): StackFile {
  const others = file.external.filter(other => other !== source);
  return { ...file, external: isExternal ? [...others, source] : others };
}

/** Returns those of the nodes that a service's constraint allows. */
export function allowedNodes({ constraint }: Service, nodes: readonly string[]): string[] {
  return nodes.filter(node => !constraint || (node === constraint.node) === (constraint.operator === "=="));
}

export function needsNodePerReplica({ port, spread }: Service): boolean {
  return port === "host" || spread === "max_replicas_per_node";
}

export const needsRoom = ({ port, reserves = false }: Service): boolean => port === "host" || reserves;

/** Returns whether the nodes have room for all replicas of a service, wherever its data is. */
export function fitsOn(service: Service, nodes: readonly string[]): boolean {
  const needed = needsNodePerReplica(service) ? service.replicas : Math.min(service.replicas, 1);
  return (
    allowedNodes(service, nodes).filter(node => node !== FULL_NODE || !needsRoom(service)).length >= needed
  );
}

/** Returns whether a service must run again after it has exited with 0. Without `restart`, the swarm restarts it. */
export function isAlwaysRestarted({ port, healthcheck, restart }: Service): boolean {
  return port !== undefined || healthcheck || (restart !== "on-failure" && restart !== "no");
}
