/** Finds and replaces the values in an env file without interpreting them, because each library has its own rules. */

const QUOTED = String.raw`(?:"(?:\\[^]|[^"\\])*"|'[^']*')(?=[ \t]*(?:#|$))`;
const UNQUOTED = String.raw`.*?(?=[ \t]+#|[ \t]*$)`;
const LINE = new RegExp(
  String.raw`^([\ufeff \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:](?:[ \t]+(?=[^\s#]))?)(${QUOTED}|${UNQUOTED})`,
  "gm",
);

/** Maps each name to its value as written, with its quotes. */
export const linesIn = (text: string): Map<string, string> =>
  new Map([...text.matchAll(LINE)].map(([, , name = "", written = ""]) => [name, written]));

/** Replaces each value for which `replace` returns a text. All other characters stay. */
export const replaceLines = (text: string, replace: (name: string) => string | undefined): string =>
  text.replaceAll(
    LINE,
    (_line, start: string, name: string, written: string) => start + (replace(name) ?? written),
  );

export const unquoted = (written: string): string => written.replace(/^(["'])([^]*)\1$/, "$2");

export const quoted = (value: string): string => (/^[\w@%+=:,./-]*$/.test(value) ? value : `'${value}'`);
