/**
 * In the configuration, a stored env file can be a map with one secret for each name, so that Git can merge changes.
 *
 * Each secret is the whole `NAME=value`, also in the stack's `environment`. Pulumi masks a secret wherever it occurs in a
 * message, so a value such as `shop` on its own would make them unreadable.
 */
import { isLineOf, joinLines } from "./compose/load/lines-by-name";
import { type AddError, isTree, mapValues, type Tree } from "./compose/tree";

/** Converts a configured stack to the arguments of a `SwarmStack`. */
export function fromStoredByName(stack: Tree, addError: AddError): Tree {
  const converted = { ...stack };
  if (isTree(stack.storedFiles))
    converted.storedFiles = mapValues(stack.storedFiles, (copy, file) => {
      if (!isTree(copy)) return copy;

      const lines = mapValues(copy, String);
      for (const [name, line] of Object.entries(lines))
        if (!isLineOf(name, line))
          addError(
            `storedFiles[${JSON.stringify(file)}].${name}`,
            `must be the whole line, as in ${name}=value. Remove this entry, and run \`digitalocean-swarm env set ${name}\``,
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
