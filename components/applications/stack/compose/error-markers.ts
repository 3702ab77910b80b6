/**
 * An error marker is a placeholder that is inserted into a string in place of an unset variable or an invalid value.
 * The marker encodes the error message and survives merges and interpolation. It is reported only if it ends up in a
 * deployed service.
 */
import type { AddError } from "./tree";

const MARKER = /\0([\da-f]{20,})(?:_(\w+)(!)?)?\0/g;

/**
 * Returns a placeholder string that encodes an error message. It contains none of the separators of Compose's short syntax.
 * @param variable - The name of the unset variable.
 * @param isRequired - Whether the file requires a value, with `${NAME:?}`.
 */
export const errorMarker = (reason: string, variable?: string, isRequired = false): string =>
  `\0${Buffer.from(reason).toString("hex")}${variable ? `_${variable}${isRequired ? "!" : ""}` : ""}\0`;

export const hasErrorMarker = (text: string): boolean => text.includes("\0");

/**
 * Reports the errors that interpolation has embedded in a string as markers: hex-encoded messages between NUL
 * characters. A NUL character without any marker is an error too.
 * @param at - The string's key path in the compose file.
 */
export function reportMarkers(text: string, at: string, addError: AddError): void {
  if (!hasErrorMarker(text)) return;

  const markers = new Map([...text.matchAll(MARKER)].map(marker => [marker[0], marker]));
  if (markers.size === 0) addError(at, "contains a NUL character, which is not allowed; remove it");

  for (const [, hex = "", variable, isRequired] of markers.values()) {
    const advice = isRequired ? "set" : "set-or-allow-empty";
    addError(at, Buffer.from(hex, "hex").toString(), {
      // One value can refer to several variables.
      isIndependent: true,
      ...(variable && { kind: "unset-variable", variable, advice }),
    });
  }
}

/**
 * If a string starts with the placeholder that interpolation inserts for an unset variable, returns the variable's
 * name and the remaining text. Otherwise, or if the variable is required (`${NAME:?}`), returns the whole string as
 * `rest`.
 */
export function leadingUnset(text: string): { variable?: string; rest: string } {
  // Group 2 is the variable's name. Group 3 is present if the variable is required.
  const [marker] = text.matchAll(MARKER);
  return marker?.index === 0 && !marker[3]
    ? { variable: marker[2], rest: text.slice(marker[0].length) }
    : { rest: text };
}

/**
 * A list item whose short syntax cannot be parsed becomes an object with only this key. The key's value contains the
 * error marker.
 */
export const UNREADABLE = "\0";
