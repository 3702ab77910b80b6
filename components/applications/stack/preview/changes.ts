/** Describes the differences between two deployments by names, never by values. */
import * as path from "node:path";

import { isCommitted } from "../../../common/git";
import type { Attempts, ServiceSnapshot, Snapshot } from "../../../last-state/stacks";
import { getOwnProperty } from "../compose/tree";
import type { VariableSources } from "../variable-sources";
import { briefly } from "./brief";
import { changedKeys } from "./snapshot";

const MAX_NAMES = 12;

export class Changes {
  public readonly lines: string[];
  /** The local files that the changed variables come from. */
  private readonly files = new Set<string>();

  /** Compares the last successful deployment with the next deployment, and describes each difference in `lines`. */
  public constructor(
    { before, touched }: Attempts,
    after: Snapshot,
    private readonly sources: VariableSources,
  ) {
    const names = changedKeys(before.services, after.services);
    const added = names.filter(name => !getOwnProperty(before.services, name));
    const removed = names.filter(name => after.prune && !getOwnProperty(after.services, name));
    const changed = groupByDescription(names, name => {
      const old = getOwnProperty(before.services, name);
      const next = getOwnProperty(after.services, name);
      return old && next && this.describeService(name, old, next);
    });
    // A failed deployment may have changed these services, and this deployment will restore or remove them.
    const leftOver = touched.filter(
      name => !names.includes(name) && (getOwnProperty(after.services, name) ?? after.prune),
    );

    this.lines = [
      added.length > 0 && `adds ${added.join(", ")}`,
      ...changed.map(([summary, services]) => `changes ${services.join(", ")}: ${summary}`),
      removed.length > 0 && `removes ${removed.join(", ")}`,
      before.prune === false && after.prune && "removes any service that `prune: false` has kept",
      (before.redeploy ?? after.redeploy) !== after.redeploy &&
        "looks up every image's tag again, because `redeploy` has changed",
      leftOver.length > 0 &&
        `undoes any change that the failed deployment has left in ${leftOver.join(", ")}`,
    ].filter((line): line is string => typeof line === "string");
  }

  /** Returns a warning if a changed value comes from an uncommitted file, which may differ between colleagues. */
  public warnings(settingPrefix: string): string[] {
    const files = [...this.files].filter(file => !isCommitted(file)).map(file => path.relative(".", file));
    if (files.length === 0) return [];
    return [
      `this release replaces deployed values with those in your uncommitted ${files.sort().join(", ")}. If you did not mean to change the deployed values, first get the current values from the person who last deployed. \`${settingPrefix}storedFiles\` gives everybody the same values: see docs/variables.md`,
    ];
  }

  /** Returns the names of a service's changed settings and variables, with the source of each variable's new value. */
  private describeService(service: string, before: ServiceSnapshot, after: ServiceSnapshot): string {
    const settings = changedKeys(before.settings, after.settings).map(key => {
      const inFile = changedKeys(getOwnProperty(before.envFiles, key), getOwnProperty(after.envFiles, key));
      return inFile.length > 0 ? `${key} (${briefly(inFile, MAX_NAMES)})` : key;
    });

    const variables = groupByDescription(changedKeys(before.variables, after.variables), variable => {
      if (!getOwnProperty(after.variables, variable)) return "removed";
      const sources = this.sources.of(service, variable);
      for (const { file } of sources) if (file) this.files.add(file);
      return `from ${[...new Set(sources.map(({ name }) => name))].join(" and ")}`;
    }).map(([source, names]) => `${briefly(names, MAX_NAMES)} ${source}`);

    return [briefly(settings, MAX_NAMES), ...variables].filter(Boolean).join("; ");
  }
}

/** Groups names by their description, and drops those without one. */
function groupByDescription(
  names: readonly string[],
  describe: (name: string) => string | undefined,
): [string, string[]][] {
  const groups = new Map<string, string[]>();
  for (const name of names) {
    const description = describe(name);
    if (description) groups.set(description, [...(groups.get(description) ?? []), name]);
  }
  return [...groups];
}
