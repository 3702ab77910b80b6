/** Decides which typed values are encrypted, and generates random ones. */
import { isHostName } from "../../../../components/network/ingress";
import { isOptional } from "../../../../components/stack/compose/load/variables";
import type { Draft } from "../draft/draft";
import { ADDRESS_VARIABLE, BUILD_VARIABLE } from "../guesses";
import { randomSecret } from "../review/secrets";

export const QUOTE_IN_FILE =
  "libraries disagree on a quote in an env file. Write this value into your own file instead";

/** Pulumi masks an encrypted value wherever it occurs in a message, so what is plainly no secret stays plain. */
export function isSecret(name: string, value: string, { application, view }: Draft): boolean {
  const isAddress = ADDRESS_VARIABLE.test(name) && isHostName(value.replaceAll(/^https?:\/\/|\/$/g, ""));
  const names = [application.name, ...view.services.flatMap(service => [service.name, service.software])];
  const isCommon =
    /^(true|false|yes|no|on|off|prod|production|[\d.]{1,5})$/i.test(value) || names.includes(value);
  return value !== "" && !(isOptional(name) && (isAddress || isCommon));
}

/** A build argument cannot be encrypted. */
export const mayBePublic = (name: string): boolean => isOptional(name) || BUILD_VARIABLE.test(name);

/** Laravel accepts only a key of exactly 32 bytes. */
export const randomFor = (name: string): string => randomSecret(name === "APP_KEY" ? 16 : 32);
