/**
 * Reads a Pulumi stack's configuration by the keys in table.ts. The program and the CLI both use this file, so it must not
 * load Pulumi's SDK.
 */
import type * as pulumi from "@pulumi/pulumi";

import type { SwarmIngressArgs } from "../applications/ingress/args";
import type { SwarmStackArgs } from "../applications/stack/args";
import {
  type AddError,
  getOwnProperty,
  isTree,
  mapValues,
  type Tree,
} from "../applications/stack/compose/tree";
import { stackArgsFromConfig } from "../applications/stack/stored-by-name";
import type { SwarmClusterArgs } from "../cluster/args";
import { SSH_FROM } from "../cluster/table";
import { Reading } from "../common/reading";
import { COMMON_KEYS, KEYS } from "./table";

/** The keys of the configuration that are no arguments of the cluster. */
export interface ProgramSettings {
  readonly name: string;
  readonly ingress?: Omit<SwarmIngressArgs, "cluster" | "name">;
  readonly stacks?: Readonly<Record<string, StackSettings>>;
}

type StackSettings = Omit<SwarmStackArgs, "cluster" | "compose" | "variables"> & {
  readonly compose: string;
  readonly variables?: Readonly<Record<string, string>>;
};

/** The programs in examples/ pass this key to `firewall.sshFrom`. `swarmFromConfig` refuses it. */
interface ExampleSettings {
  readonly sshFrom: readonly string[];
}

/** The settings that could be read. Even a required key may be missing, at any depth. */
export type Settings = Partial<pulumi.Unwrap<SwarmClusterArgs & ProgramSettings> & ExampleSettings>;

const REGION_SLUG = /^[a-z]{3}\d$/;

const ignore = (): void => undefined;

/**
 * Groups a configuration's values by their namespace, which is the name of a project or a provider. The keys in each
 * group lack that prefix.
 */
export function byNamespace(config: Readonly<Tree>): Map<string, Tree> {
  const namespaces = new Map<string, Tree>();
  for (const [key, value] of Object.entries(config)) {
    const [namespace = "", ...name] = key.split(":");
    namespaces.set(namespace, { ...namespaces.get(namespace), [name.join(":")]: value });
  }
  return namespaces;
}

/** Converts a project's values from the form in which Pulumi stores them to the form that the table describes. */
export function decodeValues(values: Readonly<Tree>, addError: AddError): Tree {
  const decoded = mapValues(values, decodeValue);
  if (isTree(decoded.stacks))
    decoded.stacks = mapValues(decoded.stacks, (stack, key) =>
      isTree(stack)
        ? stackArgsFromConfig(stack, (at, reason) => addError(`stacks.${key}.${at}`, reason))
        : stack,
    );
  return decoded;
}

/** Parses the value of a key. Pulumi passes a structured value to a program as JSON, and a scalar as plain text. */
export function decodeValue(value: unknown, key: string): unknown {
  const text = typeof value === "string" || value === undefined ? value : JSON.stringify(value);
  if (text === undefined || getOwnProperty(KEYS, key)?.kind === "string") return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/**
 * Normalizes a project's values as the program does, but refuses nothing: a user's own program may use the same keys in
 * another way. Leaves out the keys that are unknown, and the values that have the wrong type.
 *
 * @param values - The values by their keys, without the project's name.
 * @param addError - Gets the errors that the program would report for those values.
 */
export function readSettings(values: Readonly<Tree>, addError: AddError = ignore): Settings {
  const table = { ...KEYS, sshFrom: SSH_FROM };
  return new Reading(addError, ignore).keys(decodeValues(values, addError), table, "");
}

/** Returns the namespace that has the most settings, for a configuration whose Pulumi.yaml is not at hand. */
export function likeliestProject(config: Readonly<Tree>): string | undefined {
  const candidates = [...byNamespace(config)].map(([namespace, values]) => {
    const settings = readSettings(values);
    const distinctKeys = Object.keys(settings).filter(key => !COMMON_KEYS.includes(key));
    return { namespace, count: distinctKeys.length + Number(REGION_SLUG.test(settings.region ?? "")) };
  });
  return candidates.filter(({ count }) => count > 0).sort((one, other) => other.count - one.count)[0]
    ?.namespace;
}
