/** Lists the values that the services get, and where each comes from. */
import * as path from "node:path";

import { hasErrorMarker } from "../../../../components/stack/compose/error-markers";
import { linesIn, unquoted } from "../../../../components/stack/compose/load/env-lines";
import { onlyVariable, referencedNames } from "../../../../components/stack/compose/load/variables";
import { getOwnProperty, treeOf } from "../../../../components/stack/compose/tree";
import { LOADED_FILES } from "../guesses";
import type { Draft } from "./draft";
import { listedFilesOf, openedFilesOf } from "./env-files";
import type { ServiceView } from "./view";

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
  draft.view.services.flatMap(service => [...fromCompose(service, draft), ...fromContainer(service, draft)]);

/** Returns whether a value is empty only because its variable has neither a value nor a default. */
export const isUnset = ({ value, variable, template }: Setting, { view }: Draft): boolean =>
  value === "" &&
  variable !== undefined &&
  template?.includes("-") === false &&
  view.lookUp(variable) === undefined;

/** Groups the settings that have the same name and value. */
export function grouped(settings: readonly Setting[]): [Setting, ...Setting[]][] {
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

/** Of several lines with one name, that of the last file counts. */
function linesOf(files: readonly string[], draft: Draft): Lines {
  const lines = files.flatMap(file =>
    [...linesIn(draft.textOf(file))].map(([name, written]) => ({ file, name, written })),
  );
  return new Map(lines.map(line => [line.name, line]));
}

function* fromCompose(service: ServiceView, draft: Draft): Generator<Setting> {
  const { variables, view } = draft;
  const interpolated = linesOf(draft.envFiles, draft);
  const listed = linesOf(listedFilesOf(service, draft), draft);
  const definitions = new Map([...listed, ...interpolated].filter(([name]) => !variables.has(name)));

  const inComposeFile = (name: string, written: unknown) => {
    const template = typeof written === "string" ? written : `\${${name}}`;
    const variable = onlyVariable(template);
    const line = variable && !variables.has(variable) ? interpolated.get(variable) : undefined;
    return { template, variable, line, references: referencesIn(template, definitions) };
  };
  const inEnvFile = (name: string, value: string) => {
    const line = listed.get(name);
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
    const origin = written === undefined ? inEnvFile(name, value) : inComposeFile(name, written);
    yield { service, name, value, place: "environment", ...origin };
  }

  for (const [name, value] of Object.entries(getOwnProperty(view.compose.builds, service.name)?.args ?? {})) {
    const written = getOwnProperty(treeOf(treeOf(service.templates.build).args), name);
    yield { service, name, value, place: "argument", ...inComposeFile(name, written) };
  }
}

/** Libraries that load env files leave the variables alone that are already set. */
function* fromContainer(service: ServiceView, draft: Draft): Generator<Setting> {
  const inImage = service.stage?.environment ?? {};
  for (const [name, value] of Object.entries(inImage))
    if (!Object.hasOwn(service.environment, name))
      yield { service, name, value, place: "image", references: [] };

  const opened = openedFilesOf(service, draft).filter(
    ({ file, via }) => via !== "image" || path.dirname(file) === service.build?.context,
  );
  const loaded = LOADED_FILES.flatMap(name => opened.filter(({ target }) => path.basename(target) === name));
  for (const [name, line] of linesOf(
    loaded.map(({ file }) => file),
    draft,
  ))
    if (!Object.hasOwn(service.environment, name) && !Object.hasOwn(inImage, name))
      yield { service, name, value: unquoted(line.written), place: "file", line, references: [] };
}

const templateOf = (line?: Line): string => (line && !line.written.startsWith("'") ? line.written : "");

function referencesIn(template: string, definitions: Lines): string[] {
  const references = new Set(referencedNames(template));
  for (const name of references)
    for (const further of referencedNames(templateOf(definitions.get(name)))) references.add(further);
  return [...references];
}
