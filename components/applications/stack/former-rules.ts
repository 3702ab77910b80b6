/** LEGACY: says which hazards version 0.13.0 has recognized. Any other hazard may already run without a record. */
import { passwordIn } from "./compose/secrecy";
import { GENERATED, isNoSecret } from "./compose/weak-secrets";

const PLACEHOLDER = /change|example|sample|replace|your|dummy|xxx|^<.*>$/i;

export const wasPublicName = (name: string): boolean =>
  /public|publishable|site_?key|^(vite|react_app|vue_app|gatsby)_/i.test(name);

/** Returns whether 0.13.0 has kept a variable out of images. */
export function wasKnownSecret(name: string, value: string): boolean {
  const password = passwordIn(value);
  const secret = password ?? value;
  const isRandom = GENERATED.test(secret) && !/\s|:\/\/|^\/[a-z]+\//.test(secret);
  if (wasPublicName(name) || (PLACEHOLDER.test(secret) && !/\d/.test(secret))) return false;
  if (isNoSecret(secret) && !isRandom) return false;

  if (password !== undefined) return true;
  if (/(PASS(WORD|WD)?|PWD|SECRET|TOKEN|KEY|KEY_BASE|SALT)$/i.test(name))
    return secret.length >= (/KEY$/i.test(name) ? 8 : 6);
  return /secret|token|password|private_?key/i.test(name) && (isRandom || secret.includes("PRIVATE KEY"));
}

/** Returns whether 0.13.0 has taken a signing key for one that others know. */
export function wasKnownKey(name: string, value: string, isInRepository: boolean): boolean {
  const saysSample = PLACEHOLDER.test(value) || /password|insecure|secret|12345/i.test(value);
  return (
    (name !== "APP_KEY" || value.startsWith("base64:")) &&
    (isInRepository || (saysSample && !GENERATED.test(value)))
  );
}
