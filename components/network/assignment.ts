/**
 * Assigns a reserved IP to a droplet. Pulumi does not record an assignment after a stale read, a server error or an
 * interruption, and DigitalOcean refuses to repeat an assignment that has taken effect. So such an assignment is imported.
 */
import * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import { assignmentRetries } from "../account/retries";
import { providerOf } from "../common/engine-resources";
import { lateOptions } from "../common/late-options";
import { known } from "../common/run";
import { mayBeUnrecorded } from "../last-state/assignments";

export interface IpAssignment {
  readonly resource: digitalocean.ReservedIpAssignment;
  /** Returns whether this run imports the assignment. Call it after the resource's ID has resolved. */
  readonly isImported: () => boolean;
}

export function assignReservedIp(
  name: string,
  reservedIp: digitalocean.ReservedIp,
  dropletId: pulumi.Input<number>,
  opts: pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource },
): IpAssignment {
  const args = { ipAddress: reservedIp.ipAddress, dropletId };
  let isImported = false;
  const late = lateOptions(async () => {
    const wanted = await known(args);
    if (!wanted || !(await mayBeUnrecorded(wanted))) return {};

    isImported = (await readAssignedDroplet(name, reservedIp, opts.parent)) === wanted.dropletId;
    return { import: isImported ? `${wanted.ipAddress},${wanted.dropletId}` : undefined };
  });

  // Never delete the assignment. DigitalOcean ends it when the IP is reassigned, or when the droplet or the IP is deleted,
  // and a delete request would then fail.
  const resource = new digitalocean.ReservedIpAssignment(name, args, {
    ...opts,
    ...late,
    ...assignmentRetries(name),
    retainOnDelete: true,
  });
  return { resource, isImported: () => isImported };
}

/**
 * Returns the ID of the droplet that has a reserved IP now.
 *
 * The provider's function `getReservedIp` always leaves `dropletId` empty, so the IP is read as a resource, which stays in the
 * state until the next update. `FloatingIp` is the former name of the type, and keeps that copy from counting as a second IP.
 */
async function readAssignedDroplet(
  name: string,
  reservedIp: digitalocean.ReservedIp,
  parent: pulumi.Resource,
): Promise<number | undefined> {
  // Pulumi applies no transforms to a read, so the read must name the IP's provider.
  const used = await providerOf(reservedIp);
  const provider =
    used && !used.isDefault ? new digitalocean.Provider(name, undefined, { urn: used.urn }) : undefined;
  return known(
    digitalocean.FloatingIp.get(name, reservedIp.ipAddress, undefined, { parent, provider }).dropletId,
  );
}
