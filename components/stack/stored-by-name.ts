/**
 * In the configuration, a stored env file can be a map with one secret for each name, so that Git can merge changes.
 *
 * Each secret is the whole `NAME=value`, also in the stack's `environment`. Pulumi masks a secret wherever it occurs in a
 * message, so a value such as `shop` on its own would make them unreadable.
 */
import { parseEnvFile } from "./compose/load/env-file";
import { referencedNames } from "./compose/load/variables";
import { type Complain, isTree, mapValues, own, type Tree } from "./compose/tree";

/** Converts a configured stack to the arguments of a `SwarmStack`. */
export function fromStoredByName(stack: Tree, complain: Complain): Tree {
  const converted = { ...stack };
  if (isTree(stack.storedFiles))
    converted.storedFiles = mapValues(stack.storedFiles, (copy, file) => {
      if (!isTree(copy)) return copy;

      const lines = mapValues(copy, String);
      for (const [name, line] of Object.entries(lines))
        if (!line.startsWith("#") && /^\s*(?:export\s+)?([^\s=:]+)/.exec(line)?.[1] !== name)
          complain(
            `storedFiles[${JSON.stringify(file)}].${name}`,
            `must be the whole line, as in ${name}=value. Remove it, and run \`digitalocean-swarm env set ${name}\``,
          );
      return joinLines(lines);
    });

  if (isTree(stack.environment))
    converted.environment = mapValues(stack.environment, values =>
      isTree(values) ? mapValues(values, withoutName) : values,
    );
  return converted;
}

const withoutName = (value: unknown, name: string): unknown =>
  typeof value === "string" && value.startsWith(`${name}=`) ? value.slice(name.length + 1) : value;

/** Returns the text of an env file. Pulumi does not keep a map's order, so each line follows those that it refers to. */
export function joinLines(lines: Readonly<Record<string, string>>): string {
  const seen = new Set<string>();
  const withReferences = (name: string): string[] => {
    const line = own(lines, name);
    if (line === undefined || seen.has(name)) return [];
    seen.add(name);

    const [setting] = parseEnvFile(line, () => undefined);
    const references = setting?.isLiteral ? [] : referencedNames(setting?.value ?? "");
    return [...references.flatMap(withReferences), line];
  };
  return `${Object.keys(lines).sort().flatMap(withReferences).join("\n")}\n`;
}
