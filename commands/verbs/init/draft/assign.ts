/** Gives settings a new value where they are defined, so that precedence and references between variables stay. */
import { linesIn, quoted, unquoted } from "../../../../components/applications/stack/compose/load/env-lines";
import { isCommitted } from "../../../../components/common/git";
import type { Draft } from "./draft";
import { containerEnvFilesOf } from "./env-files";
import { labelOf, type Setting, settingsOf } from "./settings";
import { type Change, combine, type Edit, type NewValue } from "./suggestion";
import type { ServiceView } from "./view";

export interface Value {
  readonly value: string;
  readonly isSecret: boolean;
}

export const QUOTE_IN_FILE =
  "this value contains a quote, and libraries disagree on how to parse quotes in an env file. Write the value into your local env file instead";

export const reference = (variable: string): string => `\${${variable}}`;

/** Returns a setting that a service does not have yet. */
export function newSetting(service: ServiceView, name: string): Setting {
  return { service, name, value: "", place: "environment", references: [] };
}

export function newValue(setting: Setting, value: string): NewValue {
  return { service: setting.service.name, label: labelOf(setting), value };
}

/** Returns the change that sets a value in compose.swarm.yaml, where it overrides all env files. */
export function overrideChange({ service, place, name }: Setting, template: string): Change {
  const section = place === "argument" ? ["build", "args"] : ["environment"];
  return { kind: "set", keys: [...service.keys, ...section, name], value: template };
}

/**
 * Returns the name of the stack variable that will store a setting's new value. The name is `SERVICE__NAME`
 * if the plain name is invalid, or is in use for a different value.
 */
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
export function storedFilesReadByApp(draft: Draft): string[] {
  const opened = draft.view.services.flatMap(service => containerEnvFilesOf(service, draft));
  return [...new Set(opened.map(({ file }) => file))].filter(file => draft.isStored(file));
}

export const isInStoredFileReadByApp = ({ place, line }: Setting, draft: Draft): boolean =>
  place === "file" && draft.isStored(line?.file);

/** Returns the edit that gives all of these settings a new value. */
export function assign(settings: readonly Setting[], value: Value, draft: Draft): Edit {
  return combine(settings.map(setting => assignSetting(setting, value, draft)));
}

/**
 * Returns the edit that gives a setting a new value, through a stack variable or in the env file that the
 * application reads.
 */
function assignSetting(setting: Setting, { value, isSecret }: Value, draft: Draft): Edit {
  // First edit the env files that the application reads itself. That suffices if the setting comes from such
  // a file.
  const changes = editFilesReadByApp(setting, () => quoted(value), draft);
  if (isInStoredFileReadByApp(setting, draft)) return { changes, values: [] };

  // An empty variable would select the default of `${NAME:-default}`.
  if (value === "") changes.push(overrideChange(setting, ""));
  else {
    const variable = variableFor(setting, draft);
    changes.push({ kind: "variable", name: variable, value, isSecret });
    if (variable !== setting.variable) changes.push(overrideChange(setting, reference(variable)));
  }
  return { changes, values: [newValue(setting, value)] };
}

/**
 * Returns the changes that rewrite a setting's line in the stored env files that the application reads
 * itself, so that those files agree with its environment.
 * @param rewrite - Gets the line's value as written, with its quotes and references.
 */
export function editFilesReadByApp(
  setting: Setting,
  rewrite: (written: string) => string,
  draft: Draft,
): Change[] {
  const { name } = setting.line ?? setting;
  const serviceFiles = containerEnvFilesOf(setting.service, draft).map(({ file }) => file);

  return storedFilesReadByApp(draft).flatMap((file): Change[] => {
    const written = linesIn(draft.textOf(file)).get(name);
    if (written === undefined) return [];
    const hasValue =
      file === setting.line?.file || (serviceFiles.includes(file) && unquoted(written) === setting.value);
    return hasValue ? [{ kind: "edit-line", file, name, text: rewrite(written) }] : [];
  });
}

/**
 * Returns the edit that replaces a part of a value, such as a URL's host. The rest of the value keeps its
 * references to variables, and a secret value stays secret.
 */
export function replacePart(setting: Setting, from: string, to: string, draft: Draft): Edit {
  const { line, template = "", place, references } = setting;
  const replace = (text: string) => text.replace(from, () => to);
  const value = replace(setting.value);
  const replacesWholeValue = value === to;
  if (replacesWholeValue) return assignSetting(setting, { value, isSecret: false }, draft);

  const values = place === "file" ? [] : [newValue(setting, value)];

  // Prefer to edit the text where it is written: in a stored env file, or else in the compose file's value.
  if (line && draft.isStored(line.file) && line.written.includes(from))
    return {
      changes: [{ kind: "edit-line", file: line.file, name: line.name, text: replace(line.written) }],
      values,
    };
  if (!line && template.includes(from))
    return { changes: [overrideChange(setting, replace(template))], values };

  // Otherwise set the whole value. Encrypt it, unless the repository has the old value as plain text.
  const isPublic = line ? isCommitted(line.file) && !line.written.includes("$") : references.length === 0;
  return assignSetting(setting, { value, isSecret: !isPublic }, draft);
}
