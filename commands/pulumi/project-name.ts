/** Finds the name of the Pulumi project that a configuration belongs to. */

import { parseDocument } from "yaml";

import type { Tree } from "../../components/applications/stack/compose/tree";
import { projectFile } from "../../components/common/pulumi-stacks";
import { readText } from "../../components/common/text";
import { byNamespace, likeliestProject } from "../../components/program/settings";

/**
 * @param values - The configuration's values, by keys that include their namespace.
 * @param isFromFile - Whether the user has passed the configuration in a file, which may come from another project.
 */
export function projectOf(values: Tree, { isFromFile }: { readonly isFromFile: boolean }): string {
  const current = currentProject();
  const isCurrent = current !== undefined && (!isFromFile || byNamespace(values).has(current));
  return isCurrent ? current : (likeliestProject(values) ?? "");
}

/** Returns the `name` in Pulumi.yaml, or `undefined` outside a project. */
function currentProject(): string | undefined {
  const file = projectFile();
  const name = file && parseDocument(readText(file), { schema: "failsafe" }).get("name");
  return typeof name === "string" ? name : undefined;
}
