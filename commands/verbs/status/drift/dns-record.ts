/** Compares the addresses that a name of the ingress has in DigitalOcean's DNS. */
import { type Api, ApiRefusal } from "../../../common/api";
import { changed, changesBetween, type Comparison, deleted, type DriftContext, REFRESH } from "./difference";

interface SavedRecord {
  readonly id: string;
  readonly domain: string;
  /** The name within the domain, or `@`. */
  readonly name: string;
  readonly type: string;
  readonly value: string;
}

interface ApiRecord {
  readonly id: number;
  readonly name: string;
  readonly type: string;
  readonly data: string;
}

/** The records of each domain, so that one inspection of the account lists a domain only once. */
const listings = new WeakMap<DriftContext, Map<string, ReturnType<typeof recordsOf>>>();

export const compareRecord: Comparison<SavedRecord> = async ({ id, domain, name, type, value }, context) => {
  const host = name === "@" ? domain : `${name}.${domain}`;
  const records = await listOnce(context, domain);
  if (!records)
    return deleted(
      `the domain ${domain}`,
      [],
      `Run \`doctl compute domain create ${domain}\`, and then \`pulumi up --refresh\`, which creates the records`,
    );

  // An AAAA record beside the A record may be intended. In place of the A record, it would stop the repair.
  const withName = records.filter(record => record.name.toLowerCase() === name.toLowerCase());
  const isPresent = withName.some(record => record.type === type && record.data === value);
  const compared = withName.filter(record =>
    (isPresent ? [type] : [type, "AAAA", "CNAME"]).includes(record.type),
  );
  const changes = changesBetween(
    [`the ${type} record ${value}`],
    compared.map(record => `the ${record.type} record ${record.data}`),
  );

  // A refresh repairs only the record that Pulumi has created.
  const wrong = compared.filter(record => record.data !== value);
  const addedIds = wrong.map(record => String(record.id)).filter(wrongId => wrongId !== id);
  const needsRefresh = !isPresent || addedIds.length < wrong.length;
  const deletion = `doctl compute domain records delete ${domain} ${addedIds.join(" ")}`;
  const steps = [
    ...(addedIds.length > 0 ? [`Delete the added records: \`${deletion}\``] : []),
    ...(needsRefresh ? [`${REFRESH}, which points the name to the ingress again`] : []),
  ];
  return changed(`the DNS name ${host}`, changes, steps.join(". "));
};

function listOnce(context: DriftContext, domain: string): Promise<ApiRecord[] | undefined> {
  const byDomain = listings.get(context) ?? new Map<string, ReturnType<typeof recordsOf>>();
  const listing = byDomain.get(domain) ?? recordsOf(context.api, domain);
  listings.set(context, byDomain.set(domain, listing));
  return listing;
}

/** Lists the records of a domain, or returns `undefined` if the account no longer has the domain. */
async function recordsOf(api: Api, domain: string): Promise<ApiRecord[] | undefined> {
  try {
    return await api.list<ApiRecord>(`domains/${domain}/records`, "domain_records");
  } catch (error) {
    if (error instanceof ApiRefusal && error.status === 404) return undefined;
    throw error;
  }
}
