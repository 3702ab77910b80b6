/** Gives settings a new value where they are defined, so that precedence and references between variables stay. */
import { isCommitted } from "../../../../components/common/git";
import { linesIn, quoted, unquoted } from "../../../../components/stack/compose/load/env-lines";
import type { Draft } from "./draft";
import { openedFilesOf } from "./env-files";
import { type Change, combine, type Edit, type NewValue } from "./suggestion";
import { labelOf, type Setting, settingsOf } from "./settings";
import type { ServiceView } from "./view";

export interface Value {
  readonly value: string;
  readonly isSecret: boolean;
}

export const QUOTE_IN_FILE =
  "libraries disagree on a quote in an env file. Write this value into your own file instead";

export const reference = (variable: string): string => `\${${variable}}`;

/** Returns a setting that a service does not have yet. */
export function newSetting(service: ServiceView, name: string): Setting {
  return { service, name, value: "", place: "environment", references: [] };
}

export function newValue(setting: Setting, value: string): NewValue {
  return { service: setting.service.name, label: labelOf(setting), value };
}

/** Sets a value in compose.swarm.yaml, where it outranks all env files. */
export function overriding({ service, place, name }: Setting, template: string): Change {
  const section = place === "argument" ? ["build", "args"] : ["environment"];
  return { kind: "set", keys: [...service.keys, ...section, name], value: template };
}

/** Returns the variable for a setting's new value. If its name stands for another value too, it gets the service's name. */
export function variableFor(setting: Setting, draft: Draft): string {
  const { service, value, name, variable = name } = setting;
  const { used, lookUp } = draft.view;
  const hasOtherUse = used.has(variable) && !setting.variable && lookUp(variable) !== value;
  const hasOtherValue = settingsOf(draft).some(
    other => (other.variable ?? other.name) === variable && other.value !== value && other.place !== "image",
  );

  if (/^[a-z_]\w*$/i.test(variable) && !hasOtherUse && !hasOtherValue) return variable;
  return `${service.name}__${name}`.replaceAll(/^\d|\W/g, "_").toUpperCase();
}

/** Returns the stored files that an application reads itself, and to which no variable applies. */
export function openedCopies(draft: Draft): string[] {
  const opened = draft.view.services.flatMap(service => openedFilesOf(service, draft));
  return [...new Set(opened.map(({ file }) => file))].filter(file => draft.isStored(file));
}

export const isInOpenedCopy = ({ place, line }: Setting, draft: Draft): boolean =>
  place === "file" && draft.isStored(line?.file);

export function assign(settings: readonly Setting[], value: Value, draft: Draft): Edit {
  return combine(settings.map(setting => assignOne(setting, value, draft)));
}

function assignOne(setting: Setting, { value, isSecret }: Value, draft: Draft): Edit {
  const changes = editOpenedCopy(setting, () => quoted(value), draft);
  if (isInOpenedCopy(setting, draft)) return { changes, values: [] };

  // An empty variable would select the default of `${NAME:-default}`.
  if (value === "") changes.push(overriding(setting, ""));
  else {
    const variable = variableFor(setting, draft);
    changes.push({ kind: "variable", name: variable, value, isSecret });
    if (variable !== setting.variable) changes.push(overriding(setting, reference(variable)));
  }
  return { changes, values: [newValue(setting, value)] };
}

/**
 * Keeps a file that the application reads itself in agreement with its environment.
 * @param rewrite - Gets the line's value as written, with its quotes and references.
 */
export function editOpenedCopy(
  setting: Setting,
  rewrite: (written: string) => string,
  draft: Draft,
): Change[] {
  const { name } = setting.line ?? setting;
  const ofService = openedFilesOf(setting.service, draft).map(({ file }) => file);

  return openedCopies(draft).flatMap((file): Change[] => {
    const written = linesIn(draft.textOf(file)).get(name);
    if (written === undefined) return [];
    const hasValue =
      file === setting.line?.file || (ofService.includes(file) && unquoted(written) === setting.value);
    return hasValue ? [{ kind: "edit-line", file, name, text: rewrite(written) }] : [];
  });
}

/** Replaces a part of a value, such as a URL's host. The rest keeps its references, and stays as secret as it is. */
export function replacePart(setting: Setting, from: string, to: string, draft: Draft): Edit {
  const { line, template = "", place, references } = setting;
  const replace = (text: string) => text.replace(from, () => to);
  const value = replace(setting.value);
  if (value === to) return assignOne(setting, { value, isSecret: false }, draft);

  const values = place === "file" ? [] : [newValue(setting, value)];
  if (line && draft.isStored(line.file) && line.written.includes(from))
    return {
      changes: [{ kind: "edit-line", file: line.file, name: line.name, text: replace(line.written) }],
      values,
    };
  if (!line && template.includes(from)) return { changes: [overriding(setting, replace(template))], values };

  const isPublic = line ? isCommitted(line.file) && !line.written.includes("$") : references.length === 0;
  return assignOne(setting, { value, isSecret: !isPublic }, draft);
}
