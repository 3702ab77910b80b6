/** Tells real secrets from those that others know. `init` and the checks of a deployment share these definitions. */
import { readdirSync } from "node:fs";
import * as path from "node:path";

import { SAMPLE_NAME } from "./load/env-file";
import { unlessUnreadable } from "./translate/folders";

export const SECRET = /(PASS(WORD|WD)?|PWD|SECRET|TOKEN|KEY|KEY_BASE|SALT)$/i;
/** Matches the names of variables that are public by design, such as API keys for the browser. */
export const PUBLIC_NAME = /public|publishable|site_?key|^(vite|react_app|vue_app|gatsby)_/i;
/** A key that only the application itself checks, so that any random value works. */
export const SIGNING_KEY =
  /^((DJANGO|FLASK|APP|JWT|JWT_ACCESS|SESSION|COOKIE|AUTH|NEXTAUTH|BETTER|REFRESH|FORGOT|CONFIRM_EMAIL)_)*SECRET(_KEY(_BASE)?)?$/;
export const PLACEHOLDER = /change|example|sample|replace|your|dummy|xxx|^<.*>$/i;
const SAMPLE_SECRET = /password|insecure|secret|laptop|12345|(\b|_)(dev|local|test)/i;
/** A random key may contain a short word by chance. */
const GENERATED = /^(?!.*insecure)(?=(.*\d[a-z]){3}).{20}|^[\da-f]{32,}$/i;
/** Matches switches, paths and references, which variables with a secret's name may also have. */
export const NO_SECRET = /^(null|true|false|yes|no|\d?|\/.*|\$\{.*)$/i;

const saysSample = (value: string): boolean =>
  !GENERATED.test(value) && (SAMPLE_SECRET.test(value) || PLACEHOLDER.test(value));

/** Returns whether a value looks like a placeholder, or occurs in `publicText`, which others can read. */
export const isKnownToOthers = (value: string, publicText = ""): boolean =>
  !NO_SECRET.test(value) && (saysSample(value) || publicText.includes(value));

/** Returns the password in a URL or a connection string. */
export const passwordIn = (text: string): string | undefined =>
  (/:\/\/[^/:]*:(.*)@/.exec(text) ?? /\b(?:password|pwd)=([^;&\s]+)/i.exec(text))?.[1];

/** Returns whether both the name and the value of a variable say that it is a real secret. */
export function isConfidential(name: string, value: string): boolean {
  const password = passwordIn(value);
  const secret = password ?? value;
  const isPlaceholder = PLACEHOLDER.test(secret) && !/\d/.test(secret);
  // A key in base64 may begin like a path.
  const isRandom = GENERATED.test(secret) && !/\s|:\/\/|^\/[a-z]+\//.test(secret);
  if (PUBLIC_NAME.test(name) || isPlaceholder || (NO_SECRET.test(secret) && !isRandom)) return false;

  if (password !== undefined) return true;
  // `SORT_KEY=created` is no secret, but `DB_PASSWORD=hunter` is one.
  if (SECRET.test(name)) return secret.length >= (/KEY$/i.test(name) ? 8 : 6);
  return /secret|token|password|private_?key/i.test(name) && (isRandom || secret.includes("PRIVATE KEY"));
}

/**
 * Returns how many random bytes, in hex, replace a key. Some applications accept only a key of exactly 32 characters, as
 * Laravel does.
 */
export const keyBytesFor = (name: string, old = ""): number =>
  name === "APP_KEY" || old.length === 32 ? 16 : 32;

/** Returns a folder's sample env files, such as `.env.example`. */
export const samplesIn = (folder: string): string[] =>
  (unlessUnreadable(() => readdirSync(folder)) ?? [])
    .filter(name => /\benv(\b|_)/.test(name) && SAMPLE_NAME.test(name))
    .map(name => path.join(folder, name));
