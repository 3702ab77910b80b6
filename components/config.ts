import * as pulumi from "@pulumi/pulumi";

import { readArguments } from "./common/arguments";
import type { Argument, Table } from "./common/kinds";
import { Reader } from "./common/reader";
import { FORMER_SWARM, type SwarmClusterArgs } from "./released-programs";
import { CLUSTER } from "./table";

/** Keys of the stack's configuration: the arguments of a cluster, with its name. */
const KEYS: Table = {
  name: { takes: "text", isLate: false },
  ...CLUSTER,
  swarm: { ...CLUSTER.swarm, keys: { ...CLUSTER.swarm.keys, ...FORMER_SWARM } },
};

/** The cluster's name and arguments, as the stack's configuration has them. */
export interface ClusterConfig {
  readonly name: string;
  readonly args: SwarmClusterArgs;
}

/**
 * Reads the stack's configuration.
 * @throws InvalidArgsError that lists every key that is missing, unknown or of the wrong kind.
 */
export function readConfig(): ClusterConfig {
  const config = new pulumi.Config();
  const given = Object.keys(pulumi.runtime.allConfig())
    .filter(key => key.startsWith(`${config.name}:`))
    .map(key => key.slice(config.name.length + 1));
  const values = given.map(key => [key, parse(config.get(key) ?? "", KEYS[key])]);
  const reader = new ConfigReader("Stack configuration");
  const { name = "swarm", ...args } = readArguments<{ name?: string }>(
    reader,
    Object.fromEntries(values) as object,
    KEYS,
    (path, known) => reader.fault(path, `is not a key of this program; it takes ${known.join(", ")}`),
  );
  reader.raise();
  return { name, args: args as SwarmClusterArgs };
}

/** Says of what is missing how to set it. */
class ConfigReader extends Reader {
  public override fault(path: string, reason: string): void {
    const how = reason.startsWith("is missing")
      ? `: \`pulumi config set --path '${path}' VALUE\`, or in Pulumi.STACK.yaml`
      : "";
    super.fault(path, `${reason}${how}`);
  }
}

/** Parses a value of the configuration. Pulumi hands structured values over as JSON, and plain ones as they are. */
function parse(text: string, argument?: Argument): unknown {
  if (argument?.takes === "text") return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
