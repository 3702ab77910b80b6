/**
 * Reads the list of Docker volumes on each host. Unlike the swarm's node labels, the list has the actual names of volumes
 * that are named by a template such as `data-{{.Task.Slot}}`.
 */
import type { Copy } from "../inspect/data";

/** The volumes of one host. */
export interface Inventory {
  /** The names of all volumes on the host. */
  readonly volumes: readonly string[];
}

/** The inventories of the hosts that responded, by hostname. */
export type Inventories = ReadonlyMap<string, Inventory>;

/** Parses a host's volumes from the lines that scripts/inventory.sh prints. Other lines are ignored. */
export function parseInventory(printed: string): Inventory {
  const rows = printed.split("\n").map(line => line.split("\t"));
  return { volumes: rows.flatMap(([kind, name]) => (kind === "volume" && name ? [name] : [])) };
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
