/** Variable interpolation in compose files: https://github.com/compose-spec/compose-spec/blob/main/12-interpolation.md */
import { errorMarker } from "../error-markers";
import { MAX_DEPTH, MAX_VALUE_BYTES, MIB } from "../limits";

export type Variables = Readonly<Record<string, string>>;
/** Returns the value of a variable, or `undefined` if it is unset. */
export type LookUp = (name: string) => string | undefined;

/** The placeholder that a preview shows instead of a secret value. */
export const HIDDEN = "[secret]";

const TOO_LONG = errorMarker(
  `is longer than ${MAX_VALUE_BYTES / MIB} MiB after its variables are substituted; shorten the value`,
);

/**
 * Substitutes the variables in a string. A variable with neither a value nor a default becomes an error marker: a
 * placeholder that is reported later if the string is used.
 *
 * @param reason - Replaces the markers' default messages, which would reveal the variables' names.
 */
export function interpolate(text: string, lookUp: LookUp, reason?: string, depth = 0): string {
  const marker = (message: string, variable?: string, isRequired?: boolean) =>
    reason === undefined ? errorMarker(message, variable, isRequired) : errorMarker(reason);
  if (depth > MAX_DEPTH)
    return marker(`has variables nested more than ${MAX_DEPTH} levels deep; reduce the nesting`);

  // Matches `$$`, `$NAME`, `${NAME}`, or the start of `${NAME:-default}`, `${NAME:+alternative}` or
  // `${NAME:?message}`.
  const reference = /\$(?:\$|([a-z_]\w*)|\{(?:([a-z_]\w*)(?:\}|(:?)([-+?])))?)/gi;
  let result = "";
  let from = 0;
  for (let match; (match = reference.exec(text)); reference.lastIndex = from) {
    const [matchedText, bareName, name = bareName, colon, operator] = match;
    const end = operator ? closingBraceIndex(text, reference.lastIndex) : reference.lastIndex - 1;
    if (end < 0 || matchedText === "${")
      return marker('has a "${" that does not start a valid variable; write "$$" for a dollar sign');

    result += text.slice(from, match.index);
    from = end + 1;
    const operand = operator ? text.slice(reference.lastIndex, end) : "";
    const rawValue = name === undefined ? "$" : lookUp(name);
    const value = colon && rawValue === "" ? undefined : rawValue;
    if (operator === "+")
      result += value === undefined ? "" : interpolate(operand, lookUp, reason, depth + 1);
    else if (operator === "-") result += value ?? interpolate(operand, lookUp, reason, depth + 1);
    else result += value ?? marker(unsetMessage(String(name), operator && operand), name, operator === "?");
    if (result.length > MAX_VALUE_BYTES) return TOO_LONG;
  }

  result += text.slice(from);
  return result.length > MAX_VALUE_BYTES ? TOO_LONG : result;
}

/** Returns the names of the variables that a text refers to. */
export const referencedNames = (text: string): string[] =>
  [...text.matchAll(/\$\$|\$\{?(\w+)/g)].flatMap(([, name]) => name ?? []);

/** Returns the variable that makes up a whole text, as in `${NAME:-default}`. */
export const onlyVariable = (text: string): string | undefined =>
  /^\$(?:(\w+)|\{(\w+)(?::?[-?][^{}]*)?\})$/.exec(text)?.slice(1).join("");

/** Returns the error message for an unset variable. @param customMessage - The custom message in `${NAME:?message}`. */
function unsetMessage(name: string, customMessage?: string): string {
  return `the variable ${name} has no value${customMessage ? ` (${customMessage.slice(0, 200)})` : ""}`;
}

/**
 * Finds the brace that ends `${NAME:-default}` as Compose does: the matching brace, or else the last one on the line.
 * Returns -1 if there is none.
 */
function closingBraceIndex(text: string, start: number): number {
  let last = -1;
  for (let i = start, depth = 1; i < text.length && (last < 0 || text[i] !== "\n"); i++) {
    if (text[i] === "}") {
      last = i;
      if (--depth === 0) break;
    } else if (text[i] === "{") {
      depth++;
      // Compose skips the character after an opening brace when it counts the nesting depth.
      if (text[++i] === "}") last = i;
    }
  }
  return last;
}
