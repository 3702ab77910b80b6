/** Compares the addresses that a name of the ingress has in DigitalOcean's DNS. */
import { type Api, ApiRefusal } from "../../../common/api";
import { changed, changesBetween, type Comparison, deleted, REFRESH } from "./difference";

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

export const compareRecord: Comparison<SavedRecord> = async ({ id, domain, name, type, value }, { api }) => {
  const host = name === "@" ? domain : `${name}.${domain}`;
  const records = await recordsOf(api, domain);
  if (!records)
    return deleted(
      `the domain ${domain}`,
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

  // A refresh leaves the records alone that Pulumi has not created.
  const foreignIds = compared
    .filter(record => String(record.id) !== id && record.data !== value)
    .map(record => record.id);
  const steps = [
    ...(foreignIds.length > 0
      ? [
          `Delete the added records: \`doctl compute domain records delete ${domain} ${foreignIds.join(" ")}\``,
        ]
      : []),
    ...(isPresent && compared.every(record => String(record.id) !== id || record.data === value)
      ? []
      : [`${REFRESH}, which points the name to the ingress again`]),
  ];
  return changed(`the DNS name ${host}`, changes, steps.join(". "));
};

/** Lists the records of a domain, or returns `undefined` if the account no longer has the domain. */
async function recordsOf(api: Api, domain: string): Promise<ApiRecord[] | undefined> {
  try {
    return await api.list<ApiRecord>(`domains/${domain}/records`, "domain_records");
  } catch (error) {
    if (error instanceof ApiRefusal && error.status === 404) return undefined;
    throw error;
  }
}
