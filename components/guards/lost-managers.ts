/** Stops an update at once if DigitalOcean's API shows that no manager can respond. */
import type { ExistingCluster } from "../account/existing-cluster";
import { outagesOf } from "../account/outages";
import { UserError } from "../common/errors";
import { log } from "../common/log";
import { nameInEntry } from "../last-state/consents";
import type { LastSwarm } from "../last-state/swarm";
import type { Wanted } from "./wanted";

/** In the wrong account, a recovery would abandon a working swarm. */
const CHECK_ACCOUNT =
  "The program may have searched the wrong DigitalOcean account. First check the API token, and that you have not forgotten the cluster's `provider`, or `registerInvokeTransform` if a transform sets the provider";

/**
 * Warns of managers that are deleted or powered off.
 *
 * @throws UserError if no manager runs, unless `swarm.generation` was raised and all of them are deleted or in `deleteData`.
 * @throws UserError if `swarm.generation` was lowered.
 */
export function checkManagers(
  { swarm, args }: Wanted,
  existingCluster: ExistingCluster,
  last: LastSwarm,
): void {
  // The user raises `swarm.generation` by one for each recovery of a broken swarm.
  const latestGeneration = Math.max(0, ...last.generations);
  // The scripts rely on the generation to tell that services may have lost their data.
  if (swarm.generation < latestGeneration)
    throw new UserError(
      `swarm.generation is ${swarm.generation}, and a recovery cannot be undone, so nothing was changed. Set swarm.generation to ${latestGeneration} again`,
    );
  // Skip the check if the account's droplets could not be listed, or if no swarm exists yet.
  if (!existingCluster.all || last.generations.length === 0) return;

  const isRecovery = swarm.generation > latestGeneration;
  const managers = last
    .managersOf(latestGeneration)
    .map(({ name, dropletId }) => ({ name, droplet: existingCluster.droplet(dropletId) }));

  // A recovery does not need the managers whose droplets are deleted, or are listed in `deleteData`.
  const requiredManagers = managers.filter(
    ({ droplet }) => !isRecovery || (droplet && !args.deleteData?.map(nameInEntry).includes(droplet.name)),
  );

  // While a manager is being replaced, only its newest droplet, which is listed first, counts for the quorum.
  const voters = managers.filter((node, i) => managers.findIndex(({ name }) => name === node.name) === i);
  const lines = outagesOf(requiredManagers, voters, args.backup !== undefined).map(
    ({ what, todo }) => `${what}. ${todo}`,
  );
  if (lines.length > 0 && !managers.some(({ droplet }) => droplet && droplet.status !== "off")) {
    const heading = `no manager of the swarm is running, so nothing was changed${accountAdvice(existingCluster)}`;
    throw new UserError([heading, ...lines].join("\n  - "));
  }

  for (const line of lines) void log.warn(line);
}

/** Returns sentences to append to an error, unless one of the cluster's droplets proves that the account is right. */
export function accountAdvice(existingCluster: ExistingCluster): string {
  return existingCluster.droplets().length === 0 ? `. ${CHECK_ACCOUNT}` : "";
}
