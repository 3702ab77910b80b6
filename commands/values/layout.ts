/** Decides how the configuration stores a stack's values. Nothing here changes what a service gets. */
import { joinLines } from "../../components/applications/stack/compose/load/lines-by-name";
import { isTree, mapValues } from "../../components/applications/stack/compose/tree";
import { pathBelow } from "../pulumi/config-path";
import { isMounted, isParsed, isRaw, parsedLines, whyFileCannotStore, withLine, withValueAt } from "./places";
import type { Values } from "./values";

/**
 * Removes duplicate definitions: a variable that overrides a line of a stored env file is moved into that
 * line. If a compose file needs the variable, the variable stays, and the line refers to the variable.
 */
export function withSingleDefinitions(start: Values): Values {
  const parsedFiles = Object.keys(start.sources.storedFiles ?? {})
    .filter(file => isParsed(file, start))
    .map(file => ({ file, linesByName: new Map(parsedLines(file, start)) }));

  let values = start;
  for (const [name, value] of Object.entries(start.sources.variables)) {
    const lines = parsedFiles
      .filter(({ linesByName }) => linesByName.has(name))
      .map(({ file }) => ({ kind: "line", file, name }) as const);
    if (lines.length === 0) continue;

    const withValueInLine = (line: (typeof lines)[0]) =>
      whyFileCannotStore(value, line.file, values) ? values : withValueAt(values, line, value);

    // If only one file defines the name, try to move the value into that file.
    const [firstLine, secondLine] = lines;
    if (firstLine && !secondLine)
      values = values.replaceIfEquivalent(
        withValueAt(withValueInLine(firstLine), { kind: "variable", name }, undefined),
      );

    // If the variable remains, its lines refer to it. Mounted and raw files cannot have references, and get
    // the value.
    for (const line of Object.hasOwn(values.sources.variables, name) ? lines : [])
      values = values.replaceIfEquivalent(
        isMounted(line.file, values) || isRaw(line.file, values)
          ? withValueInLine(line)
          : withLine(values, line, `\${${name}}`),
      );
  }
  return values;
}

/** Matches a name that can be a key in Pulumi's configuration, which reserves `secure` for encrypted values. */
const IS_CONFIG_KEY = /^(?!secure$)[a-z_][\w.-]*$/i;

const compareNames = ([a]: readonly [string, string], [b]: readonly [string, string]): number =>
  Number(a > b) - Number(a < b);

/** A stored file's text, or its lines by name. */
type StoredFile = string | Record<string, string>;

/**
 * Returns each stored env file as a map of names, so that Git can merge changes. A file stays a single text
 * if it is mounted, has a name that Pulumi's configuration does not allow, or depends on the order of its
 * lines.
 */
export function toConfigFormat(values: Values): Record<string, StoredFile> {
  const { storedFiles = {} } = values.sources;
  return mapValues(storedFiles, (text, file) => {
    if (!isParsed(file, values) || isMounted(file, values)) return text;

    const lines = Object.fromEntries(parsedLines(file, values).sort(compareNames));
    const names = Object.keys(lines);
    const fitsMap = names.length > 0 && names.every(name => IS_CONFIG_KEY.test(name));
    if (!fitsMap) return text;

    const joined = joinLines(lines);
    const keepsValues =
      joined === text ||
      values.isEquivalent(values.with({ storedFiles: { ...storedFiles, [file]: joined } }));
    return keepsValues ? lines : text;
  });
}

/** Yields each text of a tree with its path for `pulumi config --path`. */
export function* leavesOf(value: unknown, at: string): Generator<[path: string, text: string]> {
  if (!isTree(value)) yield [at, String(value)];
  else for (const [key, part] of Object.entries(value)) yield* leavesOf(part, pathBelow(at, key));
}
