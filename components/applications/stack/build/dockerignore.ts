/**
 * Matches `.dockerignore` as BuildKit does, with its quirks:
 * https://github.com/moby/patternmatcher/blob/v0.6.0/patternmatcher.go. The existing Node.js libraries match
 * differently. With them, a file that BuildKit includes could be missing from the image's hash, and editing that file
 * would not trigger a rebuild.
 */
import * as path from "node:path";

interface Pattern {
  /** Whether the pattern begins with "!". */
  readonly isException: boolean;
  /** The literal prefix that every path matching this pattern starts with. */
  readonly prefix: string;
  readonly hasWildcard: boolean;
  readonly matches: (name: string) => boolean;
}

/** The result of matching one path against a `.dockerignore`. */
export interface Match {
  readonly isIgnored: boolean;
  /** For each pattern, whether it matched the path or one of its parent folders. */
  readonly matched: readonly boolean[];
}

/** Thrown for an invalid line in a `.dockerignore`. */
export class InvalidPattern extends Error {}

/** The parsed patterns of one `.dockerignore`. */
export class Dockerignore {
  private readonly patterns: readonly Pattern[];

  /** @throws InvalidPattern */
  public constructor(text: string) {
    // Docker reads this file only as UTF-8, so a file in UTF-16 must exclude nothing here either.
    const lines = text.replace(/^\ufeff/, "").split("\n");
    this.patterns = lines.flatMap((line, i) => {
      if (line.startsWith("#") || line.trim() === "") return [];
      try {
        return parse(line.trim());
      } catch {
        throw new InvalidPattern(
          `line ${i + 1}: \`${line.trim()}\` is not a valid pattern; correct or remove the line`,
        );
      }
    });
  }

  /**
   * Returns whether a path is ignored, and which patterns match the path. The last matching pattern wins.
   * @param name - A path relative to the build context.
   * @param parent - The match result of the path's parent folder.
   */
  public match(name: string, parent?: Match): Match {
    let isIgnored = false;
    const matched = this.patterns.map(({ isException, matches }, i) => {
      // Like BuildKit, skip a pattern that cannot change the result: an ordinary pattern if the path is already
      // ignored, and a "!" pattern if it is not. A skipped pattern counts as not matching this path. If the path is a
      // folder, the files in it therefore do not inherit a match for that pattern.
      const isMatch = parent?.matched[i] === true || (isException === isIgnored && matches(name));
      if (isMatch) isIgnored = !isException;
      return isMatch;
    });
    return { isIgnored, matched };
  }

  /** Returns whether a "!" pattern could match something inside the folder. */
  public mayIncludeIn(folder: string): boolean {
    return this.patterns.some(
      ({ isException, prefix, hasWildcard }) =>
        isException && (prefix.startsWith(`${folder}/`) || (hasWildcard && `${folder}/`.startsWith(prefix))),
    );
  }
}

/** Returns the `.dockerignore` line that matches exactly this path. */
export const lineFor = (name: string): string => name.replaceAll(/^[!#]|[*?[\]\\^|{]/g, "\\$&");

/**
 * Parses one line of a `.dockerignore`.
 * @throws SyntaxError if the pattern is invalid.
 */
function parse(line: string): Pattern {
  const isException = line.startsWith("!");
  const written = isException ? line.slice(1).trim() : line;
  if (written === "") throw new SyntaxError();

  // Normalize the path, and remove its leading and trailing slash.
  const text = path.posix.normalize(written).replaceAll(/^\/(?=.)|(?<=.)\/$/g, "");
  if (isException && text === "/") throw new SyntaxError();
  const hasWildcard = /[*?[\]\\^]/.test(text);

  // Find the literal text before the first wildcard. A pattern with alternatives has no such prefix.
  const prefix = hasWildcard ? text.replace(/.*\|.*|[*?[\]\\^].*|.?\{.*/s, "") : text;
  return { isException, prefix, hasWildcard, matches: matcherOf(text) };
}

/**
 * Returns a function that tests a path against a `.dockerignore` pattern.
 * @throws SyntaxError if the pattern is invalid.
 */
export function matcherOf(text: string): (name: string) => boolean {
  // A literal pattern, with at most a `**` at one end, needs only a string comparison.
  const isPlain = (part: string) => !/[*?[\]\\]/.test(part);
  if (isPlain(text)) return name => name === text;
  if (text === "**") return () => true;
  if (text.startsWith("**") && isPlain(text.slice(2)))
    return name => name.endsWith(text.slice(2)) || `/${name}` === text.slice(2);
  if (text.endsWith("**") && isPlain(text.slice(0, -2))) return name => name.startsWith(text.slice(0, -2));

  // Convert any other pattern to a regular expression. `isInClass` is true between `[` and `]`.
  let isInClass = false;
  // In a pattern with a wildcard, BuildKit does not escape `|` and `{2}`, so they act as regular expression syntax.
  const tokens = /\*\*\/?|\\\W|\{\d+,?\d*\}|[*?.+(){}$[\]]/gu;
  const source = text.replaceAll(tokens, (token, at: number) => {
    if (/^\{\d/.test(token)) return token;
    if (token.startsWith("**")) return at + token.length === text.length ? ".*" : "(.*/)?";
    if (token === "*") return "[^/]*";
    if (token === "?") return "[^/]";

    const isBracket = token === (isInClass ? "]" : "[");
    if (isBracket) isInClass = !isInClass;
    return isBracket ? token : `\\u{${token.codePointAt(token.length > 1 ? 1 : 0)?.toString(16)}}`;
  });

  const pattern = new RegExp(`^${source}$`, "u");
  return name => pattern.test(name);
}
