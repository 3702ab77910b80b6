/** Keys that users know from elsewhere, and the arguments that they mean here. */
export const SYNONYMS: ReadonlyMap<string, string> = new Map([["protect", "deletionProtection"]]);

/**
 * Returns whether `key` is a typo of `known`, ignoring case, hyphens and underscores. One wrong letter is tolerated if
 * `known` has at least 4 letters, and two if it has at least 8. Shorter keys must match, so `vpn` is not a typo of
 * `vpc`.
 */
export function isTypoOf(key: string, known: string): boolean {
  const plain = (word: string) => word.replaceAll(/[-_]/g, "").toLowerCase();
  return differsByAtMost(Math.min(2, Math.floor(known.length / 4)), plain(key), plain(known));
}

/**
 * Returns whether two words differ by at most `most` missing, added or wrong letters. Two swapped adjacent letters do
 * not count as a difference.
 */
function differsByAtMost(most: number, word: string, other: string): boolean {
  if (word === other) return true;
  const [a, b] = word;
  const [x, y] = other;
  if (a === x) return differsByAtMost(most, word.slice(1), other.slice(1));
  if (a === y && b === x && differsByAtMost(most, word.slice(2), other.slice(2))) return true;
  if (most === 0) return false;
  return (
    differsByAtMost(most - 1, word.slice(1), other) ||
    differsByAtMost(most - 1, word, other.slice(1)) ||
    differsByAtMost(most - 1, word.slice(1), other.slice(1))
  );
}
