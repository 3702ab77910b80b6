/** Finds the variables that a service does not get, because a typing mistake has become part of the name. */
import { HAS_CURLY_QUOTES, HAS_NO_BREAK_SPACE, NO_BREAK_SPACE, OPENING_CURLY_QUOTE } from "../lookalikes";
import type { Tree } from "../tree";
import type { TranslationContext } from "./context";

const HAS_SPACE =
  'contains a space. Write `- NAME=value` without spaces in the name or around the "=", or `NAME: value`';

/**
 * Reports each variable whose name has a space or a curly quote, as in `- DEBUG = false`.
 * @param key - The key path of the variables below the service.
 */
export function reportVariableNames(
  service: string,
  key: string,
  variables: Readonly<Tree> | undefined,
  { advise, addHazard }: TranslationContext,
): void {
  const path = `services.${service}.${key}`;
  for (const [name, value] of Object.entries(variables ?? {})) {
    const fault = faultOfName(name);
    if (!fault) continue;

    // The words after the first may be a secret value, as in `- PASSWORD hunter2`.
    const [firstWord = ""] = /[\w.-]+/.exec(name) ?? [];
    const reason = `the variable ${firstWord} is not set under that name, because its name ${fault}`;
    // Some programs read names with spaces between words, such as `ConnectionStrings__Main Database`.
    if (fault === HAS_SPACE && name === name.trim() && value !== null) advise(path, reason);
    else
      addHazard({
        rule: "mistyped-variable",
        service,
        subject: `${key} ${firstWord}`,
        path,
        reason,
        wasIn: deployed => key !== "environment" || deployed.hasSameVariable(name),
      });
  }
}

function faultOfName(name: string): string | undefined {
  if (OPENING_CURLY_QUOTE.test(name)) return HAS_CURLY_QUOTES;
  if (NO_BREAK_SPACE.test(name)) return HAS_NO_BREAK_SPACE;
  return /\s/.test(name) ? HAS_SPACE : undefined;
}
