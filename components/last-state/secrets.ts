/** Reads the secrets of an exported state. The CLI uses it too, so it must not load Pulumi's SDK, which is slow. */

/** The key that marks Pulumi's special values. */
const SIGNATURE = "4dabf18193072939515e22adb298388d";

/** A `JSON.parse` reviver that replaces each secret with its value. Encrypted secrets stay as they are. */
export function revealSecrets(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !(SIGNATURE in value && "plaintext" in value))
    return value;
  return JSON.parse(String(value.plaintext), revealSecrets);
}
