/** Makes staging's version of one Docker stack. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import { folderOf } from "../../../components/applications/stack/compose/load/files";
import { isForBrowsers } from "../../../components/applications/stack/compose/secrecy";
import { listOf, mapValues, type Tree } from "../../../components/applications/stack/compose/tree";
import { readText } from "../../../components/common/text";
import { toConfigFormat, withSingleDefinitions } from "../../values/layout";
import type { Values } from "../../values/values";
import { errorLines } from "../env/stacks";
import { textOf } from "../init/local-files";
import { refuse, warn } from "../init/questions";
import { ignoredConfigs, withPrivateFilesStored } from "./files";
import { type Hosts, hostsOf } from "./names";
import { overrideFor } from "./override";
import { Secret } from "./production";
import type { Replacements } from "./replacements";
import { StagingValues } from "./values";

const HEADER = "# What differs from production, merged over its compose files.\n";

export interface StagingStack {
  /** The stack's entry in the configuration. */
  readonly settings: Tree;
  /** The override's text by its file name, if the stack needs an override. */
  readonly files: Readonly<Record<string, string>>;
  readonly omitted: readonly string[];
  /** The names of production's private values that staging gets too. */
  readonly copied: readonly string[];
}

interface Given {
  /** The settings that staging copies. */
  readonly settings: Tree;
  readonly production: Values;
  /** The override's file name, without `.yaml`. */
  readonly overrideName: string;
}

export async function stagingStack(
  { settings, production, overrideName }: Given,
  replacements: Replacements,
  hosts: Hosts,
): Promise<StagingStack> {
  const maker = new StagingValues(withPrivateFilesStored(production), replacements, [...hosts].flat());
  const own = await maker.make();
  const { text, variables, omitted } = overrideFor(own, replacements, await ownConfigs(own, replacements));

  const { sources, merged } = own;
  const values = withSingleDefinitions(
    own.with({
      files: text ? [...sources.files, text] : sources.files,
      variables: { ...sources.variables, ...variables },
      environment: Object.fromEntries(
        Object.entries(sources.environment ?? {}).filter(([service]) => !merged.jobs.includes(service)),
      ),
    }),
  );
  check(production, values, replacements, hosts);

  const files = text ? { [freeName(overrideName, HEADER + text)]: HEADER + text } : {};
  const overrides = [...listOf(settings.overrides ?? []), ...Object.keys(files)];
  return {
    settings: {
      ...settings,
      ...(text && { overrides }),
      ...valueSettingsOf(values, production, replacements),
    },
    files,
    omitted,
    copied: [...maker.copied].filter(name => isUnchanged(name, production, values)),
  };
}

/** A value may refer to a variable that staging has replaced. */
const isUnchanged = (name: string, production: Values, staging: Values): boolean =>
  production.named(name).every(entry => (staging.find(entry) ?? entry).value === entry.value);

/** Prompts for staging's version of each config that Git ignores, and returns the configs' declarations. */
async function ownConfigs(values: Values, replacements: Replacements): Promise<Record<string, object>> {
  const declarations: Record<string, object> = {};
  for (const [name, local] of ignoredConfigs(values)) {
    const { file } = await replacements.promptForFile(path.relative(".", local), textOf(local));
    // Swarm refuses an empty config.
    declarations[name] = file
      ? { file: path.relative(folderOf(values.sources.files), file) }
      : { content: "\n" };
  }
  return declarations;
}

/** Returns a name under which a text overwrites nothing. An earlier run may have left the same text. */
function freeName(name: string, text: string): string {
  for (let number = 1; ; number++) {
    const file = `${name}${number > 1 ? `.${number}` : ""}.yaml`;
    if (!existsSync(file) || readText(file) === text) return file;
  }
}

/** Reads the stack as a deployment would, and reports whatever is left of production. */
function check(production: Values, staging: Values, replacements: Replacements, hosts: Hosts): void {
  const { name } = production.sources;
  const shared = hostsOf(staging).filter(host => hosts.has(host));
  if (shared.length > 0)
    refuse(
      `the stack ${name} would still route ${shared.join(", ")}, so nothing was created. Route that host name with \`x-ports\``,
    );

  const { file, builds, contents } = staging.compose;
  const mounted = Object.values({ ...contents.configs, ...contents.secrets });
  const places = {
    "a compose file or a build argument": JSON.stringify([file, builds]),
    "a mounted file": mounted.map(data => Buffer.from(data, "base64").toString()).join("\n"),
  };
  for (const [place, text] of Object.entries(places))
    for (const secret of replacements.remainingIn(text))
      warn(
        `${place} of the stack ${name} has production's value of ${secret}, which this command cannot replace there. Take the value from a variable before you deploy`,
      );

  const errors = production.newErrors(staging);
  if (errors.length > 0) warn(`fix the stack ${name} before you deploy:${errorLines(errors)}`);
}

/** Returns the keys of the configuration that have a stack's values, with the secrets marked. */
function valueSettingsOf(values: Values, production: Values, replacements: Replacements): Tree {
  const { variables, environment = {}, envFiles } = values.sources;
  const isEncrypted = (value: string, name: string) => {
    const old = production.sources.variables[name];
    if (value === "") return false;
    if (old !== undefined && production.sources.secrets?.includes(old)) return true;
    return replacements.withoutNewValues(value) !== value && !isForBrowsers(name);
  };

  const trees = {
    variables: mapValues(variables, (value, name) => (isEncrypted(value, name) ? new Secret(value) : value)),
    storedFiles: mapValues(toConfigFormat(values), copy =>
      typeof copy === "string" ? new Secret(copy) : mapValues(copy, line => new Secret(line)),
    ),
    environment: mapValues(environment, lines =>
      mapValues(lines, (value, name) => new Secret(`${name}=${value}`)),
    ),
  };
  const filled = Object.entries(trees).filter(([, tree]) => Object.keys(tree).length > 0);
  return { ...(envFiles && { envFiles }), ...Object.fromEntries(filled) };
}
