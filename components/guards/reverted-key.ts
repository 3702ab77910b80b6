/** Refuses the two reverts of a new SSH key that would fail. */
import type { ExistingCluster } from "../account/existing-cluster";
import { UserError } from "../common/errors";
import { known } from "../common/run";
import { pendingKeys } from "../last-state/read";
import type { LastSwarm } from "../last-state/swarm";
import { keptDropletOf } from "./kept-droplets";
import type { Wanted } from "./wanted";

/** @throws UserError with the step that lets the update succeed. */
export async function refuseRevertedKey(
  wanted: Wanted,
  existingCluster: ExistingCluster,
  last: LastSwarm,
): Promise<void> {
  refuseGeneratedKey(wanted, existingCluster, last);
  await refuseKeyInAccount(wanted, existingCluster);
}

/** Once Pulumi has deleted the generated key, it would generate another key, which no droplet has. */
function refuseGeneratedKey(
  { errorPrefix, args, nodes }: Wanted,
  existingCluster: ExistingCluster,
  { leaves }: LastSwarm,
): void {
  const { cluster, last } = existingCluster;
  if (args.ssh?.privateKey !== undefined || last.keys.has(`${cluster}-ssh`)) return;

  const kept = nodes.map(node => keptDropletOf(node, existingCluster));
  if (leaves.some(({ identity, login }) => kept.includes(identity) && login.privateKey !== undefined))
    throw new UserError(
      `${errorPrefix}: without \`ssh.privateKey\`, this update would generate an SSH key that no droplet accepts, so nothing was changed. Restore the settings of your own key`,
    );
}

/** Pulumi deletes a replaced key only at the end of an update, and DigitalOcean refuses to add the same key twice. */
async function refuseKeyInAccount(
  { errorPrefix, args }: Wanted,
  { cluster, last, account }: ExistingCluster,
): Promise<void> {
  const pending = await pendingKeys(`${cluster}-ssh`);
  if (pending.length === 0) return;

  const publicKey =
    args.ssh?.privateKey === undefined
      ? last.keys.get(`${cluster}-ssh`)?.publicKeyOpenssh
      : await known(args.ssh.publicKey);
  const { id } = pending.find(key => key.publicKey === publicKey?.trim()) ?? {};
  if (id !== undefined && (await account.keys())?.includes(id))
    throw new UserError(
      `${errorPrefix}: an unfinished update has replaced this SSH key, and DigitalOcean would refuse to add the key again, so nothing was changed. Run \`doctl compute ssh-key delete ${id}\`, which does not affect the droplets. Then run \`pulumi up --refresh\``,
    );
}
