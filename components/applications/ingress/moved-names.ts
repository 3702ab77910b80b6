/** Makes a proxy without a load balancer order its missing certificates once an update has changed where its names lead. */
import * as pulumi from "@pulumi/pulumi";

import { known } from "../../common/run";
import { namesHaveMoved } from "../../last-state/ingress";
import { surroundings } from "../../surroundings/surroundings";
import type { ClusterAccess } from "../stack/args";
import { retryCertificates } from "../stack/certificate-retry";
import { connectionTo } from "../stack/context";

/** Where the names of an ingress lead. */
export interface Destination {
  readonly cluster: pulumi.Input<ClusterAccess>;
  readonly address: pulumi.Output<string>;
  /** The IDs of the DNS records, and of the firewall, which is replaced with the first manager. */
  readonly ids: readonly pulumi.Output<string>[];
}

/**
 * The proxy may have started before the reserved IP or the records led to it, and then its orders have failed. Each stack
 * asks for its own certificates too, but not for those of other Pulumi projects, or of the user's own routers.
 */
export async function retryIfMoved(
  ingress: string,
  destination: Destination,
  parent: pulumi.Resource,
): Promise<void> {
  if (pulumi.runtime.isDryRun() || !surroundings().makesOptionalRequests) return;

  const [address, ids, login] = await Promise.all([
    known(destination.address),
    known([...destination.ids]),
    known(connectionTo(destination.cluster)),
  ]);
  if (address && ids && login && (await namesHaveMoved(ingress, address, ids)))
    await retryCertificates(login, parent);
}
