/** Writes a value into one place of a stack's settings, or removes it there. */
import * as path from "node:path";

import { escaped, parseEnvFile, parseRawFile } from "../../components/stack/compose/load/env-file";
import { linesIn, replaceLines, withoutLines } from "../../components/stack/compose/load/env-lines";
import { expandJsonLines } from "../../components/stack/compose/load/lines-by-name";
import { getOwnProperty } from "../../components/stack/compose/tree";
import type { Place } from "../../components/stack/variable-sources";
import { CommandFailed } from "../common/process";
import type { Values } from "./values";

/** @param value - `undefined` removes the name. */
export function withValueAt(values: Values, place: Place, value: string | undefined): Values {
  const { variables, environment = {} } = values.sources;
  switch (place.kind) {
    case "variable":
      return values.with({ variables: withKey(variables, place.name, value) });
    case "environment": {
      const ofService = withKey(getOwnProperty(environment, place.service) ?? {}, place.name, value);
      const isEmpty = Object.keys(ofService).length === 0;
      return values.with({
        environment: withKey(environment, place.service, isEmpty ? undefined : ofService),
      });
    }
    case "line":
      return withLine(values, place, value && spelled(value, place.file, values));
  }
}

/** @param written - The text after "=", or `undefined` to remove the line. */
export function withLine(
  values: Values,
  { file, name }: { file: string; name: string },
  written: string | undefined,
): Values {
  const { storedFiles = {} } = values.sources;
  const text = isMounted(file, values)
    ? editMounted(storedFiles[file] ?? "", name, written)
    : editParsed(parsedLines(file, values), name, written);
  // Swarm refuses an empty secret.
  return values.with({ storedFiles: { ...storedFiles, [file]: text || "\n" } });
}

export const isMounted = (file: string, { merged }: Values): boolean =>
  merged.disk.stored.mounted.has(path.resolve(file));

export const isParsed = (file: string, { merged }: Values): boolean =>
  merged.disk.formats.has(path.resolve(file));

export const isRaw = (file: string, { merged }: Values): boolean =>
  merged.disk.formats.get(path.resolve(file)) === "raw";

type Line = readonly [name: string, line: string];

/** Returns the entries of a stored file that Compose parses. @throws CommandFailed at a syntax error. */
export function parsedLines(file: string, values: Values): Line[] {
  const stored = (values.sources.storedFiles?.[file] ?? "").replace(/^\ufeff/, "").replaceAll(/\r\n?/g, "\n");
  const parse = isRaw(file, values) ? parseRawFile : parseEnvFile;
  const refuse = (line: number, reason: string): never => {
    throw new CommandFailed(
      `line ${line} of the stored ${file} ${reason}. Store a corrected file: see docs/variables.md`,
    );
  };

  const text = isMounted(file, values) ? stored : expandJsonLines(stored, refuse);
  return parse(text, refuse).map(({ name, span }) => [name, text.slice(...span)]);
}

function withKey<T>(all: Readonly<Record<string, T>>, key: string, value: T | undefined): Record<string, T> {
  const others = Object.fromEntries(Object.entries(all).filter(([other]) => other !== key));
  return value === undefined ? others : { ...others, [key]: value };
}

function editParsed(lines: readonly Line[], name: string, written: string | undefined): string {
  const replacement = written === undefined ? "" : `${name}=${written}\n`;
  const text = lines.map(([other, line]) => (other === name ? replacement : `${line}\n`)).join("");
  return lines.some(([other]) => other === name) ? text : replacement + text;
}

/** An application reads this file by its own rules, so all other characters stay. */
function editMounted(text: string, name: string, written: string | undefined): string {
  if (written === undefined) return withoutLines(text, name);
  if (linesIn(text).has(name)) return replaceLines(text, other => (other === name ? written : undefined));

  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  return `${text}${text.endsWith("\n") ? "" : newline}${name}=${written}${newline}`;
}

/** Says why a stored file cannot have a value, if it cannot. */
export function whyUnfit(value: string, file: string, values: Values): string | undefined {
  if (isRaw(file, values))
    return /[\r\n]/.test(value)
      ? `the stored ${file} has \`format: raw\`, which allows no line break in a value`
      : undefined;

  const isAmbiguous = /[\\\r]|\$\{/.test(value) || (/['\n]/.test(value) && /["$`]/.test(value));
  return isMounted(file, values) && isAmbiguous
    ? `the application reads the stored ${file} itself, and libraries disagree on backslashes, carriage returns, "\${" and mixed quotes`
    : undefined;
}

function spelled(value: string, file: string, values: Values): string {
  const reason = whyUnfit(value, file, values);
  if (reason)
    throw new CommandFailed(
      `${reason}. To pass this value as an environment variable, run \`env unset\` for its name first`,
    );

  if (isRaw(file, values)) return value;
  return isMounted(file, values) && /['\n]/.test(value) ? `"${value}"` : escaped(value);
}
