/** Gives settings a new value where they are defined, so that precedence and references between variables stay. */
import type { Draft } from "./draft";
import { openedFilesOf } from "./env-files";
import { linesIn, quoted, unquoted } from "./env-lines";
import { type Change, combine, type Edit, type NewValue } from "./finding";
import { labelOf, type Setting, settingsOf } from "./settings";
import type { ServiceView } from "./view";

export interface Value {
  readonly value: string;
  readonly isSecret: boolean;
}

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
  const changes = editOpenedCopy(setting, value, draft);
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

/** Keeps a file that the application reads itself in agreement with its environment. */
export function editOpenedCopy(setting: Setting, value: string, draft: Draft): Change[] {
  const { name } = setting.line ?? setting;
  return openedCopies(draft)
    .filter(file => {
      const written = linesIn(draft.textOf(file)).get(name);
      return file === setting.line?.file || (written && unquoted(written) === setting.value);
    })
    .map(file => ({ kind: "edit-line", file, name, text: quoted(value) }));
}
