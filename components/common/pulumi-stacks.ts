/** Finds the Pulumi project's stacks by their configuration files, which is much faster than `pulumi stack ls`. */
import { existsSync, readdirSync } from "node:fs";
import * as path from "node:path";

import { readText } from "./text";

const PROJECT_FILES = ["Pulumi.yaml", "Pulumi.yml"];

/** Returns the path of Pulumi.yaml. Like Pulumi, this also looks for the project in the parent folders. */
export function projectFile(folder = process.cwd()): string | undefined {
  const file = PROJECT_FILES.map(name => path.join(folder, name)).find(candidate => existsSync(candidate));
  const parent = path.dirname(folder);
  return file ?? (parent === folder ? undefined : projectFile(parent));
}

/** Maps the name of each stack of the folder's project to its file. */
export function stackFiles(folder?: string): Map<string, string> {
  const project = projectFile(folder);
  if (project === undefined) return new Map<string, string>();

  // Loading a YAML parser would slow down the CLI's daily commands.
  const [, configured = ""] = /^stackConfigDir: *["']?([^"'#\n]+)/m.exec(readText(project)) ?? [];
  const configFolder = path.resolve(path.dirname(project), configured.trim());

  const files = new Map<string, string>();
  for (const file of existsSync(configFolder) ? readdirSync(configFolder) : []) {
    const name = /^Pulumi\.(.+)(?<!\.deploy)\.ya?ml$/.exec(file)?.[1];
    if (name !== undefined) files.set(name, path.join(configFolder, file));
  }
  return files;
}

/** Removes the organization and the project from a name such as `acme/shop/prod`. */
const unqualified = (stack: string): string => stack.slice(stack.lastIndexOf("/") + 1);

export const isProjectStack = (stack: string): boolean => stackFiles().has(unqualified(stack));

export const hasOtherStacks = (stack: string, folder?: string): boolean =>
  [...stackFiles(folder).keys()].some(name => name !== unqualified(stack));
