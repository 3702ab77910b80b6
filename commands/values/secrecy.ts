/** Decides which of a stack's `variables` are encrypted. */
import { isForBrowsers, isSecret, mayBeSecret } from "../../components/applications/stack/compose/secrecy";
import { isHostName } from "../../components/network/ingress";

export const ADDRESS_VARIABLE = /HOST|UR[LI]|DSN|ORIGIN|DOMAIN|SERVER|ENDPOINT/i;

/**
 * Returns whether to encrypt a variable. Host names and common values such as `true` are not encrypted,
 * because Pulumi would mask them in every message.
 * @param names - The names in the stack's messages, such as those of its services.
 */
export function needsEncryption(name: string, value: string, names: readonly string[]): boolean {
  const isAddress = ADDRESS_VARIABLE.test(name) && isHostName(value.replaceAll(/^https?:\/\/|\/$/g, ""));
  const isCommon =
    /^(true|false|yes|no|on|off|prod|production|[\d.]{1,5})$/i.test(value) || names.includes(value);
  return value !== "" && (mayBeSecret(name) || isSecret(name, value) || !(isAddress || isCommon));
}

/** Returns whether a variable's name allows storing its value unencrypted, as a build argument requires. */
export const mayBePublic = (name: string): boolean => !mayBeSecret(name) || isForBrowsers(name);
