/** Recognizes the names that Pulumi generates. The CLI loads this file too, so it imports no library. */

/** Pulumi appends a hyphen and seven random hex digits to the name of each resource. */
export const RANDOM_SUFFIX = /-[\da-f]{7}$/;

/** Returns the name of the Pulumi resource from which a name was generated, or `undefined` if the name has no suffix. */
export function withoutSuffix(name: string): string | undefined {
  return RANDOM_SUFFIX.test(name) ? name.replace(RANDOM_SUFFIX, "") : undefined;
}
