/**
 * Lets an unset variable default to empty if its name suggests neither a secret nor a database. Other unset variables are
 * errors.
 */
import { leadingUnset } from "./error-markers";
import { isOptional } from "./secrecy";
import type { TranslationContext } from "./translate/context";
import { isTree, mapValues, type Tree } from "./tree";

/**
 * Finds values in `environment` and `build.args` that consist of a single unset, optional variable, such as `${DEBUG}`.
 * Replaces each with an empty string, and logs a warning.
 * @param tree - The merged compose files.
 */
export function emptyOptionalVariables(tree: Tree, translation: TranslationContext): Tree {
  if (!isTree(tree.services)) return tree;

  const services = mapValues(tree.services, (service, name) => {
    if (!isTree(service)) return service;

    const changed = { ...service };
    const { environment, build } = service;
    if (isTree(environment))
      changed.environment = emptyAndWarn(environment, `services.${name}.environment`, translation);
    if (isTree(build) && isTree(build.args))
      changed.build = {
        ...build,
        args: emptyAndWarn(build.args, `services.${name}.build.args`, translation),
      };
    return changed;
  });
  return { ...tree, services };
}

/** Replaces each value that consists of one unset, optional variable with "", and warns about those variables. */
function emptyAndWarn(settings: Tree, at: string, { settingPrefix, warn }: TranslationContext): Tree {
  const variables = new Set<string>();
  const values = mapValues(settings, (value, key) => {
    const { variable, rest } = leadingUnset(typeof value === "string" ? value : "");
    if (variable === undefined || rest !== "" || !isOptional(variable) || !isOptional(key)) return value;
    variables.add(variable);
    return "";
  });
  const [first] = variables;

  if (first)
    warn(
      at,
      `these variables have no value and are left empty: ${[...variables].join(", ")}. ${settingPrefix ? "Set them with `digitalocean-swarm env set NAME`" : "Add them to `variables`"}, or write \${${first}:-} if an empty value is intended`,
    );
  return values;
}
