/** Reads the values of the configuration's `stacks`, and writes them back. */
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";

import { type ComposeError, ErrorCollector } from "../../../components/stack/compose/errors";
import { loadSources, type Sources } from "../../../components/stack/compose/load/sources";
import { HIDDEN } from "../../../components/stack/compose/load/variables";
import { isTree, mapValues, getOwnProperty, type Tree, treeOf } from "../../../components/stack/compose/tree";
import { fromStoredByName } from "../../../components/stack/stored-by-name";
import { report } from "../../common/print";
import { CommandFailed, messageOf } from "../../common/process";
import { promptIfPassphraseMissing, type Source } from "../../pulumi/cli";
import { type ConfigChange, ConfigFile } from "../../pulumi/config-file";
import { enterProjectAbove } from "../../pulumi/project-folder";
import { leavesOf, pathBelow, storedFilesOf } from "../../values/layout";
import { isParsed, parsedLines } from "../../values/places";
import { isSecret, mayBePublic } from "../../values/secrecy";
import { Values } from "../../values/values";

/** Pulumi passes the whole configuration in one environment variable, which Linux limits to 128 KiB. */
const MAX_KIB = 110;

export async function configuredStacks(source: Source): Promise<ConfiguredStack[]> {
  if (source.outputs !== undefined)
    throw new CommandFailed("`env` needs the Pulumi stack itself: leave out --outputs");
  const file = await ConfigFile.of(source);
  const config = await file.read().catch(async (error: unknown) => {
    if (await promptIfPassphraseMissing(messageOf(error))) return file.read();
    throw error;
  });

  const key = Object.keys(config).find(name => name.endsWith(":stacks")) ?? "";
  const all = treeOf(config[key]?.value);
  if (Object.keys(all).length === 0)
    throw new CommandFailed(
      `${path.basename(file.file)} has no \`stacks\`. If your own program creates the \`SwarmStack\`, pass the values as its arguments: see docs/variables.md`,
    );

  // The configuration's paths are relative to the project, which Pulumi also finds from a subfolder.
  enterProjectAbove();
  return Object.keys(all).map(name => new ConfiguredStack(name, file, key, all));
}

export class ConfiguredStack {
  private readonly settings: Tree;

  /** @param key - The configuration key of `all`. */
  public constructor(
    public readonly name: string,
    public readonly config: ConfigFile,
    private readonly key: string,
    private readonly all: Tree,
  ) {
    this.settings = treeOf(all[name]);
  }

  /** @throws CommandFailed if the compose files cannot be read, because no value would then be known. */
  public read(): Values {
    const sources = this.sources();
    const errors = new ErrorCollector();
    const values = new Values(sources);
    loadSources(sources, errors);
    const blocking = errors.all.filter(
      ({ kind, file = "" }) => kind !== "missing-file" || !isParsed(file, values),
    );
    if (blocking.length > 0)
      throw new CommandFailed(`fix the stack ${this.name} first:${errorLines(blocking)}`);

    for (const file of Object.keys(sources.storedFiles ?? {}))
      if (isParsed(file, values)) parsedLines(file, values);
    for (const file of new Set(values.compose.errors.flatMap(error => error.file ?? [])))
      if (isParsed(file, values))
        report(
          `warning: ${path.relative(".", file)} is neither stored nor on this machine, so its values are unknown`,
        );
    return values;
  }

