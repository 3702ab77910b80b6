/** Converts an env file that is stored as a map, from each name to its whole line, back to text. */
import { getOwnProperty } from "../tree";
import { parseEnvFile } from "./env-file";
import { referencedNames } from "./variables";

/** Matches the lines above a JSON object. They have no quotes, so the object cannot be part of a multi-line value. */
const ABOVE_JSON = /^(?:[^"']*?\n)??[^\S\n]*(?=\{\s*["}])/;
const FLAT_OBJECT = /^\{(?:"(?:\\.|[^"\\])*"|[^"}])*\}/;

export const isLineOf = (name: string, line: string): boolean =>
  line.startsWith("#") || /^\s*(?:export\s+)?([^\s=:]+)/.exec(line)?.[1] === name;

/** Returns the text of an env file. Pulumi does not keep a map's order, so each line follows those that it refers to. */
export function joinLines(lines: Readonly<Record<string, string>>): string {
  const seen = new Set<string>();
  const withReferences = (name: string): string[] => {
    const line = getOwnProperty(lines, name);
    if (line === undefined || seen.has(name)) return [];
    seen.add(name);

    const [setting] = parseEnvFile(line, () => undefined);
    const references = setting?.isLiteral ? [] : referencedNames(setting?.value ?? "");
    return [...references.flatMap(withReferences), line];
  };
  return `${Object.keys(lines).sort().flatMap(withReferences).join("\n")}\n`;
}

/** `pulumi config get` prints the map as JSON, and `pulumi config set` stores that JSON as text. */
export const hasJsonLines = (text: string): boolean => ABOVE_JSON.test(text);

/**
 * Replaces a JSON object of the form {"NAME":"NAME=value"} in an env file's text with the lines that it contains.
 * Keeps the surrounding lines. Returns "" after reporting an error.
 */
export function expandJsonLines(text: string, report: (line: number, reason: string) => void): string {
  const above = ABOVE_JSON.exec(text)?.[0];
  if (above === undefined) return text;
  const fail = (reason: string): string => {
    report(above.split("\n").length, reason);
    return "";
  };

  const json = FLAT_OBJECT.exec(text.slice(above.length))?.[0] ?? "";
  let lines: Record<string, unknown>;
  try {
    lines = JSON.parse(json) as Record<string, unknown>;
  } catch {
    // The parser's message would quote the values.
    return fail('starts JSON that is not valid; write {"NAME":"NAME=value"}, or only NAME=value lines');
  }

  const invalidIndex = Object.entries(lines).findIndex(
    ([name, line]) => typeof line !== "string" || !isLineOf(name, line),
  );
  if (invalidIndex >= 0)
    return fail(`starts JSON whose entry ${invalidIndex + 1} is not in the form "NAME":"NAME=value"`);
  return above + joinLines(lines as Record<string, string>) + text.slice(above.length + json.length);
}
