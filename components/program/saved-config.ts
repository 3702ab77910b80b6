/**
 * Reads Pulumi.STACK.yaml to find out two things that Pulumi does not tell a program: the exact text of a config value
 * before YAML parsed it, and whether the value is a secret.
 */
import { existsSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";
import { parseDocument, visit } from "yaml";

import { readText } from "../common/text";

/** A config value that Pulumi.STACK.yaml contains in plain text, not encrypted. */
export class SavedValue {
  /** @param isString - Whether YAML reads the value as a string, and not as a number, a boolean or a date. */
  public constructor(
    public readonly text: string,
    public readonly isString: boolean,
  ) {}
}

/** Returns this project's plain-text values in Pulumi.STACK.yaml, keyed by property path: `stacks.shop.variables.TAG`. */
export function savedValues(): ReadonlyMap<string, SavedValue> {
  const file = path.join(pulumi.getRootDirectory() || ".", `Pulumi.${pulumi.getStack()}.yaml`);
  return new Map(Object.entries(savedConfig(file)).flatMap(([key, value]) => leavesOf(value, key)));
}

/** Returns the configuration in a Pulumi stack's file, with a `SavedValue` for each scalar. */
export function savedConfig(file: string): Record<string, unknown> {
  // Parse as YAML 1.1 to match Pulumi, which reads `012` as an octal number. The check for duplicate keys takes
  // quadratic time.
  const document = parseDocument(existsSync(file) ? readText(file) : "", {
    version: "1.1",
    uniqueKeys: false,
  });

  visit(document, {
    // The YAML library calls this for each scalar (a node such as a string or a number). Each value except null
    // becomes a SavedValue, which keeps the text as written, so that `1.10` does not turn into `1.1`.
    // `role` is "key" for a map's key. The type "PLAIN" means that the scalar is neither quoted nor a block.
    Scalar(role, scalar) {
      const { source = "", type, value } = scalar;
      // Pulumi's YAML parser, written in Go, also reads `089`, `1e3` and `0o17` as numbers.
      const isString =
        typeof value === "string" && !(type === "PLAIN" && /^[-+]?\.?\d[\w.+-]*$/.test(source));
      // Keep keys as they are written, except for YAML's merge key `<<`.
      if (role === "key" && source !== "<<") scalar.value = source;
      else if (role !== "key" && value !== null) scalar.value = new SavedValue(source, isString);
    },
  });

  const { config } = (document.toJS({ maxAliasCount: -1 }) ?? {}) as {
    config?: Record<string, unknown> | null;
  };
  const prefix = `${pulumi.getProject()}:`;

  return Object.fromEntries(
    Object.entries(config ?? {}).map(([key, value]) => [
      key.startsWith(prefix) ? key.slice(prefix.length) : key,
      value,
    ]),
  );
}

/** Returns each scalar in a nested config value, together with its property path. */
function leavesOf(value: unknown, propertyPath: string): [string, SavedValue][] {
  if (value instanceof SavedValue) return [[propertyPath, value]];
  if (Array.isArray(value)) return value.flatMap((item, i) => leavesOf(item, `${propertyPath}[${i}]`));
  return Object.entries(value ?? {}).flatMap(([key, part]) => leavesOf(part, `${propertyPath}.${key}`));
}
