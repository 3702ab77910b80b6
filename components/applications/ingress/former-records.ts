/** Keeps the DNS records that an ingress has created, and that its arguments no longer ask for. */
import * as digitalocean from "@pulumi/digitalocean";

import { log } from "../../common/log";
import { type LastRecord, lastRecords, releasedRecords } from "../../last-state/ingress";
import { wildcardOf } from "../../network/ingress";
import { type Owner, resourceNameOf } from "./dns";
import { servedHosts } from "./served-hosts";

async function ownRecords(ingress: string): Promise<LastRecord[]> {
  const records = (await lastRecords(ingress)) ?? [];
  return records.filter(({ resource, fullName }) => resource === resourceNameOf(ingress, fullName));
}

/**
 * Leaves the ingress's records to the user, after a change to `dns: elsewhere`. Pulumi then neither changes nor deletes
 * them. They stay in the program for one update, because Pulumi takes `retainOnDelete` from its state when it removes a
 * resource. If they stayed longer, `pulumi up --refresh` would recreate a record that the user has deleted.
 */
export async function releaseRecords({ ingress, parent }: Owner): Promise<void> {
  const released = await releasedRecords(ingress);
  const records = (await ownRecords(ingress)).filter(({ resource }) => !released.includes(resource));
  for (const { resource, zone, name, value, ttl } of records)
    new digitalocean.DnsRecord(
      resource,
      { domain: zone, name, type: "A", value, ttl },
      { parent, protect: false, retainOnDelete: true, ignoreChanges: ["value", "ttl"] },
    );
}

/**
 * Returns the records that are no longer in `domains` and `records`, but whose names a stack serves. A name that this
 * update takes from its stack still counts, because that deployment may fail. The next update then deletes the record.
 *
 * @param wantedNames - The full names of the records that the arguments ask for.
 */
export async function recordsInUse(
  { ingress, parent }: Owner,
  wantedNames: readonly string[],
): Promise<LastRecord[]> {
  const wanted = wantedNames.map(name => resourceNameOf(ingress, name));
  const former = (await ownRecords(ingress)).filter(({ resource }) => !wanted.includes(resource));
  if (former.length === 0) return [];

  const { hosts, failure } = await servedHosts(ingress);
  const allNames = [...wantedNames, ...former.map(({ fullName }) => fullName)];
  const isServed = ({ fullName }: LastRecord) => hosts.some(host => answersFor(fullName, host, allNames));
  const kept = failure === undefined ? former.filter(isServed) : former;

  for (const record of kept) {
    const reason = isServed(record)
      ? "a stack serves that name. The first `pulumi up` that starts without such a stack deletes the record"
      : `the manager did not say whether a stack serves that name (${String(failure)})`;
    void log.info(`the DNS record ${record.fullName} is kept, because ${reason}`, parent);
  }
  return kept;
}

/**
 * Returns whether visitors of a host name depend on a record. A wildcard record answers for the names at any depth
 * below it that have no closer record.
 */
function answersFor(record: string, host: string, allRecords: readonly string[]): boolean {
  if (!record.startsWith("*")) return host === record || host === wildcardOf(record);

  const closest = allRecords
    .filter(name => name.startsWith("*") && host.endsWith(name.slice(1)))
    .sort((name, other) => other.length - name.length)[0];
  return host === record || (closest === record && !allRecords.includes(host));
}
