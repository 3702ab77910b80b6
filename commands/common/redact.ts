/** Removes secrets from texts that are shown to others. */

/** The text that replaces a secret. */
export const REDACTED = "[secret]";
/** The minimum length of a secret that is masked. Shorter values occur in too many ordinary words. */
const MIN_SECRET_LENGTH = 6;

/**
 * Regular expressions for strings that are always masked, such as tokens. The first capture group of each pattern is a
 * prefix that stays visible.
 */
const PATTERNS = [
  // Join tokens and unlock keys of a swarm.
  /()SWM(?:TKN|KEY)-[\w+/=-]+/g,
  // PEM private keys, including truncated keys without an END line.
  /()-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[^]*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|$)/g,
  // DigitalOcean's tokens.
  /()\bdo[opr]_v1_[0-9a-f]+/g,
  // HTTP request headers that carry credentials.
  /(\b(?:authorization|x-registry-auth)["']?\s*[:=]\s*["']?(?:bearer |basic )?)[^\s"',;]+/gi,
  // Passwords in URLs.
  /(\b[a-z][a-z0-9+.-]*:\/\/[^\s:/@]*:)[^\s/@]+(?=@)/gi,
  // Variables and flags with a name such as `password` or `token`.
  /((?:password|passwd|passphrase|secret|token|api_?key|access_?key|private_?key)["']?\s*[=:]\s*["']?)[^\s"',;&]{4,}/gi,
];

/**
 * Returns a function that masks the given secrets, and any text that matches one of `PATTERNS`. A secret is also found if it
 * is quoted for JSON or a shell, URL-encoded, base64-encoded, or split into lines.
 */
export function redactor(secrets: readonly string[]): (text: string) => string {
  const forms = new Set(secrets.flatMap(encodingsOf).filter(form => form.length >= MIN_SECRET_LENGTH));
  // Replace the longest secrets first, because one secret may contain another.
  const sorted = [...forms].sort((first, second) => second.length - first.length);
  return text => {
    const withoutKnownSecrets = sorted.reduce((result, form) => result.replaceAll(form, REDACTED), text);
    return PATTERNS.reduce((result, shape) => result.replaceAll(shape, `$1${REDACTED}`), withoutKnownSecrets);
  };
}

/** Returns all strings and numbers nested in a value, without the keys of objects. */
export function textsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (typeof value === "number") return [String(value)];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/** Returns the ways in which a secret or one of its lines may appear in a log: plain, quoted or encoded. */
function encodingsOf(secret: string): string[] {
  const trimmed = secret.trim();
  const lines = trimmed.split(/\r?\n/).filter(line => !line.startsWith("-----"));
  return [trimmed, ...lines].flatMap(text => [
    text,
    JSON.stringify(text).slice(1, -1),
    text.replaceAll("'", `'\\''`),
    encodeURIComponent(text),
    // Drop the last base64 character, which varies with the following bytes when the secret is encoded within a longer text.
    Buffer.from(text).toString("base64").replace(/=+$/, "").slice(0, -1),
  ]);
}
