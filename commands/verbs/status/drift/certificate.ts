/** Compares a certificate by its name, hosts and state. DigitalOcean changes its ID at each renewal. */
import { changed, changesBetween, type Comparison, deleted, REFRESH } from "./difference";

interface SavedCertificate {
  readonly name: string;
  readonly domains: readonly string[];
}

interface ApiCertificate {
  readonly name: string;
  /** `pending`, `verified` or `error`. A certificate may be pending while DigitalOcean renews it. */
  readonly state: string;
  readonly dns_names: readonly string[];
}

const REPLACE = `${REFRESH}, which replaces the certificate`;

export const compareCertificate: Comparison<SavedCertificate> = async ({ name, domains }, { api }) => {
  const subject = `the certificate ${name}`;
  const listed = await api.list<ApiCertificate>(
    `certificates?name=${encodeURIComponent(name)}`,
    "certificates",
  );
  const actual = listed.find(certificate => certificate.name === name);
  if (!actual) return deleted(subject);
  if (actual.state === "error")
    return {
      what: `DigitalOcean could not issue or renew ${subject}`,
      todo: `Check that the domain still has DigitalOcean's name servers. ${REPLACE}`,
      blocksTraffic: false,
    };

  const hosts = (names: readonly string[]) => names.map(host => `the host ${host.toLowerCase()}`);
  return changed(subject, changesBetween(hosts(domains), hosts(actual.dns_names)), REPLACE);
};
