/**
 * The format of the stack's state that this program leaves: 1 in 6a7ebbe, 2 in 05cfbd2, 3 in 730d06d. Raise it with a change that an
 * older version of the program would undo or damage.
 */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "./common/faults";
import { lastStackOutputs } from "./common/last-state";

export const STATE_FORMAT = 4;

/**
 * Refuses a stack that a newer version of this program has changed, before anything is registered.
 *
 * @throws UserError that says what to do.
 */
export async function refuseNewerState(): Promise<void> {
  const { stateFormat } = await lastStackOutputs();
  if (typeof stateFormat === "number" && stateFormat > STATE_FORMAT)
    throw new UserError(
      `stack "${pulumi.getStack()}" was last changed by a newer version of this program: its state has format ${stateFormat}, and this version writes ${STATE_FORMAT}. Nothing was changed. Update this clone (\`git pull\`), then run \`pulumi up\` again`,
    );
}
