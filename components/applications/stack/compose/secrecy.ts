/**
 * Decides which variables are secret, for builds, messages, `init`, `env` and `staging`. A value is secret unless
 * ordinary-text.ts shows that it is ordinary. Even an ordinary value is secret under a secret's name.
 */
import { isOrdinaryText, wordsOf } from "./ordinary-text";
import { getOwnProperty } from "./tree";

/** `public` means that every visitor's browser gets the value. */
export type Secrecy = "secret" | "ordinary" | "public";

/** A longer value is not examined, and so is not shown to be ordinary. */
const MAX_ORDINARY_LENGTH = 8192;

/** Returns how secret the value of a variable is, if that value is not in the repository. */
export function secrecyOf(name: string, value: string): Secrecy {
  if (value.length > MAX_ORDINARY_LENGTH || value.includes("PRIVATE KEY")) return "secret";
  // A value with a password inside is public only under a bundler's own prefix.
  if (isForBrowsers(name) && (BUNDLER_PREFIX.test(name) || passwordIn(value) === undefined)) return "public";
  if (standsForNone(value)) return "ordinary";
  if (isNamedSecret(name, value) || hasSecretInside(name, value)) return "secret";
  return isOrdinaryText(value) || isRevision(name, value) ? "ordinary" : "secret";
}

export const isSecret = (name: string, value: string): boolean => secrecyOf(name, value) === "secret";

// Names

const SECRET_WORD =
  /pass|pwd|pw$|secret|token|key|credential|auth|private|salt|pepper|seed|pin$|code$|licen[cs]e/i;
const RARE_SECRET_WORD = /^(pswd?|psk|creds?|mnemonic|hmac|phrase)$/;
/** These words name a secret only at the end of a name. `AUTH_PROVIDER` and `SEED_DATABASE` are settings. */
const AMBIGUOUS_WORD = /auth(orization)?$|^private$|seed$|code$|licen[cs]e$|^hmac$/;
/** These words only contain the letters of a secret's word. */
const UNRELATED_WORD = oneOf(
  "bypass|compass|pass(ive|enger|port|through|keys|wordless|bolt)",
  "(val|mon|hot|hoc|tur|miss)key|key(cloak|board|space|words?|db|stone|pad)",
  "auth(ors?|ority|entik|elia|enticat(ion|or)|orized)|tokenizers?|secretary|seed(er|ers|ing)|spin|goprivate",
  "(uni|en|de|trans|bar|zip|post|byte|geo|op|qr|vs|x)code",
);
/** After a secret's word, these words show that the variable only describes the secret. */
const DESCRIBING_WORD = oneOf(
  "files?|filename|path|dir|folder|ur[il]|endpoint|host|port|domain|origin|region|store|location|namespace",
  "ttl|exp|expir[a-z]*|life(time)?|timeout|duration|interval|age|validity|rotation|seconds|minutes|hours|days",
  "len|length|min|max|size|bits|limit|count|rounds|iterations|cost|attempts|strength|complexity|policy|regex",
  "name|id|alias|prefix|suffix|header|field|param|cookie|issuer|audience|scopes?|subject|template",
  "type|mode|method|format|algorithm|algo|encoding|encryption|hashers?|provider|driver|backend|storage",
  "class|(de)?serializer|manager|broker",
  "enabled?|disabled?|required|reset|version",
);
/** Directly before a secret's word, these words give that word an ordinary meaning, as in `SORT_KEY`. */
const QUALIFYING_WORD: Readonly<Record<string, RegExp>> = {
  key: oneOf("sort|partition|primary|foreign|routing|cache|group|order|lookup|index|hot|leader"),
  code: oneOf(
    "country|language|lang|locale|currency|region|state|zip|postal|area|phone|status|exit|error|company|tenant|store|product",
  ),
  tokens: oneOf("max|min|num|new|input|output|completion|context|server"),
  seed: oneOf("random|db|database"),
  license: oneOf("accept|"),
};

/** Returns whether a name has the letters of a secret's word, in whatever meaning. */
const mentionsSecret = (name: string): boolean => SECRET_WORD.test(name);

/** Returns whether a name stands for a secret itself, and not for its file, its lifetime or another property. */
export function isSecretName(name: string): boolean {
  const words = wordsOf(name.replace(/basic_?auth/i, "password")).filter(word => !/^\d+$/.test(word));
  const index = words.findLastIndex(
    (word, i) =>
      (SECRET_WORD.test(word) || RARE_SECRET_WORD.test(word)) &&
      !UNRELATED_WORD.test(word) &&
      (i === words.length - 1 || !AMBIGUOUS_WORD.test(word)),
  );
  if (index < 0) return false;

  const qualifiers = getOwnProperty(QUALIFYING_WORD, words[index] ?? "");
  const isQualified = qualifiers?.test(words[index - 1] ?? "") && !/crypt|secret|sign|api|access/i.test(name);
  return !isQualified && !words.slice(index + 1).some(word => DESCRIBING_WORD.test(word));
}

const BUNDLER_PREFIX = /^((NEXT|NUXT|EXPO)_PUBLIC|VITE|REACT_APP|VUE_APP|NG_APP|GATSBY)_/i;
const PUBLISHED_KEY = /\bpublishable|\b(site|public) ?key$/;

/** Returns whether a bundler compiles a variable into the code that browsers get. */
export const isBundled = (name: string): boolean =>
  BUNDLER_PREFIX.test(name) ||
  // This is the prefix of SvelteKit and Astro, but it may also describe a bucket or a database.
  (name.startsWith("PUBLIC_") && !/SECRET|PASS|PRIVATE|ACCESS_KEY/.test(name));

