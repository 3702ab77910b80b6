/** Finds a password in URLs, connection strings and commands. A user or a database with the same name stays. */
import { anyOf } from "../guesses";

/** Separates the words of a command that is written as a list. */
export const WORD_BREAK = "\f";

const BEFORE = anyOf(
  /(password|passwd|pwd|pass|auth)["']?\s*[=:]\s*["']?/,
  /(requirepass|masterauth|password|--pass|identified by)\s+["']?/,
  // In other programs, these letters mean something else, as in `celery -A shop`.
  /(redis|valkey)-cli(\s[^;&|]*)?\s-a\s+["']?/,
  /(mysql|mariadb-?|mongo)(admin|dump|sh)?(\s[^;&|]*)?\s-p\s*["']?/,
);
const AFTER = /$|[\s;&,"'})]/;

export const escaped = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");

/**
 * Replaces a password where the text uses it as a password: in a URL, or after a key or option such as
 * `password=`.
 */
export function replacePassword(text: string, password: string, replacement: string): string {
  const spellings = [password, encodeURIComponent(password)];
  const anySpelling = `(?:${spellings.map(escaped).join("|")})`;
  const inUrl = `(?<=:)${anySpelling}(?=@)`;

  // An empty password matches only in a URL such as `postgres://user:@host`.
  const pattern = password
    ? `${inUrl}|(?<=${BEFORE.source})${anySpelling}(?=${AFTER.source})`
    : String.raw`(?<=://[\w.-]+:)(?=@)`;

  // The pattern ignores case for the sake of the keys, but the password itself must match exactly.
  return text.replaceAll(new RegExp(pattern, "gi"), match =>
    spellings.includes(match) ? replacement : match,
  );
}

export const hasPassword = (text: string, password: string): boolean =>
  replacePassword(text, password, `${password}!`) !== text;
