/** Decides which of a stack's `variables` are encrypted. */
import { isOptional } from "../../components/applications/stack/compose/load/variables";
import { isHostName } from "../../components/network/ingress";

export const ADDRESS_VARIABLE = /HOST|UR[LI]|DSN|ORIGIN|DOMAIN|SERVER|ENDPOINT/i;
/**
 * Bundlers read these variables during the build. A match allows storing the value unencrypted, so this pattern is
 * narrower than the pattern in build/leaks.ts, which only leaves a value out of a search.
 */
export const BUILD_VARIABLE = /^((NEXT_|NUXT_)?PUBLIC|VITE|REACT_APP|VUE_APP|GATSBY)_|(^|_)PUBLISHABLE(_|$)/;

/**
 * Returns whether to encrypt a variable. Host names and common values such as `true` are not encrypted,
 * because Pulumi would mask them in every message.
 * @param names - The names in the stack's messages, such as those of its services.
 */
export function isSecret(name: string, value: string, names: readonly string[]): boolean {
  const isAddress = ADDRESS_VARIABLE.test(name) && isHostName(value.replaceAll(/^https?:\/\/|\/$/g, ""));
  const isCommon =
    /^(true|false|yes|no|on|off|prod|production|[\d.]{1,5})$/i.test(value) || names.includes(value);
  const hasSensitiveName = !isOptional(name);
  return value !== "" && (hasSensitiveName || !(isAddress || isCommon));
}

/** Returns whether a variable's name allows storing its value unencrypted, as a build argument requires. */
export const mayBePublic = (name: string): boolean => isOptional(name) || BUILD_VARIABLE.test(name);
