import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../common/errors";
import { lastFormat } from "../last-state/cluster";

/**
 * The version of the state format that this package writes. Increase it with any change that an older version of the
 * package would undo or damage. The releases 6a7ebbe, 05cfbd2, 730d06d and fc6bd78 write the formats 1 to 4, and
 * d403bee4 writes format 4 too. c2302c0a writes format 5, and would prune the backups that format 6 keeps.
 */
export const STATE_FORMAT = 6;

/** @throws UserError if a newer version of this package has changed the stack. */
export async function refuseNewerState(): Promise<void> {
  const format = await lastFormat();
  if (format > STATE_FORMAT)
    throw new UserError(
      `stack "${pulumi.getStack()}" was last changed by a newer version of this program: its state has format ${format}, and this version writes ${STATE_FORMAT}. Nothing was changed. Update this clone (\`git pull\`) or the package digitalocean-swarm, then run \`pulumi up\` again`,
    );
}
