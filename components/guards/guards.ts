/** Compares a cluster's arguments with its last state and with the account, before the cluster registers a resource. */
import * as pulumi from "@pulumi/pulumi";

import { Account } from "../account/account";
import { checkNamesakes } from "../account/checks";
import { Findings } from "../account/findings";
import { lastCluster } from "../last-state/cluster";
import type { MissingVolume } from "../nodes/missing-volumes";
import { missingVolumes, warnOfDroplets } from "./console-changes";
import { refuseFixedSettings } from "./fixed-settings";
import { type CheckedVolumes, checkVolumes } from "./lost-volumes";
import { checkNewDroplets } from "./new-droplets";
import { refuseNewerState } from "./state-format";
import type { Wanted } from "./wanted";

/** What the guards have found about an `up` that may go on. */
export interface Clearance extends CheckedVolumes {
  readonly found: Findings;
  readonly missing: readonly MissingVolume[];
}

/**
 * Runs all guards. If nothing has changed, they send one request: for the account's droplets.
 *
 * @throws UserError if the `up` must not begin.
 */
export async function lookFirst(
  name: string,
  wanted: Wanted,
  opts: pulumi.InvokeOptions,
): Promise<Clearance> {
  const account = new Account(opts);
  const [last, droplets] = await Promise.all([lastCluster(name), account.droplets(), refuseNewerState()]);
  const found = new Findings(name, account, last, droplets);
  await refuseFixedSettings(wanted, found);
  const missing = await missingVolumes(wanted, found);
  const volumes = await checkVolumes(wanted, found, missing);
  await checkNewDroplets(wanted, found);
  warnOfDroplets(found);
  if (last.isKnown && last.droplets.size === 0)
    for (const { what, todo = "" } of checkNamesakes(name, droplets ?? [], last.tag))
      void pulumi.log.warn(`${what}. ${todo}`);
  return { ...volumes, found, missing };
}
