/** Finds and replaces the values in an env file without interpreting them, because each library has its own rules. */

const QUOTED = ['"', "'", "`"].map(quote => String.raw`${quote}(?:\\[^]|[^\\${quote}])*${quote}`).join("|");
/** The last line of a key can look like `NAME=`, so a key counts as one value even without quotes. */
const PEM_BLOCK = String.raw`-----BEGIN [A-Z ]+-----[^-]*-----END .*`;
const LENIENT_ENTRY = new RegExp(
  String.raw`^${PEM_BLOCK}|^([\ufeff \t]*(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*(?:=(?!=$)|: )(?:[ \t]+(?=[^\s#]))?)` +
    String.raw`((?:${QUOTED})(?=[ \t,;]*(?:#|$))|${PEM_BLOCK}|(?:[ \t]+[^\s#]|[^ \t\r\n])*)`,
  "gm",
);

/** Maps each name of an env file in any dialect to its value as written, with its quotes. Other lines are skipped. */
export function linesIn(text: string): Map<string, string> {
  const matches = [...text.matchAll(LENIENT_ENTRY)];
  return new Map(matches.flatMap(([, , name, written = ""]) => (name ? [[name, written]] : [])));
}

/** Replaces each value for which `replace` returns a text. All other characters stay. */
export function replaceLines(text: string, replace: (name: string) => string | undefined): string {
  return text.replaceAll(LENIENT_ENTRY, (line, start: string, name?: string) => {
    const written = name && replace(name);
    return written === undefined ? line : start + written;
  });
}

/** Removes the entries of a name. All other characters stay. */
export const withoutLines = (text: string, removed: string): string =>
  text.replaceAll(LENIENT_ENTRY, (line, _start, name?: string) => (name === removed ? "" : line));

export const unquoted = (written: string): string => written.replace(/^(["'`])([^]*)\1$/, "$2");

export const quoted = (value: string): string => (/^[\w@%+=:,./-]*$/.test(value) ? value : `'${value}'`);

/** Returns the values without expanding escapes and references. They are good for comparing and masking. */
export function lenientEntries(text: string): Map<string, string> {
  const lines = linesIn(text.replaceAll(/\r\n?/g, "\n"));
  return new Map([...lines].map(([name, written]) => [name, unquoted(written)]));
}
