/** Reads the values of the configuration's `stacks`, and writes them back. */
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";

import { type ComposeError, ErrorCollector } from "../../../components/applications/stack/compose/errors";
import { loadSources, type Sources } from "../../../components/applications/stack/compose/load/sources";
import { HIDDEN } from "../../../components/applications/stack/compose/load/variables";
import {
  getOwnProperty,
  isTree,
  mapValues,
  type Tree,
  treeOf,
} from "../../../components/applications/stack/compose/tree";
import { decodeValue, readSettings } from "../../../components/program/settings";
import { report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import type { Source } from "../../pulumi/cli";
import type { ConfigEntry } from "../../pulumi/config";
import { type ConfigChange, ConfigFile } from "../../pulumi/config-file";
import { pathBelow } from "../../pulumi/config-path";
import { describeExcess, encodedBytes, MAX_BYTES, MAX_KIB } from "../../pulumi/config-size";
import { enterProjectAbove } from "../../pulumi/project-folder";
import { leavesOf, toConfigFormat } from "../../values/layout";
import { isParsed, parsedLines } from "../../values/places";
import { mayBePublic, needsEncryption } from "../../values/secrecy";
import { Values } from "../../values/values";

/**
 * The keys of a stack whose errors stop `env`. Without `compose`, no value is known. The other keys are written back, which
 * would remove a value that could not be read.
 */
const NEEDED_KEY = /^(compose|variables|storedFiles|environment)\b/;

/** Returns the stacks that the Pulumi configuration lists, and changes into the project's folder. */
export async function configuredStacks(source: Source): Promise<ConfiguredStack[]> {
  if (source.outputs !== undefined)
    throw new CommandFailed("`env` needs the Pulumi stack itself: leave out --outputs");

  const file = await ConfigFile.of(source);
  const config = await file.readWithPassphrase();

  const key = `${config.project}:stacks`;
  const entry = config.entries[key];
  const stacks = treeOf(decodeValue(entry?.value, "stacks"));
  if (!entry || Object.keys(stacks).length === 0)
    throw new CommandFailed(
      `${path.basename(file.file)} has no \`stacks\`. If your own program creates the \`SwarmStack\`, pass the values as its arguments: see docs/variables.md`,
    );

  if (encodedBytes(stacks) > MAX_BYTES) report(`warning: ${describeExcess(config)}`);

  // The configuration's paths are relative to the project, which Pulumi also finds from a subfolder.
  enterProjectAbove();
  return Object.keys(stacks).map(name => new ConfiguredStack(name, file, { ...entry, key }, stacks));
}

export class ConfiguredStack {
  private readonly settings: Tree;

  /** @param entry - The entry of the configuration that `all` was decoded from. */
  public constructor(
    public readonly name: string,
    public readonly config: ConfigFile,
    private readonly entry: ConfigEntry & { readonly key: string },
    private readonly all: Tree,
  ) {
    this.settings = treeOf(all[name]);
  }

  /**
   * Returns the stack's values, and warns of missing env files.
   * @throws CommandFailed if the compose files cannot be read, because no value would then be known.
   */
  public read(): Values {
    const sources = this.sources();
    const errors = new ErrorCollector();
    const values = new Values(sources);
    loadSources(sources, errors);

    // A missing env file only causes the warning below.
    const blockingErrors = errors.all.filter(
      ({ kind, file = "" }) => kind !== "missing-file" || !isParsed(file, values),
    );
    if (blockingErrors.length > 0)
      throw new CommandFailed(`fix the stack ${this.name} first:${errorLines(blockingErrors)}`);

    // Parse each stored env file now, so that a syntax error is thrown early.
    for (const file of Object.keys(sources.storedFiles ?? {}))
      if (isParsed(file, values)) parsedLines(file, values);

    for (const file of new Set(values.compose.errors.flatMap(error => error.file ?? [])))
      if (isParsed(file, values))
        report(
          `warning: ${path.relative(".", file)} is neither stored nor on this machine, so its values are unknown. Copy the file to this machine to include them`,
        );
    return values;
  }

  /** Saves the values in the Pulumi configuration, and returns the configuration's changes. */
  public async write(values: Values): Promise<ConfigChange[]> {
    if (this.isOneText)
      throw new CommandFailed(
        `\`stacks\` is one JSON text in ${path.basename(this.config.file)}, so Pulumi cannot change a value in it. Nothing was written. Write \`stacks\` as a YAML mapping: see docs/configure.md`,
      );

    const { variables, environment = {} } = values.sources;
    const desired = {
      variables,
      storedFiles: toConfigFormat(values),
      environment: mapValues(environment, serviceEnvironment =>
        mapValues(serviceEnvironment, (value, name) => `${name}=${value}`),
      ),
    };

    // Refuse a change that grows the configuration beyond the size limit.
    const bytes = encodedBytes({ ...this.all, [this.name]: { ...this.settings, ...desired } });
    if (bytes > Math.max(MAX_BYTES, encodedBytes(this.all)))
      throw new CommandFailed(
        `the configuration's \`stacks\` would exceed ${MAX_KIB} KiB, which is more than Pulumi can pass to its program. Mount a large value from a local file`,
      );

    // Write only the keys that differ. Everything is encrypted, except for the variables that may be plain.
    const stackPath = pathBelow("stacks", this.name);
    const variablesByPath = new Map(
      Object.keys(variables).map(name => [pathBelow(`${stackPath}.variables`, name), name]),
    );
    const changes = Object.entries(desired)
      .flatMap(([key, tree]) =>
        configChanges(
          this.settings[key],
          Object.keys(tree).length > 0 ? tree : undefined,
          `${stackPath}.${key}`,
        ),
      )
      .map(change => {
        const variable = variablesByPath.get(change.path);
        return {
          ...change,
          isPlain: variable !== undefined && this.shouldStoreUnencrypted(variable, values),
        };
      });
    if (changes.length > 0) await this.config.change(changes);
    return changes;
  }

  private get isOneText(): boolean {
    return typeof this.entry.value === "string";
  }

  private isEncrypted(variable: string): boolean {
    if (this.isOneText) return this.entry.secret;
    return this.config.isEncrypted(this.entry.key, this.name, "variables", variable);
  }

  /**
   * Returns whether to store a variable unencrypted.
   * @throws CommandFailed if a build argument uses a secret.
   */
  private shouldStoreUnencrypted(name: string, values: Values): boolean {
    const { variables } = values.sources;
    // A build argument uses the variable if masking the variable changes the arguments.
    const argsOf = ({ compose }: Values) => mapValues(compose.builds, ({ args }) => args);
    const isInBuildArgument = !isDeepStrictEqual(
      argsOf(values),
      argsOf(values.with({ variables: { ...variables, [name]: HIDDEN } })),
    );
    if (isInBuildArgument && !mayBePublic(name))
      throw new CommandFailed(
        `${name} is in a build argument, which cannot be secret. Pass the value with \`build.secrets\``,
      );

    return (
      isInBuildArgument ||
      !(
        this.isEncrypted(name) ||
        needsEncryption(name, variables[name] ?? "", [this.name, ...values.services])
      )
    );
  }

  /** Converts the stack's configuration to the input of the compose parser. */
  private sources(): Sources {
    const settingPrefix = `stacks.${this.name}.`;
    const { stacks = {} } = readSettings({ stacks: { [this.name]: this.settings } }, (at, reason) => {
      if (at.startsWith(settingPrefix) && NEEDED_KEY.test(at.slice(settingPrefix.length)))
        throw new CommandFailed(`${at}: ${reason}`);
    });
    const stack = stacks[this.name];
    const { name = this.name, compose = "", overrides = [], profiles = [], variables = {} } = stack ?? {};

    return {
      name,
      settingPrefix,
      files: [compose, ...overrides],
      envFiles: stack?.envFiles,
      profiles,
      variables,
      secrets: Object.entries(variables).flatMap(([key, value]) => (this.isEncrypted(key) ? value : [])),
      storedFiles: stack?.storedFiles ?? {},
      environment: stack?.environment ?? {},
      builds: stack?.build !== undefined,
    };
  }
}

export const errorLines = (errors: readonly ComposeError[]): string =>
  errors.map(({ path, reason }) => `\n  - ${path}: ${reason}`).join("");

const toText = (value: unknown): string => String(value);

/**
 * Returns the changes that turn `old` into `desired` at the configuration path `at`. A change without a
 * value is a removal.
 */
function configChanges(old: unknown, desired: unknown, at: string): ConfigChange[] {
  const added =
    desired === undefined ? [] : [...leavesOf(desired, at)].map(([path, value]) => ({ path, value }));
  if (old === undefined || old === null) return added;
  if (isTree(old) && isTree(desired))
    return Object.keys({ ...old, ...desired }).flatMap(key =>
      configChanges(getOwnProperty(old, key), getOwnProperty(desired, key), pathBelow(at, key)),
    );
  const mustRemoveOld = isTree(old) || typeof desired !== "string";
  if (mustRemoveOld) return [{ path: at }, ...added];

  // YAML may have read the old value as a number or a boolean.
  const isUnchanged = toText(old) === desired;
  return isUnchanged ? [] : added;
}
