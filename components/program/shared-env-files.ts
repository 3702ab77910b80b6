/** Finds the uncommitted env files that this Pulumi stack shares with another one of the project, such as staging. */
import { statSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import { isTree, mapValues } from "../applications/stack/compose/tree";
import { VariableSources } from "../applications/stack/variable-sources";
import { isCommitted } from "../common/git";
import { stackFiles } from "../common/pulumi-stacks";
import { savedConfig, SavedValue } from "./saved-config";
import { readSettings } from "./settings";

/**
 * Returns a warning for each other Pulumi stack that reads an uncommitted env file of the current Pulumi
 * stack.
 */
export function sharedEnvFileWarnings(): string[] {
  const current = pulumi.getStack();
  const configs = stackFiles(path.resolve(pulumi.getRootDirectory()));
  const currentConfig = configs.get(current);
  const others = [...configs].filter(([stack]) => stack !== current);
  if (!currentConfig || others.length === 0) return [];

  // A missing or empty file has no secrets to share.
  const uncommitted = envFilesOf(currentConfig).filter(
    file => statSync(file, { throwIfNoEntry: false })?.size && !isCommitted(file),
  );
  if (uncommitted.length === 0) return [];

  return others.flatMap(([other, config]) => {
    try {
      const shared = envFilesOf(config).filter(file => uncommitted.includes(file));
      if (shared.length === 0) return [];
      return `the Pulumi stacks ${current} and ${other} both read the uncommitted ${shared.map(file => path.relative(".", file)).join(", ")}, so they get the same secrets. Give each Pulumi stack its own copy in \`storedFiles\`: see docs/variables.md`;
    } catch (error) {
      return `cannot tell whether ${config} names the same env files: ${(error as Error).message}`;
    }
  });
}

/**
 * Returns the local env files that the Docker stacks in a Pulumi.STACK.yaml read. Encrypted values count as
 * empty, because each Pulumi stack has a different key.
 */
function envFilesOf(configFile: string): string[] {
  const { stacks = {} } = readSettings(mapValues(savedConfig(configFile), unencryptedText));
  const files = Object.entries(stacks).flatMap(([key, stack]) => {
    const { name = key, compose, overrides = [], envFiles, profiles = [], variables = {} } = stack;
    return VariableSources.localFiles({
      name,
      files: [compose, ...overrides].filter(Boolean),
      envFiles: envFiles?.filter(Boolean),
      profiles,
      variables,
      storedFiles: stack.storedFiles ?? {},
    });
  });
  return [...new Set(files)];
}

/** Replaces each scalar in a saved value with its text, and each secret with empty text. */
function unencryptedText(value: unknown): unknown {
  if (value instanceof SavedValue) return value.text;
  if (Array.isArray(value)) return value.map(unencryptedText);
  if (!isTree(value)) return value;
  return value.secure instanceof SavedValue ? "" : mapValues(value, unencryptedText);
}
