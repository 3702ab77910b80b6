/** Validates the `variables` argument of a `SwarmStack`. */
import * as pulumi from "@pulumi/pulumi";

import { raise } from "../../common/errors";
import type { SwarmStackArgs } from "./args";
import type { Variables } from "./compose/load/variables";
import { mapValues } from "./compose/tree";

/**
 * Converts the variables to strings. JavaScript and YAML programs may pass numbers and booleans.
 * @throws InvalidArgsError for any other value, which would become `undefined` or `[object Object]`.
 */
export function variablesAsText(errorPrefix: string, given: Readonly<Record<string, unknown>>): Variables {
  const errors = Object.entries(given).flatMap(([name, value]) => {
    const path = `variables.${name}`;
    if (value === undefined || value === null)
      return {
        path,
        reason: "is an Output without a value; check the name of the output that it comes from",
      };

    const isText = typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
    return isText
      ? []
      : { path, reason: "must be a string; pass one field of the object, or convert it to JSON" };
  });

  raise(errorPrefix, errors);
  return mapValues(given, String);
}

/**
 * Returns the names of the secret variables. If the whole map is a single Output, either all variables are secret or none.
 */
export function secretNames(variables: SwarmStackArgs["variables"] = {}): pulumi.Output<string[]> {
  const wholeMap = pulumi.output(variables);
  return pulumi.unsecret(wholeMap).apply(async values => {
    const isSingleOutput = pulumi.Output.isInstance(variables) || variables instanceof Promise;
    const inputs = variables as Record<string, pulumi.Input<string>>;
    const names = Object.keys(values);
    const isSecret = await Promise.all(
      names.map(key =>
        isSingleOutput ? pulumi.isSecret(wholeMap) : pulumi.isSecret(pulumi.output(inputs[key])),
      ),
    );
    return names.filter((_, i) => isSecret[i]);
  });
}

/** Returns a warning for each variable that is not among the names that the compose files use. */
export function unusedVariableWarnings(variables: Variables, used?: ReadonlySet<string>): string[] {
  return Object.keys(variables)
    .filter(name => !used?.has(name))
    .map(
      name =>
        `variables.${name}: no compose file uses this variable, so no service gets its value. Add \`${name}: \${${name}}\` to a service's \`environment\`, or remove the variable`,
    );
}
