/** The default prefix of the backups in a bucket, which contains the cluster's name. */
import * as pulumi from "@pulumi/pulumi";

import { raise } from "../../common/errors";
import { formerNameOf } from "../../last-state/components";

/** The arguments that store backups in a bucket. */
export type BackupPrefixes = Readonly<
  Partial<Record<"backup" | "volumeBackups", { readonly prefix?: pulumi.Input<string> }>>
>;

export const defaultPrefix = (name: string): string => `${pulumi.getProject()}/${pulumi.getStack()}/${name}`;

/** @throws InvalidArgsError if the cluster's new name would change a prefix, and leave the existing backups behind. */
export async function refuseRenamedPrefix(
  errorPrefix: string,
  name: string,
  args: BackupPrefixes,
): Promise<void> {
  const formerName = await formerNameOf("swarm", name);
  if (formerName === undefined) return;

  const reason = `is not set, so the new name would change it, and any existing backups would no longer be found. Set it to "${defaultPrefix(formerName)}"`;
  raise(
    errorPrefix,
    (["backup", "volumeBackups"] as const)
      .filter(key => args[key] && args[key].prefix === undefined)
      .map(key => ({ path: `${key}.prefix`, reason })),
  );
}
