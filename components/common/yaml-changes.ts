/** Recognizes the values of a configuration that YAML has converted, such as the version `1.10`. */

/**
 * Returns the reason for an error if YAML may have changed what the user wrote.
 * @param spelling - The value as its file has it, if that is known.
 * @param text - The text that `given` stands for.
 */
export function describeYamlChange(
  spelling: string | undefined,
  given: unknown,
  text: string,
): string | undefined {
  if (spelling !== undefined && isChangedByYaml(spelling, given, text))
    return `is written as ${spelling}, which YAML reads as ${text}. Put it in quotes: "${spelling}" for what you wrote, or "${text}" to keep what earlier deployments have used`;

  // An unquoted number may have lost digits: YAML rounds very large numbers, and reads version 1.10 as 1.1.
  if (typeof given === "number" && !Number.isSafeInteger(given) && spelling !== text)
    return `is ${given}, which may not be what was written, because YAML converts unquoted numbers: put it in quotes`;
  return undefined;
}

/**
 * Returns whether YAML changed a value while parsing it, for example by reading `012` as 10. Always returns false for
 * text such as `12` or `true`, which YAML never changes: if the file says `12` but the value is 13, the value came from
 * another file (`--config-file`), and is not an error.
 */
function isChangedByYaml(spelling: string, given: unknown, read: string): boolean {
  const isPreservedByYaml =
    String(Number(spelling)) === spelling || spelling === "true" || spelling === "false";
  const looksConverted =
    typeof given !== "string" || /^([-+.\de]+|true|false|\d{4}-\d\d-\d\d[T ].*)$/.test(given);
  return spelling !== read && !isPreservedByYaml && looksConverted;
}
