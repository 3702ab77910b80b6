/** Lists the values that the services get, and where each comes from. */
import * as path from "node:path";

import { hasErrorMarker } from "../../../../components/applications/stack/compose/error-markers";
import { linesIn, unquoted } from "../../../../components/applications/stack/compose/load/env-lines";
import {
  onlyVariable,
  referencedNames,
} from "../../../../components/applications/stack/compose/load/variables";
import { getOwnProperty, treeOf } from "../../../../components/applications/stack/compose/tree";
import { LOADED_FILES } from "../guesses";
import type { Draft } from "./draft";
import { containerEnvFilesOf, declaredEnvFilesOf } from "./env-files";
import type { ServiceView } from "./view";

/** An environment variable or a build argument of one service, with the origin of its value. */
export interface Setting {
  readonly service: ServiceView;
  readonly name: string;
  readonly value: string;
  /** `file` is an env file that the application reads itself. */
  readonly place: "environment" | "argument" | "image" | "file";
  /** The value as a compose file has it. */
  readonly template?: string;
  /** The line of an env file that has the value. */
  readonly line?: Line;
  /** The variable that would replace the whole value. */
  readonly variable?: string;
  /** The variables from which the value is made, directly or through other variables. */
  readonly references: readonly string[];
}

interface Line {
  readonly file: string;
  readonly name: string;
  readonly written: string;
}

type Lines = ReadonlyMap<string, Line>;

export const argumentLabel = (name: string): string => `the build argument ${name}`;

export const labelOf = ({ place, name }: Setting): string =>
  place === "argument" ? argumentLabel(name) : name;

/** Returns the settings whose value is known. */
export const settingsOf = (draft: Draft): Setting[] =>
  allSettingsOf(draft).filter(({ value }) => !hasErrorMarker(value));

export const allSettingsOf = (draft: Draft): Setting[] =>
  draft.view.services.flatMap(service => [
    ...composeSettings(service, draft),
    ...containerSettings(service, draft),
  ]);

/** Returns whether a value is empty only because its variable has neither a value nor a default. */
export const isUnset = ({ value, variable, template }: Setting, { view }: Draft): boolean =>
  value === "" &&
  variable !== undefined &&
  template?.includes("-") === false &&
  view.lookUp(variable) === undefined;

/** Returns whether two settings are the same variable of the same service, even in different drafts. */
export const isSameSetting = (a: Setting, b: Setting): boolean =>
  a.name === b.name && a.service.name === b.service.name;

/** Groups the settings that have the same name and value. */
export function groupByNameAndValue(settings: readonly Setting[]): [Setting, ...Setting[]][] {
  const groups = new Map<string, [Setting, ...Setting[]]>();
  for (const setting of settings) {
    const key = `${setting.name}=${setting.value}`;
    const group = groups.get(key);
    groups.set(key, group ? [...group, setting] : [setting]);
  }
  return [...groups.values()];
}

export const servicesOf = (settings: readonly Setting[]): ServiceView[] => [
  ...new Set(settings.map(({ service }) => service)),
];

/** Returns the lines of env files by variable name. A later file overrides an earlier file. */
function linesOf(files: readonly string[], draft: Draft): Lines {
  const lines = files.flatMap(file =>
    [...linesIn(draft.textOf(file))].map(([name, written]) => ({ file, name, written })),
  );
  return new Map(lines.map(line => [line.name, line]));
}

/**
 * Yields the environment variables and build arguments that Compose gives a service, with the origin of
 * each value.
 */
function* composeSettings(service: ServiceView, draft: Draft): Generator<Setting> {
  const { variables, view } = draft;
  const interpolationLines = linesOf(draft.envFiles, draft);
  const envFileLines = linesOf(declaredEnvFilesOf(service, draft), draft);
  const definitions = new Map(
    [...envFileLines, ...interpolationLines].filter(([name]) => !variables.has(name)),
  );

  // An origin has the env file's `line` with the value, the stack `variable` that would replace the whole
  // value, and the `references` to other variables.
  const originInComposeFile = (name: string, written: unknown) => {
    const template = typeof written === "string" ? written : `\${${name}}`;
    const variable = onlyVariable(template);
    const line = variable && !variables.has(variable) ? interpolationLines.get(variable) : undefined;
    return { template, variable, line, references: referencesIn(template, definitions) };
  };
  const originInEnvFile = (name: string, value: string) => {
    const line = envFileLines.get(name);
    const variable = !line || draft.isStored(line.file) ? name : undefined;
    const isVariable = variable && view.lookUp(name) === value;
    return {
      line,
      variable,
      references: referencesIn(isVariable ? `$${name}` : templateOf(line), definitions),
    };
  };

  for (const [name, value] of Object.entries(service.environment)) {
    const written = getOwnProperty(treeOf(service.templates.environment), name);
    const origin = written === undefined ? originInEnvFile(name, value) : originInComposeFile(name, written);
    yield { service, name, value, place: "environment", ...origin };
  }

  for (const [name, value] of Object.entries(getOwnProperty(view.compose.builds, service.name)?.args ?? {})) {
    const written = getOwnProperty(treeOf(treeOf(service.templates.build).args), name);
    yield { service, name, value, place: "argument", ...originInComposeFile(name, written) };
  }
}

/**
 * Yields the variables from the image's `ENV`, and then from the env files that the application loads
 * itself. Neither source overrides a variable that is already set.
 */
function* containerSettings(service: ServiceView, draft: Draft): Generator<Setting> {
  const imageEnvironment = service.stage?.environment ?? {};
  for (const [name, value] of Object.entries(imageEnvironment))
    if (!Object.hasOwn(service.environment, name))
      yield { service, name, value, place: "image", references: [] };

  // Of the files in the image, only those from the root of the build context count as loaded.
  const opened = containerEnvFilesOf(service, draft).filter(
    ({ file, via }) => via !== "image" || path.dirname(file) === service.build?.context,
  );
  const loaded = LOADED_FILES.flatMap(name => opened.filter(({ target }) => path.basename(target) === name));

  const loadedFiles = loaded.map(({ file }) => file);
  for (const [name, line] of linesOf(loadedFiles, draft))
    if (!Object.hasOwn(service.environment, name) && !Object.hasOwn(imageEnvironment, name))
      yield { service, name, value: unquoted(line.written), place: "file", line, references: [] };
}

const templateOf = (line?: Line): string => (line && !line.written.startsWith("'") ? line.written : "");

/** Returns the variables that a text refers to, directly or through the definitions of other variables. */
function referencesIn(template: string, definitions: Lines): string[] {
  const references = new Set(referencedNames(template));
  for (const name of references)
    for (const further of referencedNames(templateOf(definitions.get(name)))) references.add(further);
  return [...references];
}
