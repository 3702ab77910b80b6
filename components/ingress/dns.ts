/** Manages the ingress's A records in DigitalOcean's DNS. */
import * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import { raise, reasonOf } from "../common/errors";
import { log } from "../common/log";
import { zonesOfRecords } from "../last-state/ingress";
import { lookUp } from "../network/name-lookup";
import { surroundings } from "../surroundings/surroundings";

/** How long clients may keep using an address after it has changed. */
export const TTL_SECONDS = 300;

const relativeName = (name: string, zone: string): string =>
  name === zone ? "@" : name.slice(0, -zone.length - 1);
const resourceNameOf = (ingress: string, name: string): string => `${ingress}-${name.replace("*", "all")}`;

/** The DNS records that an ingress needs for one of its domains. */
export interface WantedRecords {
  readonly domain: string;
  /** The path of the argument that lists the domain, for error messages. */
  readonly path: string;
  /** The fully qualified names of the records. */
  readonly names: readonly string[];
}

/** The ingress that the records belong to. */
export interface Owner {
  readonly errorPrefix: string;
  readonly ingress: string;
  readonly parent: pulumi.Resource;
}

/**
 * Returns the DNS zone in the DigitalOcean account that contains the domain.
 * @throws InvalidArgsError if there is no such zone, or if a name already has a record. With two records for one name,
 * only half of the requests would reach the ingress.
 */
export async function zoneOf(owner: Owner, { domain, path, names }: WantedRecords): Promise<string> {
  const { errorPrefix, ingress, parent } = owner;
  const account = surroundings().account({ parent });
  const managedZones = await zonesOfRecords(ingress);
  const newNames = names.filter(name => !managedZones?.has(resourceNameOf(ingress, name)));
  const savedZone = names.map(name => managedZones?.get(resourceNameOf(ingress, name))).find(Boolean);
  const zone = savedZone ?? (await account.zoneOf(domain));
  if (zone === undefined) {
    const reason = `${domain} is not in DigitalOcean's DNS. Run \`doctl compute domain create ${domain}\`, and enter DigitalOcean's name servers at your registrar; or set \`dns: elsewhere\``;
    raise(errorPrefix, [{ path, reason }]);
    return domain;
  }
  // If Pulumi's state is unavailable, skip the conflict check: the ingress's own records would look like somebody else's.
  if (newNames.length === 0 || !managedZones) return zone;

  const existing = await account.records(zone);
  const takenNames = newNames.filter(name =>
    existing.some(record => record.name === relativeName(name, zone) && /^(A|AAAA|CNAME)$/.test(record.type)),
  );
  const reason = (name: string) =>
    `${name} already has a DNS record. If a site is live at that name, first move the site's data: see docs/migrating.md, or "The state is lost" in docs/recovery.md. Otherwise delete that record, or keep it by listing only the other names in \`ingress.records\``;
  raise(
    errorPrefix,
    takenNames.map(name => ({ path: "records", reason: reason(name) })),
  );
  return zone;
}

/** Warns if the registrar has not delegated a zone to DigitalOcean. */
export async function checkNameServers(zone: string, parent: pulumi.Resource): Promise<void> {
  if (!surroundings().makesOptionalRequests) return;

  let problem: string;
  try {
    const servers = await lookUp(zone, "NS");
    if (servers.length > 0 && servers.every(server => /\.digitalocean\.com$/i.test(server))) return;
    problem =
      servers.length > 0 ? `has the name servers ${servers.sort().join(", ")}` : "has no name servers";
  } catch (error) {
    problem = `has no name servers that this machine can look up (${reasonOf(error)})`;
  }

  await log.warn(
    `${zone} ${problem}. The domain's records and certificates work only with the name servers ns1.digitalocean.com, ns2.digitalocean.com and ns3.digitalocean.com. Enter these name servers at your registrar, or set \`dns: elsewhere\``,
    parent,
  );
}

/** Creates an A record for each name. */
export function makeRecords(
  { ingress, parent }: Owner,
  names: readonly string[],
  zone: pulumi.Output<string>,
  address: pulumi.Output<string>,
  dependsOn: Promise<pulumi.Resource[]>,
): digitalocean.DnsRecord[] {
  return names.map(
    name =>
      new digitalocean.DnsRecord(
        resourceNameOf(ingress, name),
        {
          domain: zone,
          name: zone.apply(zoneName => relativeName(name, zoneName)),
          type: "A",
          value: address,
          ttl: TTL_SECONDS,
        },
        { parent, dependsOn },
      ),
  );
}