  /** Returns the changes that it has made. */
  public async write(values: Values): Promise<ConfigChange[]> {
    const { variables, environment = {} } = values.sources;
    const wanted = {
      variables,
      storedFiles: storedFilesOf(values),
      environment: mapValues(environment, ofService =>
        mapValues(ofService, (value, name) => `${name}=${value}`),
      ),
    };
    const bytes = encodedBytes({ ...this.all, [this.name]: { ...this.settings, ...wanted } });
    if (bytes > Math.max(MAX_KIB * 1024, encodedBytes(this.all)))
      throw new CommandFailed(
        `the configuration's \`stacks\` would exceed ${MAX_KIB} KiB, which Pulumi cannot pass to its program. Mount a large value from a local file`,
      );

    const at = pathBelow("stacks", this.name);
    const variablesByPath = new Map(
      Object.keys(variables).map(name => [pathBelow(`${at}.variables`, name), name]),
    );
    const changes = Object.entries(wanted)
      .flatMap(([key, tree]) =>
        differences(this.settings[key], Object.keys(tree).length > 0 ? tree : undefined, `${at}.${key}`),
      )
      .map(change => {
        const variable = variablesByPath.get(change.path);
        return { ...change, isPlain: variable !== undefined && this.staysPlain(variable, values) };
      });
    if (changes.length > 0) await this.config.change(changes);
    return changes;
  }

  private isEncrypted(variable: string): boolean {
    return this.config.isEncrypted(this.key, this.name, "variables", variable);
  }

  private staysPlain(name: string, values: Values): boolean {
    const { variables } = values.sources;
    const argsOf = ({ compose }: Values) => mapValues(compose.builds, ({ args }) => args);
    const isInBuild = !isDeepStrictEqual(
      argsOf(values),
      argsOf(values.with({ variables: { ...variables, [name]: HIDDEN } })),
    );
    if (isInBuild && !mayBePublic(name))
      throw new CommandFailed(
        `${name} is in a build argument, which cannot be secret. Pass it with \`build.secrets\``,
      );

    return (
      isInBuild ||
      !(this.isEncrypted(name) || isSecret(name, variables[name] ?? "", [this.name, ...values.services]))
    );
  }

  private sources(): Sources {
    const settingPrefix = `stacks.${this.name}.`;
    const settings = fromStoredByName(this.settings, (at, reason) => {
      throw new CommandFailed(`${settingPrefix}${at}: ${reason}`);
    });
    const variables = texts(settings.variables);
    return {
      name: typeof settings.name === "string" ? settings.name : this.name,
      settingPrefix,
      files: [String(settings.compose), ...(items(settings.overrides) ?? [])],
      envFiles: items(settings.envFiles),
      profiles: items(settings.profiles) ?? [],
      variables,
      secrets: Object.entries(variables).flatMap(([name, value]) => (this.isEncrypted(name) ? value : [])),
      storedFiles: texts(settings.storedFiles),
      environment: mapValues(treeOf(settings.environment), texts),
      builds: isTree(settings.build),
    };
  }
}

export const errorLines = (errors: readonly ComposeError[]): string =>
  errors.map(({ path, reason }) => `\n  - ${path}: ${reason}`).join("");

const texts = (tree: unknown): Record<string, string> =>
  Object.fromEntries(
    Object.entries(treeOf(tree))
      .filter(([, value]) => value !== null)
      .map(([key, value]) => [key, String(value)]),
  );

/** Like the program, this accepts a list that is written as one text with commas. */
function items(list: unknown): string[] | undefined {
  if (typeof list === "string")
    return list
      .split(",")
      .map(item => item.trim())
      .filter(Boolean);
  return Array.isArray(list) ? list.map(String) : undefined;
}

/** Pulumi encodes it as JSON twice, and escapes the characters of HTML. */
const encodedBytes = (tree: Tree): number =>
  Buffer.byteLength(JSON.stringify(JSON.stringify(tree).replaceAll(/[<>&]/g, "\\u0000")));

function differences(old: unknown, wanted: unknown, at: string): ConfigChange[] {
  const added =
    wanted === undefined ? [] : [...leavesOf(wanted, at)].map(([path, value]) => ({ path, value }));
  if (old === undefined || old === null) return added;
  if (isTree(old) && isTree(wanted))
    return Object.keys({ ...old, ...wanted }).flatMap(key =>
      differences(getOwnProperty(old, key), getOwnProperty(wanted, key), pathBelow(at, key)),
    );
  if (isTree(old) || typeof wanted !== "string") return [{ path: at }, ...added];
  return texts({ old }).old === wanted ? [] : added;
}
