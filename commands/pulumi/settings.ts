/** Finds the project's settings in a configuration. components/program/settings.ts reads them, as for the program. */
import { readFileSync } from "node:fs";

import { parseDocument } from "yaml";

import { projectFile } from "../../components/common/pulumi-stacks";
import {
  byNamespace,
  likeliestProject,
  readSettings,
  type Settings,
} from "../../components/program/settings";
import { mapValues, type Tree } from "../../components/stack/compose/tree";
import type { Config, ConfigEntries } from "./config";

const valuesOf = (entries: ConfigEntries): Tree => mapValues(entries, ({ value }) => value);

/** Returns the project's valid settings. */
export function settingsOf({ project, entries }: Config): Settings {
  return readSettings(byNamespace(valuesOf(entries)).get(project) ?? {});
}

/**
 * Returns the name of the project that a configuration belongs to.
 * @param isFromFile - Whether the user has passed the configuration in a file, which may come from another project.
 */
export function projectOf(entries: ConfigEntries, { isFromFile }: { readonly isFromFile: boolean }): string {
  const values = valuesOf(entries);
  const current = currentProject();
  const isCurrent = current !== undefined && (!isFromFile || byNamespace(values).has(current));
  return isCurrent ? current : (likeliestProject(values) ?? "");
}

/** Returns the `name` in Pulumi.yaml, or `undefined` outside a project. */
function currentProject(): string | undefined {
  const file = projectFile();
  const name = file && parseDocument(readFileSync(file, "utf8"), { schema: "failsafe" }).get("name");
  return typeof name === "string" ? name : undefined;
}
