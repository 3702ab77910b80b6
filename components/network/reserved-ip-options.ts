/** Chooses the provider of a reserved IP, and imports an IP that exists in the account, but that Pulumi's state has lost. */
import type * as pulumi from "@pulumi/pulumi";

import type { Account } from "../account/account";
import type { ExistingCluster } from "../account/existing-cluster";
import { lateOptions } from "../common/late-options";
import { known } from "../common/run";
import { lastStateOf } from "../last-state/components";
import type { LastState } from "../last-state/state";
import { IP_PROVIDER, reservedIpProvider } from "./reserved-ip-provider";

/** The cluster to which a reserved IP belongs. */
export interface IpOwner {
  readonly found: Promise<ExistingCluster>;
  /** Another DigitalOcean resource of the cluster, which does not wait for the IP. */
  readonly sibling: pulumi.CustomResource;
}

/** Returns the options of a `ReservedIp`. Its `ReservedIpAssignment` must have the same name. */
export function reservedIpOptions(
  name: string,
  { found, sibling }: IpOwner,
  parent: pulumi.Resource,
): pulumi.CustomResourceOptions {
  const late = lateOptions(async () => {
    const provider = await reservedIpProvider(sibling);
    if (provider) return { provider };

    const { cluster, account } = await found;
    const state = await lastStateOf("swarm", cluster);
    const isParentKept = state.has((await known(parent.urn)) ?? "");
    return { import: isParentKept ? await forgottenIp(name, state, account) : undefined };
  });
  return { parent, ...late };
}

/**
 * Returns the IP that a refresh may have dropped from the state, if the account still has that IP.
 * LEGACY: version 0.11.0 gave an IP the Pulumi stack's token even if a transform had put the cluster into another account,
 * so a refresh does not find the IP.
 *
 * The last state does not show what the refresh of this run has dropped. Pulumi ignores the import of an IP that it still has.
 */
export async function forgottenIp(
  name: string,
  state: LastState,
  account: Account,
): Promise<string | undefined> {
  const reserved = state.byName<{ ipAddress: string }>("ReservedIp").get(name)?.ipAddress;
  const assigned = state.byName<{ ipAddress: string }>("ReservedIpAssignment").get(name)?.ipAddress;
  const hasIpProvider = state.urns.some(urn => urn.endsWith(`::${IP_PROVIDER}`));
  if (assigned === undefined || (reserved !== undefined && !(hasIpProvider && reserved === assigned)))
    return undefined;

  return (await account.regionOf(assigned)) === undefined ? undefined : assigned;
}
