/** Variables in compose files: https://github.com/compose-spec/compose-spec/blob/main/12-interpolation.md */

export type Variables = Readonly<Record<string, string>>;

/** The text that a preview has in place of a secret value. */
export const HIDDEN = "[secret]";

/** Returns a text with the values of its variables. A variable that has neither a value nor a default is a fault. */
export function interpolate(text: string, variables: Variables, report: (reason: string) => void): string {
  let done = "";
  let rest = text;
  for (let found; (found = /\$(\$|\{|[a-z_]\w*)/i.exec(rest));) {
    const [, word = ""] = found;
    const start = found.index + 1;
    const end = word === "{" ? afterBraces(rest, start) : start + word.length;
    const expression = word === "{" ? rest.slice(start, end) : `{${word}}`;
    done += rest.slice(0, found.index) + (word === "$" ? word : valueOf(expression, variables, report));
    rest = rest.slice(end);
  }
  return done + rest;
}

function afterBraces(text: string, start: number): number {
  for (let i = start, depth = 0; i < text.length; i++) {
    if (text[i] === "{") depth++;
    if (text[i] === "}" && --depth === 0) return i + 1;
  }
  return text.length;
}

function valueOf(expression: string, variables: Variables, report: (reason: string) => void): string {
  const [, name, colon, sign, other = ""] = /^\{([a-z_]\w*)(?:(:?)([-+?])(.*))?\}$/is.exec(expression) ?? [];
  if (name === undefined) {
    report('has a "${" that begins no variable; write "$$" for a dollar sign');
    return "";
  }
  const value = colon && variables[name] === "" ? undefined : variables[name];
  if (sign === "+") return value === undefined ? "" : interpolate(other, variables, report);
  if (sign === "-") return value ?? interpolate(other, variables, report);
  if (value === undefined)
    report(
      `the variable ${name} has no value${other && ` (${other})`}; add it to \`variables\`, or write "$$" for a dollar sign`,
    );
  return value ?? "";
}

const LINE =
  /^[ \t]*(?:export +)?([\w.-]+)[ \t]*(?:[=:][ \t]*(?:"((?:\\[^]|[^"\\])*)"|'((?:\\'|[^'])*)'|(.*))|$)/gm;
const ESCAPES: Variables = { n: "\n", r: "\r", t: "\t", $: "$$", '"': '"', "\\": "\\" };

/** Reads a `.env` or an `env_file`. Its values may use variables, and the lines above them. */
export function parseEnvFile(
  text: string,
  variables: Variables,
  report: (reason: string) => void,
): Variables {
  const values: Record<string, string> = {};
  for (const [, name = "", double, single, bare] of text.matchAll(LINE)) {
    const written =
      double?.replaceAll(/\\(.)/g, (all, sign: string) => ESCAPES[sign] ?? all) ??
      bare?.replace(/\s#.*/, "").trim();
    // The variable's name may be the end of a password.
    const lacks = () =>
      report(`the value of ${name} has a "$" that begins no known variable; put it in single quotes`);
    const value =
      written === undefined
        ? (single?.replaceAll("\\'", "'") ?? variables[name])
        : interpolate(written, { ...values, ...variables }, lacks);
    if (value !== undefined) values[name] = value;
  }
  return values;
}

const SECRET_NAME =
  /pass|pwd|pw$|secret|token|key|credential|auth|private|salt|pepper|seed|pin$|code$|licen[cs]e/i;
/** A word, a port, a host's name, a version or a path. */
const PLAIN_VALUE =
  /^([a-z]{1,15}([_-][a-z]{1,15})*|\d{1,5}|[a-z\d-]{1,15}(\.[a-z\d-]{1,15})+|(\/[a-z.-]{1,15})+\/?)$/i;

/** Returns the values of env files that are no secrets, by both their names and their looks. Hiding them would garble errors. */
export function plainValues(entries: readonly (readonly [string, string])[]): string[] {
  const secret = new Set(entries.filter(([name]) => SECRET_NAME.test(name)).map(([, value]) => value));
  const isMixed = (value: string) => /[a-z].*[A-Z]/.test(value);
  return entries
    .map(([, value]) => value)
    .filter(value => !secret.has(value) && PLAIN_VALUE.test(value) && !isMixed(value));
}
