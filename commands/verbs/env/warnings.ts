/** Warns of changes to a password that would lock the application out. */
import type { Values } from "../../values/values";

/** A shorter value may occur in another one by chance. */
const MIN_REPEATED_LENGTH = 12;

const inUrl = (password: string): string => `:${password}@`;

export function warningsOf(before: Values, after: Values): string[] {
  const warnings = new Set<string>();
  for (const entry of after.entries) {
    const { name, value } = entry;
    const old = before.find(entry)?.value ?? "";
    if (value === undefined || value === old) continue;

    const othersWith = (...texts: string[]) => {
      const others = after.entries.filter(
        other => other.name !== name && texts.some(text => other.value?.includes(text)),
      );
      return [...new Set(others.map(other => other.name))].join(", ");
    };
    const stale =
      old &&
      othersWith(
        old.length < MIN_REPEATED_LENGTH || value.includes(old) ? inUrl(old) : old,
        inUrl(encodeURIComponent(old)),
      );
    if (stale)
      warnings.add(`the old value of ${name} is still in ${stale}. If they belong together, change that too`);

    const broken = /[\s/?#@]/.test(value) && othersWith(inUrl(value));
    if (broken)
      warnings.add(
        `${name} has characters that break the URL in ${broken}. Choose letters and digits, or set the URL with the value percent-encoded`,
      );
  }
  return [...warnings];
}
