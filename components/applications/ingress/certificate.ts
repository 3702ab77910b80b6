/** The load balancer's certificate. Unless the user has uploaded one, DigitalOcean obtains and renews it. */
import { createHash } from "node:crypto";

import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { isTokenExpired } from "../../account/account";
import { newResourceRetries } from "../../account/retries";
import { reasonOf } from "../../common/errors";
import { log } from "../../common/log";
import { lastCertificate } from "../../last-state/ingress";
import { wildcardOf } from "../../network/ingress";
import { CoveredNames } from "./covered-names";
import type { Owner } from "./dns";

const REISSUED = "-reissued-";

/**
 * Returns the host names for the certificate: each domain, its wildcard, and the records that no wildcard covers. Let's
 * Encrypt rejects a name that a wildcard in the same request already covers.
 */
export function certificateNames(domains: readonly string[], records: readonly string[]): string[] {
  const names = [...new Set([...domains.flatMap(domain => [domain, `*.${domain}`]), ...records])];
  return names.filter(name => name.startsWith("*") || !names.includes(wildcardOf(name)));
}

interface BalancerCertificate {
  /** Resolves once the certificate's names are checked. */
  readonly certificateName: pulumi.Output<string>;
  readonly coveredNames: CoveredNames;
}

/**
 * Returns the user's certificate, or creates one for `names`. Returns `undefined` without either, which means that the
 * ingress has no load balancer.
 */
export function certificateOf(
  owner: Owner,
  uploaded: pulumi.Input<string> | undefined,
  names: readonly string[] | undefined,
  zones: pulumi.Output<unknown>,
): BalancerCertificate | undefined {
  if (names) {
    const coveredNames = new CoveredNames(owner, { names });
    const checks = pulumi.all([zones, coveredNames.checkServedNames()]);
    return {
      coveredNames,
      certificateName: makeCertificate(owner.ingress, names, checks, owner.parent).name,
    };
  }
  if (uploaded === undefined) return undefined;

  const coveredNames = new CoveredNames(owner, { uploaded });
  const certificateName = pulumi.all([uploaded, coveredNames.checkServedNames()]).apply(([name]) => name);
  return { coveredNames, certificateName };
}

/**
 * Creates the certificate.
 * @param checks - Resolves once the names and the DNS zones are checked. DigitalOcean issues certificates only for domains
 * in its own DNS.
 * @param ingress - The Pulumi name of the `SwarmIngress`.
 * @param names - The host names that the certificate must cover.
 */
function makeCertificate(
  ingress: string,
  names: readonly string[],
  checks: pulumi.Output<unknown>,
  parent: pulumi.Resource,
): digitalocean.Certificate {
  return new digitalocean.Certificate(
    ingress,
    {
      name: chooseCertificateName(ingress, names, parent) as Promise<string>,
      type: "lets_encrypt",
      domains: checks.apply(() => [...names]),
    },
    // Create the replacement first: the provider cannot update a certificate, or delete one that the load balancer is using.
    { parent, ...newResourceRetries(), replaceOnChanges: ["*"], deleteBeforeReplace: false },
  );
}

/**
 * Returns the certificate's name, or `undefined` to let Pulumi choose it. If DigitalOcean failed to renew the
 * certificate, returns a new name, which makes Pulumi replace the certificate. A certificate that was never verified
 * is replaced too. A replacement keeps its name until the host names change.
 * @param names - The host names that the certificate must cover.
 */
async function chooseCertificateName(
  ingress: string,
  names: readonly string[],
  parent: pulumi.Resource,
): Promise<string | undefined> {
  const { name, state, domains = [] } = (await lastCertificate(ingress)) ?? {};
  if (name === undefined) return undefined;
  const replacementName = `${ingress}${REISSUED}${createHash("sha256").update(name).digest("hex").slice(0, 7)}`;
  const needsReplacement = state !== "verified" || (await hasRenewalFailed(name, parent));
  if (needsReplacement) return replacementName;
  if (!name.includes(REISSUED)) return undefined;
  return domains.toSorted().join() === names.toSorted().join() ? name : replacementName;
}

/** Returns whether DigitalOcean failed to renew the certificate. */
async function hasRenewalFailed(name: string, parent: pulumi.Resource): Promise<boolean> {
  try {
    return (await digitalocean.getCertificate({ name }, { parent })).state === "error";
  } catch (error) {
    // The cluster reports an expired token.
    if (isTokenExpired(error)) return false;
    void log.warn(
      `could not read the certificate's state from DigitalOcean: ${reasonOf(error)}. To check that the certificate was renewed, run \`doctl compute certificate list\``,
      parent,
    );
    return false;
  }
}
