/** Warns of changes to a password that would lock the application out. */
import { isOptional } from "../../../components/stack/compose/load/variables";
import type { Entry, Values } from "../../values/values";

/** A shorter value may occur in another one by chance. */
const MIN_REPEATED_LENGTH = 12;

const inUrl = (password: string): string => `:${password}@`;
const has = ({ value = "" }: Entry, text: string): boolean => value.includes(text);
/** Switches and numbers, as in `AUTH_ENABLED=true`, are equal by chance. */
const isPassword = (name: string, value: string): boolean =>
  !isOptional(name) && value.length > "false".length;

export function warningsOf(before: Values, after: Values): string[] {
  const warnings = new Set<string>();
  for (const entry of after.entries) {
    const { name, value } = entry;
    const old = before.find(entry)?.value ?? "";
    if (value === undefined || value === old) continue;

    const othersThat = (matches: (other: Entry) => boolean) => {
      const others = after.entries.filter(other => other.name !== name && matches(other));
      return [...new Set(others.map(other => other.name))].join(", ");
    };
    const isDistinct = old.length >= MIN_REPEATED_LENGTH && !value.includes(old);
    const hasOld = (other: Entry) =>
      has(other, isDistinct ? old : inUrl(old)) ||
      has(other, inUrl(encodeURIComponent(old))) ||
      (other.value === old && isPassword(name, old) && isPassword(other.name, old));

    const stale = old && othersThat(hasOld);
    if (stale)
      warnings.add(`the old value of ${name} is still in ${stale}. If they belong together, change that too`);

    const broken = /[\s/?#@]/.test(value) && othersThat(other => has(other, inUrl(value)));
    if (broken)
      warnings.add(
        `${name} has characters that break the URL in ${broken}. Choose letters and digits, or set the URL with the value percent-encoded`,
      );
  }
  return [...warnings];
}
