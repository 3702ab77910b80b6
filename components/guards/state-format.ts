import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../common/faults";
import { lastFormat } from "../last-state/cluster";

/**
 * The format of the stack's state that this version leaves: 1 in 6a7ebbe, 2 in 05cfbd2, 3 in 730d06d, 4 in fc6bd78. Raise it
 * with a change that an older version would undo or damage.
 */
export const STATE_FORMAT = 4;

/** @throws UserError if a newer version of this package has changed the stack. */
export async function refuseNewerState(): Promise<void> {
  const format = await lastFormat();
  if (format > STATE_FORMAT)
    throw new UserError(
      `stack "${pulumi.getStack()}" was last changed by a newer version of this program: its state has format ${format}, and this version writes ${STATE_FORMAT}. Nothing was changed. Update this clone (\`git pull\`) or the package digitalocean-swarm, then run \`pulumi up\` again`,
    );
}
