/** Explains the errors of a passphrase that does not fit, which follow a change of the passphrase in a team. */
import { isUndecryptable, isWrongPassphrase } from "./secret-errors";
import type * as StaleSecrets from "./stale-secrets";

const WRONG_PASSPHRASE =
  "Try again with the passphrase of this Pulumi stack. If a colleague has changed the passphrase, you need both the new passphrase and that colleague's commit, so run `git pull`";

/**
 * Returns what to do if Pulumi's stderr says that a secret cannot be decrypted.
 * @param stack - The name of the Pulumi stack, unless the command has used the selected stack.
 */
export async function adviceForPassphrase(stderr: string, stack?: string): Promise<string | undefined> {
  if (isWrongPassphrase(stderr)) return WRONG_PASSPHRASE;
  if (!isUndecryptable(stderr)) return undefined;

  // Loading a YAML parser would slow down the CLI's daily commands.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { describeStaleSecrets } = require("./stale-secrets") as typeof StaleSecrets;
  return describeStaleSecrets(stack);
}
