import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../common/errors";
import { STATE_FORMAT } from "../last-state/format";
import { lastFormat } from "../last-state/last-cluster";

/** @throws UserError if a newer version of this package has changed the stack. */
export async function refuseNewerState(): Promise<void> {
  const format = await lastFormat();
  if (format > STATE_FORMAT)
    throw new UserError(
      `stack "${pulumi.getStack()}" was last changed by a newer version of this program: its state has format ${format}, and this version writes ${STATE_FORMAT}. Nothing was changed. Update this clone (\`git pull\`) or the package digitalocean-swarm, then run \`pulumi up\` again`,
    );
}
