import * as pulumi from "@pulumi/pulumi";

import { CLUSTER } from "../cluster/table";
import { readArguments } from "../common/arguments";
import { type Argument, keys, names, string, type Table } from "../common/kinds";
import { Reader } from "../common/reader";
import { SYNONYMS } from "../common/typos";
import { FORMER_SWARM, type SwarmClusterArgs } from "../compatibility/released-programs";
import { INGRESS, type SwarmIngressArgs } from "../ingress/args";
import { STACK, type SwarmStackArgs } from "../stack/args";
import { isTree, mapValues } from "../stack/compose/tree";
import { stackArgsFromConfig } from "../stack/stored-by-name";
import { savedValues } from "./saved-config";

const PROJECT_IN_MANUAL = "digitalocean-swarm";

const without = (table: Table, ...omitted: string[]): Table =>
  Object.fromEntries(Object.entries(table).filter(([key]) => !omitted.includes(key)));

/**
 * The valid keys of the stack's configuration: the cluster's arguments, plus its name, its ingress and its Docker
 * stacks.
 */
const KEYS: Table = {
  name: { kind: "string", acceptsOutput: false },
  ...CLUSTER,
  swarm: { ...CLUSTER.swarm, keys: { ...CLUSTER.swarm.keys, ...FORMER_SWARM } },
  ingress: keys(without(INGRESS, "cluster", "name")),
  stacks: {
    ...names(keys({ ...without(STACK, "cluster"), variables: names({ ...string, isExact: true }) })),
    hint: "name the stack: `stacks: { shop: { compose: compose.yaml } }`",
  },
};

/** The cluster's name and arguments, read from the stack's configuration. */
export interface ClusterConfig {
  readonly name: string;
  readonly args: SwarmClusterArgs;
  readonly ingress?: Omit<SwarmIngressArgs, "cluster" | "name">;
  readonly stacks?: Readonly<Record<string, StackConfig>>;
}

type StackConfig = Omit<SwarmStackArgs, "cluster" | "compose" | "variables"> & {
  readonly compose: string;
  readonly variables?: Readonly<Record<string, string>>;
};

/**
 * Reads the stack's configuration.
 * @throws InvalidArgsError that lists every key that is missing, unknown or of the wrong type.
 */
export function readConfig(): ClusterConfig {
  const config = new pulumi.Config();
  const configuredKeys = Object.keys(pulumi.runtime.allConfig())
    .filter(key => key.startsWith(`${config.name}:`))
    .map(key => key.slice(config.name.length + 1));
  const values = Object.fromEntries(
    configuredKeys.map(key => [key, parseConfigValue(config.get(key) ?? "", KEYS[key])]),
  );

  // Validate the values. The reader collects all errors, and `raise` throws them together.
  const reader = new ConfigReader("Stack configuration");
  if (isTree(values.stacks))
    values.stacks = mapValues(values.stacks, (stack, key) =>
      isTree(stack)
        ? stackArgsFromConfig(stack, (at, reason) => reader.addError(`stacks.${key}.${at}`, reason))
        : stack,
    );

  const {
    name = "swarm",
    ingress,
    stacks,
    ...args
  } = readArguments<Partial<Omit<ClusterConfig, "args">>>(reader, values, KEYS, (path, validKeys) => {
    const suggestion = SYNONYMS.get(path);
    const advice = suggestion ? `did you mean ${suggestion}?` : `the valid keys are ${validKeys.join(", ")}`;
    reader.addError(path, `is not a key of this program; ${advice}`);
  });
  // Pulumi ignores the keys of other projects, so a line that was copied from the manual would have no effect.
  for (const key of Object.keys(pulumi.runtime.allConfig()))
    if (key.startsWith(`${PROJECT_IN_MANUAL}:`) && config.name !== PROJECT_IN_MANUAL)
      reader.addError(
        key,
        `must begin with this project's name: write ${key.replace(PROJECT_IN_MANUAL, config.name)}`,
      );
  if (ingress && stacks?.ingress)
    reader.addError("stacks.ingress", "is the name of the ingress's own stack; choose another name");
  reader.raise();
  return { name, args: args as SwarmClusterArgs, ingress, stacks };
}

/**
 * A `Reader` for the stack's configuration. It adds the `pulumi config set` command to errors about missing keys, and
 * looks up the source text of values in Pulumi.STACK.yaml.
 */
class ConfigReader extends Reader {
  private readonly saved = savedValues();

  public override spellingOf(path: string): string | undefined {
    const saved = this.saved.get(path);
    return saved?.isString ? undefined : saved?.text;
  }

  /**
   * Adds a validation error for the key at `path`. If the key is missing, appends the command that sets the key.
   */
  public override addError(path: string, reason: string): void {
    const advice = reason.startsWith("is missing")
      ? `: \`pulumi config set --path '${path}' VALUE\`, or in Pulumi.STACK.yaml`
      : "";
    super.addError(path, `${reason}${advice}`);
  }
}

/** Parses a config value. Pulumi passes structured values as JSON, and scalar values as plain strings. */
function parseConfigValue(value: string, argument?: Argument): unknown {
  if (argument?.kind === "string") return value;
  try {
    return JSON.parse(value);
  } catch {
    return value;
  }
}
