/**
 * An error marker is a placeholder that is inserted into a string in place of an unset variable or an invalid value.
 * The marker encodes the error message and survives merges and interpolation. It is reported only if it ends up in a
 * deployed service.
 */

const MARKER = /\0([\da-f]{20,})(?:_(\w+))?\0/g;

/**
 * Returns a placeholder string that encodes an error message. It contains none of the separators of Compose's short syntax.
 * @param variable - The name of the unset variable. Omitted if the file requires a value with `${NAME:?}`.
 */
export const errorMarker = (reason: string, variable?: string): string =>
  `\0${Buffer.from(reason).toString("hex")}${variable ? `_${variable}` : ""}\0`;

export const hasErrorMarker = (text: string): boolean => text.includes("\0");

/** Returns the error messages that the markers in a string encode. */
export function markedErrors(text: string): string[] {
  if (!hasErrorMarker(text)) return [];
  const reasons = [...text.matchAll(MARKER)].map(([, hex = ""]) => Buffer.from(hex, "hex").toString());
  return reasons.length > 0
    ? [...new Set(reasons)]
    : ["contains a NUL character, which is not allowed; remove it"];
}

/** If a string starts with the marker of an unset variable, returns that variable's name and the rest of the string. */
export function leadingUnset(text: string): { variable?: string; rest: string } {
  const [found] = text.matchAll(MARKER);
  return found?.index === 0 ? { variable: found[2], rest: text.slice(found[0].length) } : { rest: text };
}

/**
 * A list item whose short syntax cannot be parsed becomes an object with only this key. The key's value contains the
 * error marker.
 */
export const UNREADABLE = "\0";
