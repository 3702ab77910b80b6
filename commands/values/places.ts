/** Writes a value into one place of a stack's settings, or removes it there. */
import * as path from "node:path";

import {
  escaped,
  parseEnvFile,
  parseRawFile,
} from "../../components/applications/stack/compose/load/env-file";
import {
  linesIn,
  replaceLines,
  withoutLines,
} from "../../components/applications/stack/compose/load/env-lines";
import { expandJsonLines } from "../../components/applications/stack/compose/load/lines-by-name";
import { getOwnProperty } from "../../components/applications/stack/compose/tree";
import type { Place } from "../../components/applications/stack/variable-sources";
import { decodeText } from "../../components/common/text";
import { CommandFailed } from "../common/process";
import type { Values } from "./values";

/**
 * Returns the stack's values with `value` written into a variable, a service's environment or a stored env
 * file.
 * @param value - `undefined` removes the name.
 */
export function withValueAt(values: Values, place: Place, value: string | undefined): Values {
  const { variables, environment = {} } = values.sources;
  switch (place.kind) {
    case "variable":
      return values.with({ variables: withKey(variables, place.name, value) });
    case "environment": {
      const serviceEnvironment = withKey(getOwnProperty(environment, place.service) ?? {}, place.name, value);
      const isEmpty = Object.keys(serviceEnvironment).length === 0;
      return values.with({
        environment: withKey(environment, place.service, isEmpty ? undefined : serviceEnvironment),
      });
    }
    case "line":
      return withLine(values, place, value && quoteForFile(value, place.file, values));
  }
}

/**
 * Returns the stack's values with a line of a stored env file set or removed.
 * @param valueText - The text after "=", or `undefined` to remove the line.
 */
export function withLine(
  values: Values,
  { file, name }: { file: string; name: string },
  valueText: string | undefined,
): Values {
  const { storedFiles = {} } = values.sources;
  const text = isMounted(file, values)
    ? editMounted(storedFiles[file] ?? "", name, valueText)
    : editParsed(parsedLines(file, values), name, valueText);
  // Swarm refuses an empty secret.
  return values.with({ storedFiles: { ...storedFiles, [file]: text || "\n" } });
}

export const isMounted = (file: string, { merged }: Values): boolean =>
  merged.disk.stored.mounted.has(path.resolve(file));

/** Returns whether Compose reads a file as an env file. */
export const isParsed = (file: string, { merged }: Values): boolean =>
  merged.disk.formats.has(path.resolve(file));

export const isRaw = (file: string, { merged }: Values): boolean =>
  merged.disk.formats.get(path.resolve(file)) === "raw";

type Line = readonly [name: string, line: string];

/** Returns the entries of a stored file that Compose parses. @throws CommandFailed at a syntax error. */
export function parsedLines(file: string, values: Values): Line[] {
  const stored = decodeText(Buffer.from(values.sources.storedFiles?.[file] ?? "")).replaceAll(/\r\n?/g, "\n");
  const parse = isRaw(file, values) ? parseRawFile : parseEnvFile;
  const refuse = (line: number, reason: string): never => {
    throw new CommandFailed(
      `line ${line} of the stored ${file} ${reason}. Store a corrected file: see docs/variables.md`,
    );
  };

  const text = isMounted(file, values) ? stored : expandJsonLines(stored, refuse);
  return parse(text, refuse).map(({ name, span }) => [name, text.slice(...span)]);
}

/** Returns a copy of an object with a key set, or without that key if `value` is `undefined`. */
function withKey<T>(
  object: Readonly<Record<string, T>>,
  key: string,
  value: T | undefined,
): Record<string, T> {
  const others = Object.fromEntries(Object.entries(object).filter(([other]) => other !== key));
  return value === undefined ? others : { ...others, [key]: value };
}

/**
 * Returns an env file's text with the line for `name` replaced or added. Without `valueText`, removes that
 * line.
 */
function editParsed(lines: readonly Line[], name: string, valueText: string | undefined): string {
  const replacement = valueText === undefined ? "" : `${name}=${valueText}\n`;
  const text = lines.map(([lineName, line]) => (lineName === name ? replacement : `${line}\n`)).join("");
  return lines.some(([lineName]) => lineName === name) ? text : replacement + text;
}

/**
 * Sets or removes the line for `name` in a mounted env file. The rest of the text is preserved exactly,
 * because the application parses the file itself.
 */
function editMounted(text: string, name: string, valueText: string | undefined): string {
  if (valueText === undefined) return withoutLines(text, name);
  if (linesIn(text).has(name))
    return replaceLines(text, lineName => (lineName === name ? valueText : undefined));

  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  return `${text}${text.endsWith("\n") ? "" : newline}${name}=${valueText}${newline}`;
}

/** Returns why a value cannot be written into a stored env file, or `undefined` if it can. */
export function whyFileCannotStore(value: string, file: string, values: Values): string | undefined {
  if (isRaw(file, values))
    return /[\r\n]/.test(value)
      ? `the stored ${file} has \`format: raw\`, which allows no line break in a value`
      : undefined;

  const isAmbiguous = /[\\\r]|\$\{/.test(value) || (/['\n]/.test(value) && /["$`]/.test(value));
  return isMounted(file, values) && isAmbiguous
    ? `the application reads the stored ${file} itself, and libraries disagree on how to parse backslashes, carriage returns, "\${" and mixed quotes`
    : undefined;
}

/**
 * Returns a value with the quotes and escapes that a stored env file needs.
 * @throws CommandFailed if the file cannot represent the value.
 */
function quoteForFile(value: string, file: string, values: Values): string {
  const reason = whyFileCannotStore(value, file, values);
  if (reason)
    throw new CommandFailed(
      `${reason}. To pass this value as an environment variable, run \`env unset\` for the variable first`,
    );

  if (isRaw(file, values)) return value;
  return isMounted(file, values) && /['\n]/.test(value) ? `"${value}"` : escaped(value);
}
