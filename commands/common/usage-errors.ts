/** Rewrites Commander's errors, which repeat what the user typed. That text may be a secret. */

const UNKNOWN_WITH_VALUE = /^(error: unknown option '(?:--[\w-]*|-[^-]))[^]*'/;
const UNEXPECTED = /^error: (unknown option|unknown command|too many arguments)/;

/**
 * Removes the text that the user typed from an error of Commander, wherever that text may be a secret.
 * @param words - The command line. Any word that `env` does not expect is probably a secret value.
 */
export function withoutSecrets(error: string, words: readonly string[] = []): string {
  const problem = UNEXPECTED.exec(error)?.[0];
  const command = words.find(word => !word.startsWith("-"));
  // Outside `env`, only an option's value is removed: `--token=abc` becomes `--token`.
  if (!problem || command !== "env") return error.replace(UNKNOWN_WITH_VALUE, "$1'");

  const suggestion = /\(Did you mean [\w ,-]+\?\)\n$/.exec(error)?.[0] ?? "";
  return `${problem}. See \`digitalocean-swarm env --help\`. \`env set NAME\` asks for the value, or reads it from stdin\n${suggestion}`;
}
