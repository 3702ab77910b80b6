/**
 * Reads the list of Docker volumes on each host. The list shows two things that the swarm's node labels do not: anonymous
 * volumes, and the actual names of volumes that are named by a template such as `data-{{.Task.Slot}}`.
 */
import type { Copy, DataView } from "../inspect/data";

/**
 * An anonymous volume that belongs to a task's container and contains files. Docker deletes the volume with that container.
 */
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

/** The volumes of one host. */
export interface Inventory {
  /** The names of all volumes on the host. */
  readonly volumes: readonly string[];
  readonly anonymous: readonly Omit<AnonymousVolume, "hostname">[];
}

/** The inventories of the hosts that responded, by hostname. */
export type Inventories = ReadonlyMap<string, Inventory>;

/**
 * Parses a host's volumes from the tab-separated lines `volume NAME` and `anonymous NAME CONTAINER STATE
 * SERVICE PATH`, which scripts/inventory.sh prints. Other lines are ignored.
 */
export function parseInventory(printed: string): Inventory {
  const rows = printed.split("\n").map(line => line.split("\t"));
  return {
    volumes: rows.flatMap(([kind, name]) => (kind === "volume" && name ? [name] : [])),
    // Skip containers that never started: their anonymous volumes contain only files from the image.
    anonymous: rows.flatMap(([kind, name = "", container = "", state, service = "", path = ""]) =>
      kind === "anonymous" && state !== "created"
        ? [{ name, service, path, container, isCurrent: state === "running" || state === "paused" }]
        : [],
    ),
  };
}

/**
 * Returns the anonymous volumes whose files may be worth keeping. They are sorted by service, then by mount path, and then
 * with the volumes of running tasks first.
 */
export function anonymousVolumes(
  { services, copies }: DataView,
  inventories: Inventories,
): AnonymousVolume[] {
  // Skip disposable services and paths, and the volumes that a node label already tracks by name.
  const isWorthKeeping = ({ name, service, path }: AnonymousVolume) => {
    const checked = services.find(candidate => candidate.name === service);
    const isNamed = copies.some(copy => copy.name === name);
    return checked?.keepsFiles && !checked.disposablePaths.includes(path) && !isNamed;
  };

  const sortKey = ({ service, path, isCurrent, hostname }: AnonymousVolume) =>
    [service, path, isCurrent ? 0 : 1, hostname].join(" ");
  return [...inventories]
    .flatMap(([hostname, { anonymous }]) => anonymous.map(volume => ({ ...volume, hostname })))
    .filter(isWorthKeeping)
    .sort((first, second) => sortKey(first).localeCompare(sortKey(second)));
}

/**
 * Replaces each volume name that is a template, such as `data-{{.Task.Slot}}`, with the names of the matching volumes on its
 * host. A template that matches no volume is returned unchanged.
 */
export function expandNameTemplates(copies: readonly Copy[], inventories: Inventories): Copy[] {
  return copies.flatMap(({ patterns = {}, ...copy }) => {
    // A volume that `copies` already lists under its own name cannot belong to a template.
    const labelledNames = copies.filter(({ hostname }) => hostname === copy.hostname).map(({ name }) => name);
    const volumes =
      inventories.get(copy.hostname)?.volumes.filter(name => !labelledNames.includes(name)) ?? [];
    const matches = volumes.flatMap(name => {
      const services = Object.entries(patterns).flatMap(([service, pattern]) =>
        new RegExp(pattern).test(name) ? [service] : [],
      );
      return services.length > 0 ? [{ ...copy, name, services: services.filter(Boolean) }] : [];
    });

    return matches.length > 0
      ? matches.sort((first, second) => first.name.localeCompare(second.name, "en", { numeric: true }))
      : [copy];
  });
}
