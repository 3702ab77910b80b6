/** Reads the configuration in the Pulumi program, which refuses every invalid setting. */
import * as pulumi from "@pulumi/pulumi";

import type { SwarmClusterArgs } from "../cluster/args";
import { readArguments } from "../common/arguments";
import { log } from "../common/log";
import { Reader } from "../common/reader";
import { SYNONYMS } from "../common/typos";
import type { IgnoredSetting } from "../last-state/ignored-settings";
import { findIgnoredSettings } from "./ignored-settings";
import { savedValues } from "./saved-config";
import { byNamespace, decodeValues, type ProgramSettings } from "./settings";
import { DEFAULT_CLUSTER_NAME, KEYS, PROJECT_OF_CLONE } from "./table";

/** The cluster's name and arguments, read from the stack's configuration. */
export interface ClusterConfig extends ProgramSettings {
  readonly args: SwarmClusterArgs;
  /** The settings that Pulumi certainly ignores. Only the last state tells whether they are new. */
  readonly ignored: readonly IgnoredSetting[];
}

export const CONFIG_PREFIX = "Stack configuration";

/**
 * Reads the stack's configuration, and warns of the keys of other namespaces that look like settings.
 * @throws InvalidArgsError that lists every key that is missing, unknown or of the wrong type.
 */
export function readConfig(): ClusterConfig {
  const { certain, likely } = findIgnoredSettings();
  const warn = ({ path, reason }: IgnoredSetting) => void log.warn(`${CONFIG_PREFIX}: ${path}: ${reason}`);
  likely.forEach(warn);

  try {
    return { ...readValues(), ignored: certain };
  } catch (error) {
    // An ignored setting may explain why a required key is missing.
    certain.forEach(warn);
    throw error;
  }
}

function readValues(): Omit<ClusterConfig, "ignored"> {
  const project = pulumi.getProject();
  const namespaces = byNamespace(pulumi.runtime.allConfig());

  // Validate the values. The reader collects all errors, and `raise` throws them together.
  const reader = new ConfigReader(CONFIG_PREFIX);
  const values = decodeValues(namespaces.get(project) ?? {}, (path, reason) => reader.addError(path, reason));

  const {
    name = DEFAULT_CLUSTER_NAME,
    ingress,
    stacks,
    ...args
  } = readArguments<Partial<ProgramSettings>>(reader, values, KEYS, (path, validKeys) => {
    const suggestion = SYNONYMS.get(path);
    const advice = suggestion ? `did you mean ${suggestion}?` : `the valid keys are ${validKeys.join(", ")}`;
    reader.addError(path, `is not a key of this program; ${advice}`);
  });
  // Pulumi ignores the keys of other projects, so a line that was copied from a clone would have no effect.
  for (const key of Object.keys(pulumi.runtime.allConfig()))
    if (key.startsWith(`${PROJECT_OF_CLONE}:`) && project !== PROJECT_OF_CLONE)
      reader.addError(
        key,
        `must begin with this project's name: write ${key.replace(PROJECT_OF_CLONE, project)}`,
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

  /** Records that a required key is missing, with the command that sets the key. */
  public override addMissing(path: string, reason: string): void {
    this.addError(path, `${reason}: \`pulumi config set --path '${path}' VALUE\`, or in Pulumi.STACK.yaml`);
  }
}
