/** Manages the ingress's A records in DigitalOcean's DNS. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { newResourceRetries } from "../../account/retries";
import { InvalidArgsError, raise, reasonOf, type ValidationError } from "../../common/errors";
import { lateOptions } from "../../common/late-options";
import { log } from "../../common/log";
import { isManagedRecord, lastRecords } from "../../last-state/ingress";
import { lookUp } from "../../network/name-lookup";
import { surroundings } from "../../surroundings/surroundings";

/** How long clients may keep using an address after it has changed. */
export const TTL_SECONDS = 300;

const relativeName = (name: string, zone: string): string =>
  name === zone ? "@" : name.slice(0, -zone.length - 1);
export const resourceNameOf = (ingress: string, name: string): string =>
  `${ingress}-${name.replace("*", "all")}`;

/** The DNS records that an ingress needs for one of its domains. */
export interface WantedRecords {
  readonly domain: string;
  /** The path of the argument that lists the domain, for error messages. */
  readonly path: string;
  /** The fully qualified names of the records. */
  readonly names: readonly string[];
  /** What to do if another provider hosts the domain's DNS. */
  readonly adviceIfElsewhere: string;
}

/** The ingress that the records belong to. */
export interface Owner {
  readonly errorPrefix: string;
  readonly ingress: string;
  readonly parent: pulumi.Resource;
}

/** A DNS zone in the DigitalOcean account. */
export interface Zone {
  readonly name: string;
  /** The IDs of the existing records that the ingress takes over, by their full names. */
  readonly adopted?: Readonly<Record<string, number>>;
}

/**
 * Returns the DNS zone that contains the domain.
 *
 * @param address - The ingress's address, if it already has one. A record with that address is adopted.
 * @throws InvalidArgsError if there is no such zone, or if a name has any other record. With two records for one name,
 * only half of the requests would reach the ingress.
 */
export async function zoneOf(
  { errorPrefix, ingress, parent }: Owner,
  { domain, path, names, adviceIfElsewhere }: WantedRecords,
  address: Promise<string | undefined>,
): Promise<Zone> {
  const account = surroundings().account({ parent });
  const saved = await lastRecords(ingress);
  const savedRecordOf = (name: string) =>
    saved?.find(({ resource }) => resource === resourceNameOf(ingress, name));
  const newNames = names.filter(name => !savedRecordOf(name));
  const zone = names.map(savedRecordOf).find(Boolean)?.zone ?? (await account.zoneOf(domain));
  if (zone === undefined) {
    const reason = `${domain} is not in DigitalOcean's DNS. If another provider hosts its DNS, ${adviceIfElsewhere}. To move its DNS to DigitalOcean, run \`doctl compute domain create ${domain}\`, and enter DigitalOcean's name servers at your registrar`;
    throw new InvalidArgsError(errorPrefix, [{ path, reason }]);
  }
  // If Pulumi's state is unavailable, skip the conflict check: the ingress's own records would look like somebody else's.
  if (newNames.length === 0 || !saved) return { name: zone };

  const existing = (await account.records(zone)).filter(({ type }) => /^(A|AAAA|CNAME)$/.test(type));
  const adopted: Record<string, number> = {};
  const errors: ValidationError[] = [];
  for (const name of newNames) {
    const [record, ...more] = existing.filter(other => other.name === relativeName(name, zone));
    if (!record) continue;

    // Pulumi would delete an adopted record together with its former resource.
    if (await isManagedRecord(record.id)) errors.push({ path: "records", reason: managedReason(name) });
    else if (more.length === 0 && record.type === "A" && record.value === (await address))
      adopted[name] = record.id;
    else errors.push({ path: "records", reason: takenReason(name) });
  }
  raise(errorPrefix, errors);
  return { name: zone, adopted };
}

const takenReason = (name: string): string =>
  `${name} already has a DNS record. If a site is live at that name, first move the site's data: see docs/migrating.md, or "The state is lost" in docs/recovery.md. Otherwise delete that record, or keep it by listing only the other names in \`ingress.records\``;

const managedReason = (name: string): string =>
  `${name} already has a DNS record, which another resource of this Pulumi stack manages. If you have renamed or moved the ingress, give it an alias: see "Rename or move a component" in docs/program.md. Otherwise list only the other names in \`ingress.records\``;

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

/** Creates or adopts an A record for each name. */
export function makeRecords(
  { ingress, parent }: Owner,
  names: readonly string[],
  zone: Promise<Zone>,
  address: pulumi.Output<string>,
  dependsOn: Promise<pulumi.Resource[]>,
): digitalocean.DnsRecord[] {
  const domain = pulumi.output(zone).name;
  return names.map(name => {
    const adoption = lateOptions(async () => {
      const { name: zoneName, adopted = {} } = await zone;
      return Object.hasOwn(adopted, name) ? { import: `${zoneName},${adopted[name]}` } : {};
    });

    return new digitalocean.DnsRecord(
      resourceNameOf(ingress, name),
      {
        domain,
        name: domain.apply(zoneName => relativeName(name, zoneName)),
        type: "A",
        value: address,
        ttl: TTL_SECONDS,
      },
      { parent, dependsOn, ...newResourceRetries(), ...adoption },
    );
  });
}