export const isForBrowsers = (name: string): boolean =>
  isBundled(name) || PUBLISHED_KEY.test(wordsOf(name).join(" "));

/**
 * Matches the names of variables that say where data is stored, such as `DATABASE_URL`. If such a variable is empty, an
 * application may silently use a local database or folder instead of the real one.
 */
const DATA_NAME = /(database|db|postgres\w*|mysql|mongo\w*)_?(ur[il]|host)|dsn|connection_?string|^pgdata$/i;

/** Returns whether an unset variable may default to empty, because its name suggests neither a secret nor a database. */
export const isOptional = (name: string): boolean => !mentionsSecret(name) && !DATA_NAME.test(name);

/** Returns whether a value that is not known yet must be treated as a secret. */
export const mayBeSecret = (name: string): boolean => !isOptional(name) || isSecretName(name);

// Values

/** Returns whether a value is a switch or a reference, which a variable with a secret's name may also have. */
const standsForNone = (value: string): boolean =>
  /^(null|none|true|false|yes|no|on|off|enabled|disabled|\d?|\$\{[^}]*\})$/i.test(value);

const AUTHENTICATION_METHOD = /^(plain|login|basic|cram[-_]md5|trust|password|token|oauth2?|oidc|ldap|jwt)$/i;

/** Returns whether a variable has a secret's name, and its value is no switch, quantity or location. */
export function isNamedSecret(name: string, value: string): boolean {
  if (!isSecretName(name) || standsForNone(value)) return false;

  const isMethod = /auth$/i.test(name) && AUTHENTICATION_METHOD.test(value);
  const isQuantity = /^\d{1,3}$|^\d{1,6}(ms|[smhdwy])$/.test(value) && !/pass|pw|pin/i.test(name);
  const isLocation =
    /^(~|\.{0,2})\/\S+$|^[\w./-]+\.(pem|json|p8|p12|pfx|jks)$|^[\w.-]+\/[\w./-]+\.key$/.test(value) ||
    (/^https?:\/\/[^@]*$/.test(value) && /(keys|proxy_pass)$/i.test(name));
  return !isMethod && !isQuantity && !(isLocation && isOrdinaryText(value));
}

/** Returns the password in a URL or a connection string. */
export const passwordIn = (text: string): string | undefined =>
  (/:\/\/[^/:]*:(.*)@/.exec(text) ?? /\b(?:password|pwd)=([^;&\s]+)/i.exec(text))?.[1];

/** Returns whether a value contains a login, or a setting with a secret's name, as JSON, a query or options may. */
function hasSecretInside(name: string, value: string): boolean {
  const hasLoginName = /(login|users|accounts?|admins?)$/i.test(name);
  const password =
    passwordIn(value) ??
    // These are the address of a database in Go, the options of MySQL's clients, and `USER:PASSWORD`.
    /^[\w.-]+:([^\s/@]+)@(?!sha256:)[\w.-]*[(:/]/.exec(value)?.[1] ??
    /(?:^|\s)-u ?\w+ -p(\S+)/.exec(value)?.[1] ??
    (hasLoginName ? /^[\w.@-]+:(?!\d{1,5}$|\S+@\S+\.)([^\s/]+)/.exec(value)?.[1] : undefined);
  if (password !== undefined && !standsForNone(password)) return true;

  const settings = value.matchAll(
    /(?<![\w.-])(?:(-[\w.-]+) +|([\w.-]+)["']? *[=:] *)["']?(?=([^\s"',;&]+))/g,
  );
  return [...settings].some(([, option, key = option ?? "", inner = ""]) => {
    // In an address such as `http://auth:9000`, the word before the colon is a host.
    const isPort = /^\d{2,5}(\/|$)/.test(inner) && value.includes(`${key}:${inner}`);
    return !isPort && isNamedSecret(key, inner);
  });
}

/** A hash under such a name identifies a commit or an image. */
const isRevision = (name: string, value: string): boolean =>
  /\b(commit|(commit|git) (hash|id)|sha|rev|revision|version|release|tag|image|digest)$/.test(
    wordsOf(name).join(" "),
  ) &&
  !mentionsSecret(name) &&
  isOrdinaryText(value.replaceAll(/(?<![a-z\d])g?[\da-f]{7,64}\b/g, ""));

// Env files

type Entries = readonly (readonly [string, string])[];

/** Returns the env file entries whose names suggest a password or another secret. */
export const passwordsIn = (entries: Entries): (readonly [string, string])[] =>
  entries.filter(([name]) => mentionsSecret(name) || isSecretName(name));

/** Matches a word, a port, a host name, a version or a path. */
const COMMON_VALUE =
  /^([a-z]{1,15}([_-][a-z]{1,15})*|\d{1,5}|[a-z\d-]{1,15}(\.[a-z\d-]{1,15})+|\.?(\/[a-z.-]{1,15})+\/?)$/i;

/** Returns the ordinary values of env files that are not masked, because masking common words would garble messages. */
export function plainValues(entries: Entries): string[] {
  const masked = new Set([
    ...passwordsIn(entries).map(([, value]) => value),
    ...entries.filter(([name, value]) => isSecret(name, value)).map(([, value]) => value),
  ]);
  // As in `MAIL_PASSWORD=null`, these words stand for no password.
  for (const word of ["null", "true", "false"]) masked.delete(word);

  const hasMixedCase = (value: string) => /[a-z].*[A-Z]/.test(value);
  return entries
    .map(([, value]) => value)
    .filter(
      value => !masked.has(value) && value.length < 256 && COMMON_VALUE.test(value) && !hasMixedCase(value),
    );
}

function oneOf(...alternatives: string[]): RegExp {
  return new RegExp(`^(${alternatives.join("|")})$`);
}
