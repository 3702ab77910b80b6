/** Warns of changes to a password that would lock the application out. */
import { mayBeSecret } from "../../../components/applications/stack/compose/secrecy";
import type { Entry, Values } from "../../values/values";

/** A shorter value may occur in another one by chance. */
const MIN_REPEATED_LENGTH = 12;

const asUrlPassword = (password: string): string => `:${password}@`;
const valueContains = ({ value = "" }: Entry, text: string): boolean => value.includes(text);
/** Switches and numbers, as in `AUTH_ENABLED=true`, are equal by chance. */
const isPassword = (name: string, value: string): boolean =>
  mayBeSecret(name) && value.length > "false".length;

/**
 * Returns a warning for each changed variable whose old value remains in another variable, or whose new
 * value breaks a URL.
 */
export function warningsOf(before: Values, after: Values): string[] {
  const warnings = new Set<string>();
  for (const entry of after.entries) {
    const { name, value } = entry;
    const oldValue = before.find(entry)?.value ?? "";
    if (value === undefined || value === oldValue) continue;

    const otherNamesWhere = (matches: (other: Entry) => boolean) => {
      const others = after.entries.filter(other => other.name !== name && matches(other));
      return [...new Set(others.map(other => other.name))].join(", ");
    };
    // A short old value could match by chance, and a part of the new value would match updated variables.
    const canSearchForOldValue = oldValue.length >= MIN_REPEATED_LENGTH && !value.includes(oldValue);
    const hasOldValue = (other: Entry) =>
      valueContains(other, canSearchForOldValue ? oldValue : asUrlPassword(oldValue)) ||
      valueContains(other, asUrlPassword(encodeURIComponent(oldValue))) ||
      (other.value === oldValue && isPassword(name, oldValue) && isPassword(other.name, oldValue));

    const staleNames = oldValue && otherNamesWhere(hasOldValue);
    if (staleNames)
      warnings.add(
        `the old value of ${name} is still in ${staleNames}. If these variables must match, update each of them with \`env set\``,
      );

    const brokenUrlNames =
      /[\s/?#@]/.test(value) && otherNamesWhere(other => valueContains(other, asUrlPassword(value)));
    if (brokenUrlNames)
      warnings.add(
        `${name} has characters that break the URL in ${brokenUrlNames}. Choose letters and digits, or set the URL with the value percent-encoded`,
      );
  }
  return [...warnings];
}
