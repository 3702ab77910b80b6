/** Applies `x-remove`, and records the list items that `!override` and `!reset` discard. */
import * as path from "node:path";

import { UNREADABLE } from "../error-markers";
import { getOwnProperty, isTree, listOf, mapValues, type Tree, treeOf } from "../tree";
import { within } from "./disk";
import type { Layer, ListItem } from "./layer";
import { without } from "./merge";

/** An item that is lost because `file` replaces its whole list. */
export interface Discarded extends ListItem {
  /** The service as the earlier files define it. */
  readonly earlier: Tree;
}

const SECTIONS = ["services", "jobs"];

/** Tracks what the files of one stack take away from earlier files. */
export class Removals {
  /** The discarded items that no `x-remove` lists. */
  public discarded: Discarded[] = [];
  /** Maps each entry of an `x-remove` to whether it has matched an item. */
  private readonly matches = new Map<ListItem, boolean>();

  /** @param project - The folder of the stack's first compose file. */
  public constructor(private readonly project: string) {}

  public get unmatched(): ListItem[] {
    return [...this.matches].flatMap(([entry, hasMatched]) => (hasMatched ? [] : entry));
  }

  /**
   * Returns the merged earlier compose files without the items that the next file (`layer`) lists in `x-remove`, and
   * without the keys that it tags `!reset` or `!override`. Saves the list items that those tags drop in `discarded`,
   * for later warnings.
   */
  public apply(earlier: Tree, layer: Layer): Tree {
    for (const entry of layer.removals) if (!this.matches.has(entry)) this.matches.set(entry, false);
    this.discarded = this.discarded.filter(discarded => !this.markIfListed(discarded, layer));

    const reduced = mapValues(earlier, (services, section) =>
      layer.removals.length > 0 && SECTIONS.includes(section) && isTree(services)
        ? mapValues(services, (definition, service) => this.fromService(service, definition, layer))
        : services,
    );
    const kept = treeOf(without(reduced, layer.resets));

    for (const section of SECTIONS.filter(key => layer.resets.has(key)))
      for (const [service, definition] of Object.entries(treeOf(reduced[section])))
        this.saveDiscardedItems(
          service,
          treeOf(definition),
          treeOf(getOwnProperty(treeOf(kept[section]), service)),
          layer,
        );
    return kept;
  }

  /** Returns a service's definition without the items that the layer's `x-remove` lists. */
  public fromService(service: string, definition: unknown, layer: Layer): unknown {
    if (!isTree(definition)) return definition;
    return mapValues(definition, (list, key) =>
      Array.isArray(list)
        ? list.filter(item => !this.markIfListed({ service, key, item: treeOf(item) }, layer))
        : list,
    );
  }

  /**
   * Saves in `discarded` the volumes, ports and env files that a service loses because a compose file tags their list
   * `!reset` or `!override`.
   * @param earlier - The service before the tags were applied.
   * @param kept - The service after the tags were applied.
   */
  private saveDiscardedItems(service: string, earlier: Tree, kept: Tree, { file }: Layer): void {
    for (const key of ["volumes", "ports", "env_file"] as const)
      if (kept[key] === undefined)
        for (const item of listOf(earlier[key]).filter(isTree))
          this.discarded.push({ file, service, key, item, earlier });
  }

  /** Returns whether the layer's `x-remove` lists an item of a service, and flags the matching entries as used. */
  private markIfListed(
    { service, key, item }: { service: string; key: string; item: Tree },
    layer: Layer,
  ): boolean {
    const entries = layer.removals.filter(
      entry =>
        entry.service === service &&
        entry.key === key &&
        identityOf(key, entry.item, this.project) === identityOf(key, item, this.project),
    );
    for (const entry of entries) this.matches.set(entry, true);
    return entries.length > 0;
  }
}

/** Returns a string that is equal for two mounts, or two ports, that differ only in spelling and options. */
export function identityOf(key: string, item: Tree, project: string): string {
  if (item[UNREADABLE]) return JSON.stringify(item);

  const text = (value: unknown) =>
    typeof value === "string" || typeof value === "number" ? String(value) : "";
  const target = text(item.target);
  if (key === "ports")
    return `${text(item.published) || "0"}:${target}/${text(item.protocol).toLowerCase() || "tcp"}`;

  const source = text(item.source);
  const isPath = /^[./~]/.test(source);
  return `${isPath ? path.resolve(within(project, source)) : source}:${path.posix.resolve("/", target)}`;
}
