/** Tells real secrets from those that others know. `init`, `staging` and the checks of a deployment share these definitions. */
import { readdirSync } from "node:fs";
import * as path from "node:path";

import { SAMPLE_NAME } from "./load/env-file";
import { isOrdinaryText, wordsOf } from "./ordinary-text";
import { isForBrowsers, isNamedSecret } from "./secrecy";
import { unlessUnreadable } from "./translate/folders";

const SIGNING_KEY =
  /^((DJANGO|FLASK|APP|JWT|JWT_ACCESS|SESSION|COOKIE|AUTH|NEXTAUTH|BETTER|REFRESH|FORGOT|CONFIRM_EMAIL)_)*SECRET(_KEY(_BASE)?)?$/;
/** The variables with which the official images of data stores create a login. */
export const SERVER_PASSWORD = /^(POSTGRES|MYSQL|MARIADB|MONGO|REDIS|RABBITMQ)\w*_PASS(WORD)?$/;

/** A random value does not contain these words by chance. */
const REQUEST_TO_CHANGE =
  /(change|replace)[-_ ]?(me|this|it(?![a-z])|with)|to[-_ ]?be[-_ ]?(modified|changed|replaced)|do[-_ ]?not[-_ ]?use|placeholder/i;
const SAMPLE_WORD = new RegExp(
  [
    "(?<!ex)change|example|sample|replace|dummy|your|xxx|insecure",
    "(?<![a-z])(update|set|fill|fix|edit|modify|generate)[-_ ]?(me|this)(?![a-z])",
    "(key|token|secret|password|goes)[-_ ]?here$|random[-_ ]?string|^(todo|tbd|<.*>)$",
  ].join("|"),
  "i",
);
const COMMON_WORD =
  /p[a@]ss(w[o0]rd)?|secret|admin|root|default|test|demo|dev|local|key|token|my|some|super|top|very|strong|random|master|not|so|[-_ !]/gi;
/** A longer value is no placeholder. */
const MAX_SAMPLE_LENGTH = 200;
const SAMPLE_SECRET = /change|password|secret|laptop|12345|(\b|_)(dev|local|test)/i;
/** A random key may contain a short word by chance. */
export const GENERATED = /^(?!.*insecure)(?=(.*\d[a-z]){3}).{20}|^[\da-f]{32,}$/i;

/** Returns whether a value asks to be replaced, as `change-me` does. */
export function isPlaceholder(value: string): boolean {
  if (value.length > MAX_SAMPLE_LENGTH) return false;
  const rest = value.replace(/x{3,}|X{3,}/, "").replace(/EXAMPLE(KEY)?$/, "");
  return (
    REQUEST_TO_CHANGE.test(value) ||
    (SAMPLE_WORD.test(value) && !GENERATED.test(value) && isOrdinaryText(rest.toLowerCase()))
  );
}

/** Returns whether a value is among the first that an attacker tries, as `admin123` and `supersecret` are. */
const isGuessable = (value: string): boolean =>
  /^(1|12|123|1234\d{0,6})?$/.test(value.replaceAll(COMMON_WORD, "")) && /[a-z]|123/i.test(value);

/** Returns whether a name ends with a word that has no other meaning than a secret, so that `init` may replace its value. */
export const endsWithSecret = (name: string): boolean =>
  /(pass(word|wd|phrase)?|pwd|pw|secret|token|keys?|key base|salt|pepper|pin)( \d+)?$/.test(
    wordsOf(name).join(" "),
  );

/** Returns whether a variable is a key that only the application itself checks, so that any random value works. */
export function isSigningKey(name: string, value = ""): boolean {
  if (SIGNING_KEY.test(name)) return value === "" || !isNoSecret(value);
  // The keys of Laravel and AdonisJS are long. Other applications have a short public ID under the same name.
  return name === "APP_KEY" && (value.startsWith("base64:") || value.length >= 32 || isPlaceholder(value));
}

/**
 * Returns whether a secret has a placeholder or a well-known word as its value.
 * @param isInternal - Whether only a data store of the stack checks the secret. A well-known word is then a choice.
 */
export function isSampleSecret(name: string, value: string, isInternal = false): boolean {
  if (!isNamedSecret(name, value) || isForBrowsers(name)) return false;
  if (isPlaceholder(value)) return true;

  // In `COOKIE_KEY=token`, the key is a name.
  const isName = /key$/i.test(name) && /^(token|key|default|test|demo|dev|local)$/i.test(value);
  return !isInternal && endsWithSecret(name) && !isName && isGuessable(value);
}

/** Returns whether a value is no secret, but a switch, a reference or the path of a secret's file. */
export const isNoSecret = (value: string): boolean =>
  /^(null|true|false|yes|no|\d?|\/.*|\$\{.*)$/i.test(value);

/** Returns whether a value looks like a sample, or occurs in `publicText`, which others can read. */
export function isKnownToOthers(value: string, publicText = ""): boolean {
  const saysSample = !GENERATED.test(value) && (SAMPLE_SECRET.test(value) || SAMPLE_WORD.test(value));
  return (
    !isNoSecret(value) &&
    (saysSample || isPlaceholder(value) || isGuessable(value) || publicText.includes(value))
  );
}

/**
 * Returns how many random bytes, in hex, replace a secret. Some applications accept only a key of exactly 32 characters, as
 * Laravel does, and many limit the length of a password.
 */
export function keyBytesFor(name: string, old = ""): number {
  if (/(?<!\d)64(?!\d)/.test(old) && isPlaceholder(old) && name !== "APP_KEY") return 32;
  const isShort = name === "APP_KEY" || old.length === 32 || /(?<!\d)32\W?char/i.test(old);
  return isShort || /PASS|PWD?$/i.test(name) ? 16 : 32;
}

/** Returns a folder's sample env files, such as `.env.example`. */
export const samplesIn = (folder: string): string[] =>
  (unlessUnreadable(() => readdirSync(folder)) ?? [])
    .filter(name => /\benv(\b|_)/.test(name) && SAMPLE_NAME.test(name))
    .map(name => path.join(folder, name));
