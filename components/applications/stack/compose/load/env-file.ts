/**
 * Parses a `.env` or an `env_file` as Compose does: https://github.com/compose-spec/compose-go/blob/v2.15.0/dotenv/parser.go
 */
import { interpolate, type LookUp } from "./variables";

/** One entry of an env file. An entry without a value inherits the value of the variable with the same name. */
export interface Setting {
  readonly name: string;
  readonly value?: string;
  /** Whether the value is used literally, without interpolating `$NAME`. */
  readonly isLiteral?: boolean;
  /** Where the entry starts and ends in the text of its file. */
  readonly span: readonly [number, number];
}

const ENV_NAME = /(^|\/)(\.env([._-][^/]*)?|[^/]+\.env|\.envs\/.+)$/;
/** Matches the name of a file that is meant to be copied and filled in. */
export const SAMPLE_NAME = /(\b|_)(example|sample|template|tmpl|tpl|dist|defaults?|schema)\b[^/]*$/i;

/** Returns whether a path is named like an env file with real values. */
export const isEnvFile = (file: string): boolean =>
  ENV_NAME.test(file) &&
  !SAMPLE_NAME.test(file) &&
  !/\.([cm]?[jt]s|md|enc|gpg|vault)$|(^|\/)(node_modules|vendor|\.?venv)\//.test(file);

/** Reports a syntax error at a line of the env file. */
type Report = (line: number, reason: string) => void;

const SPACE_OR_COMMENT = /\s+|#[^\n]*/y;
const NAME = /(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[^\S\n]*(?:([=:])[^\S\n]*|(?=\n|$))/uy;
/** Matches the text that is allowed after a closing quote: the end of the line, a comment, or another `NAME=` entry. */
const AFTER_QUOTE = /[^\S\n]*(?:\n|#|$)|[ \t]+[\w.-]+=/y;
const ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  $: "$$",
  '"': '"',
  "\\": "\\",
};

/** Parses an env file. At the first syntax error, reports the line and returns an empty list. */
export function parseEnvFile(text: string, report: Report): Setting[] {
  const settings: Setting[] = [];
  let offset = 0;
  const matchHere = (pattern: RegExp) => {
    pattern.lastIndex = offset;
    return pattern.exec(text);
  };
  const fail = (reason: string): never[] => {
    report(text.slice(0, offset).split("\n").length, reason);
    return [];
  };

  while (offset < text.length) {
    const [matched, name, separator] = matchHere(SPACE_OR_COMMENT) ?? matchHere(NAME) ?? [];
    if (matched === undefined) return fail("is not in the form NAME=value; put multi-line values in quotes");

    const entryStart = offset;
    offset += matched.length;
    if (name === undefined) continue;

    const quote = text[offset];
    if (!separator) settings.push({ name, span: [entryStart, offset] });
    else if (quote === '"' || quote === "'") {
      const start = offset;
      const end = closingQuoteIndex(text, offset);
      offset = end + 1;
      if (end < 0 || !matchHere(AFTER_QUOTE)) {
        offset = start;
        return fail(
          `has an unclosed quote, or text after the closing quote; write \\${quote} for a quote inside a value`,
        );
      }

      settings.push({
        name,
        value: unescaped(text.slice(start + 1, end), quote),
        isLiteral: quote === "'",
        span: [entryStart, offset],
      });
    } else {
      const [line = ""] = matchHere(/[^\n]*/y) ?? [];
      offset += line.length;
      settings.push({ name, value: line.split(" #", 1).join().trimEnd(), span: [entryStart, offset] });
    }
  }
  return settings;
}

/** Returns the index of the unescaped quote that closes the quote at `start`, or -1. */
function closingQuoteIndex(text: string, start: number): number {
  for (let i = start + 1; i < text.length; i += text[i] === "\\" ? 2 : 1)
    if (text[i] === text[start]) return i;
  return -1;
}

/** Expands the backslash escapes of a quoted value. In single quotes, only the quote itself can be escaped. */
function unescaped(text: string, quote: string): string {
  const inner = text.replaceAll(/\\[^]/g, pair => (pair[1] === quote ? quote : pair));
  if (quote === "'") return inner;
  return inner.replaceAll(
    /\\(?:0(\d{0,3})|([abfnrtv$"\\]))/g,
    (sequence, octal?: string, character?: string) => {
      if (octal === undefined) return ESCAPES[character ?? ""] ?? sequence;
      return /^[0-3][0-7]{2}$/.test(octal) ? String.fromCharCode(parseInt(octal, 8)) : `\\${octal}`;
    },
  );
}

/**
 * Quotes and escapes a value for one line of an env file, so that `parseEnvFile` reads the same value back. A simple
 * value needs no quotes. A value with a single quote, a backslash or a line break gets double quotes. Any other value
 * gets single quotes.
 */
export function escaped(value: string): string {
  if (/^(?!=)[\w@%+=:,./-]*$/.test(value)) return value;
  if (!/['\\\r\n]/.test(value)) return `'${value}'`;
  return `"${value
    .replaceAll(/["$\\]/g, "\\$&")
    .replaceAll("\n", "\\n")
    .replaceAll("\r", "\\r")}"`;
}

/** Parses an env file with `format: raw`, in which quotes and "$" have no special meaning. */
export function parseRawFile(text: string, report: Report): Setting[] {
  let at = 0;
  return text.split("\n").flatMap((line, i) => {
    const span = [at, at + line.length] as const;
    at += line.length + 1;
    if (/^\s*(#|$)/.test(line)) return [];
    const [, name, value] = /^\s*([^\s=]+)(?:=([^]*))?$/.exec(line) ?? [];
    if (name === undefined) report(i + 1, "is not in the form NAME=value");
    return name === undefined ? [] : { name, value, isLiteral: true, span };
  });
}

/**
 * Yields the name and interpolated value of each entry of an env file. A value may refer to entries above it.
 *
 * @param lookUp - Variables that take precedence over the file's own entries.
 * @param earlier - The values from the env files that were read before this one.
 */
export function* valuesOf(
  settings: readonly Setting[],
  file: string,
  lookUp: LookUp,
  earlier: ReadonlyMap<string, string>,
): Generator<[name: string, value: string]> {
  const above = new Map<string, string>();
  const lookUpAnywhere: LookUp = name => lookUp(name) ?? above.get(name) ?? earlier.get(name);
  for (const { name, value: written, isLiteral } of settings) {
    // The message does not name the unknown variable, because the text after a "$" may really be part of a password.
    const reason = `the value of ${name} in ${file} has a "$" that is not followed by a known variable; put the value in single quotes, or write \${NAME:-} for a variable that may be empty`;
    const value =
      written === undefined
        ? lookUp(name)
        : isLiteral
          ? written
          : interpolate(written, lookUpAnywhere, reason);
    if (value === undefined) continue;
    above.set(name, value);
    yield [name, value];
  }
}
