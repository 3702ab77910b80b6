/**
 * In the configuration, a stored env file can be a map with one secret for each name, so that Git can merge changes.
 *
 * Each secret is the whole `NAME=value`, also in the stack's `environment`. Pulumi masks a secret wherever it occurs in a
 * message, so a value such as `shop` on its own would make them unreadable.
 */
import { isLineOf, joinLines } from "./compose/load/lines-by-name";
import { type AddError, isTree, mapValues, type Tree } from "./compose/tree";

/**
 * Converts a stack in Pulumi's configuration to the arguments of a `SwarmStack`. Only two keys change:
 * - In `storedFiles`, a map of lines becomes text: `{ ".env": { A: "A=1" } }` becomes `{ ".env": "A=1\n" }`. A line
 *   that neither sets the variable in its key nor is a comment is reported with `addError`.
 * - In `environment`, each value loses its prefix `NAME=`: `{ web: { A: "A=1" } }` becomes `{ web: { A: "1" } }`.
 *
 * Values of any other shape are left unchanged.
 */
export function stackArgsFromConfig(stack: Tree, addError: AddError): Tree {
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
      isTree(values) ? mapValues(values, withoutNamePrefix) : values,
    );
  return converted;
}

const withoutNamePrefix = (value: unknown, name: string): unknown =>
  typeof value === "string" && value.startsWith(`${name}=`) ? value.slice(name.length + 1) : value;
