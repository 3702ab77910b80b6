/** LEGACY: says which secrets version 0.13.0 has kept out of images. The others may already be in an image that runs. */
import { passwordIn } from "./compose/secrecy";

export const wasPublicName = (name: string): boolean => /public|site_?key/i.test(name);

/** May return `false` for a secret that 0.13.0 has recognized, but never `true` for another. */
export function wasKnownSecret(name: string, value: string): boolean {
  const password = passwordIn(value);
  const secret = password ?? value;
  if (wasPublicName(name) || /^(\/|\$\{|\d?$)|change|example|sample|replace|your|dummy|xxx/i.test(secret))
    return false;
  return (
    password !== undefined ||
    (/(PASS(WORD|WD)?|PWD|SECRET|TOKEN|KEY_BASE|SALT)$/i.test(name) && secret.length >= 6) ||
    (/KEY$/i.test(name) && secret.length >= 8)
  );
}
