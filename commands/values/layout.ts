/** Decides how the configuration stores a stack's values. Nothing here changes what a service gets. */
import { joinLines } from "../../components/stack/compose/load/lines-by-name";
import { isTree, mapValues } from "../../components/stack/compose/tree";
import { isMounted, isParsed, isRaw, parsedLines, whyUnfit, withLine, withValueAt } from "./places";
import type { Values } from "./values";

/** Moves each variable that outranks a stored line into that line. If a compose file needs the variable, the line refers to it. */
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

    const written = (line: (typeof lines)[0]) =>
      whyUnfit(value, line.file, values) ? values : withValueAt(values, line, value);
    const [only, other] = lines;
    if (only && !other)
      values = values.replaceIfEquivalent(withValueAt(written(only), { kind: "variable", name }, undefined));

    for (const line of Object.hasOwn(values.sources.variables, name) ? lines : [])
      values = values.replaceIfEquivalent(
        isMounted(line.file, values) || isRaw(line.file, values)
          ? written(line)
          : withLine(values, line, `\${${name}}`),
      );
  }
  return values;
}

/** A stored file's text, or its lines by name. */
type StoredFile = string | Record<string, string>;

/** A mounted file stays whole. So does one whose values depend on the order of its lines. */
export function storedFilesOf(values: Values): Record<string, StoredFile> {
  const { storedFiles = {} } = values.sources;
  return mapValues(storedFiles, (text, file) => {
    if (!isParsed(file, values) || isMounted(file, values)) return text;

    const lines = Object.fromEntries(
      parsedLines(file, values).sort(([a], [b]) => Number(a > b) - Number(a < b)),
    );
    const names = Object.keys(lines);
    const fitsMap = names.length > 0 && names.every(name => /^(?!secure$)[a-z_][\w.-]*$/i.test(name));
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

export const pathBelow = (at: string, key: string): string =>
  /^[a-z_]\w*$/i.test(key) ? `${at}.${key}` : `${at}[${JSON.stringify(key)}]`;
