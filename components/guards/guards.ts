/**
 * Preflight checks (guards) that compare a cluster's arguments with its last Pulumi state and with the DigitalOcean
 * account, before the cluster registers any resource.
 */
import type * as pulumi from "@pulumi/pulumi";

import { checkSameName } from "../account/checks";
import { ExistingCluster } from "../account/existing-cluster";
import { log } from "../common/log";
import { stackChecks } from "../common/run";
import { BlockVolumeConsents } from "../last-state/consents";
import { refuseExclusionsWhileRenaming } from "../last-state/exclusions";
import { lastCluster } from "../last-state/last-cluster";
import { lastSwarm } from "../last-state/swarm";
import type { MissingVolume } from "../nodes/missing-volumes";
import { surroundings } from "../surroundings/surroundings";
import { refuseRenamedPrefix } from "../swarm/backup/prefix";
import { refuseCombinedEdits } from "./combined-edits";
import { missingVolumes, warnOfDroplets } from "./console-changes";
import { refuseUnguardedRemovals } from "./deletion-protection";
import { refuseToCutEncryptedNetworks } from "./encrypted-networks";
import { refuseFixedSettings } from "./fixed-settings";
import { noteIdleWorkers } from "./idle-workers";
import { refuseToDropImages } from "./image-store";
import { checkManagers } from "./lost-managers";
import { type CheckedVolumes, checkVolumes } from "./lost-volumes";
import { checkNewDroplets } from "./new-droplets";
import { noteNewToken } from "./new-token";
import { refuseLostNames } from "./renamed-pools";
import { refuseRevertedKey } from "./reverted-key";
import { refuseNewerState } from "./state-format";
import { warnOfUnknownDroplets } from "./unknown-droplets";
import type { Wanted } from "./wanted";

/** The data that the preflight checks collected. It is available only if all checks passed. */
export interface PreflightResult extends CheckedVolumes {
  readonly found: ExistingCluster;
  readonly missing: readonly MissingVolume[];
}

/**
 * Checks the desired settings of the cluster `name` against its last Pulumi state and the DigitalOcean account,
 * before any resource changes. Returns the existing cluster and the findings about its volumes. If nothing has
 * changed, the only API request lists the account's droplets.
 *
 * @throws UserError if a check refuses the update.
 */
export async function runPreflightChecks(
  name: string,
  wanted: Wanted,
  opts: pulumi.InvokeOptions,
): Promise<PreflightResult> {
  const account = surroundings().account(opts);
  const [last, swarm, droplets] = await Promise.all([
    lastCluster(name),
    lastSwarm(name),
    account.droplets(),
    refuseNewerState(),
    refuseExclusionsWhileRenaming(),
    noteNewToken(),
  ]);

  const existingCluster = new ExistingCluster(name, account, last, droplets);
  await refuseFixedSettings(wanted, existingCluster);
  await refuseRenamedPrefix(wanted.errorPrefix, name, wanted.args);
  await refuseUnguardedRemovals(name, wanted);
  await refuseToDropImages(name, wanted);
  checkManagers(wanted, existingCluster, swarm);
  refuseLostNames(wanted, existingCluster);
  await refuseRevertedKey(wanted, existingCluster, swarm);
  await refuseCombinedEdits(wanted, existingCluster, swarm);
  await refuseToCutEncryptedNetworks(wanted, swarm);

  const consents = new BlockVolumeConsents(wanted.args.deleteData ?? [], swarm.consents);
  const missing = await missingVolumes(wanted, existingCluster, consents);
  const volumes = await checkVolumes(wanted, existingCluster, missing, consents);
  await checkNewDroplets(wanted, existingCluster);
  // This waits for the stacks, which may wait for the cluster.
  void noteIdleWorkers(wanted, existingCluster, swarm);

  // Before a new cluster gets droplets, wait for the checks of its Docker stacks.
  if (last.droplets.size === 0) await Promise.all(stackChecks());
  warnOfDroplets(existingCluster);
  await warnOfUnknownDroplets(wanted, existingCluster);
  if (last.isKnown && last.droplets.size === 0)
    for (const { what, todo = "" } of checkSameName(name, droplets ?? [], last.tag))
      void log.warn(`${what}. ${todo}`);
  return { ...volumes, found: existingCluster, missing };
}
