/**
 * Refuses a certificate for the load balancer that lacks a served name, and a new name that the certificate lacks. A name
 * that is already served without a certificate is never refused, so that a hotfix or a renewal stays possible.
 *
 * Each stack of this program checks its own `x-ports`, because the same update may change them. The ingress checks the other
 * names that the swarm routes.
 */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { isTokenExpired } from "../../account/account";
import { raise, reasonOf } from "../../common/errors";
import { log } from "../../common/log";
import { deferred, known } from "../../common/run";
import { lastBalancerCertificate, lastCertificate, lastServed } from "../../last-state/ingress";
import { covers } from "../../network/ingress";
import { waitInProgram } from "../../surroundings/program-end";
import { surroundings } from "../../surroundings/surroundings";
import type { Owner } from "./dns";
import { hostOf, type ServedHosts, servedHosts } from "./served-hosts";

/** Either the names for which DigitalOcean obtains the certificate, or the name of the user's certificate. */
export type WantedCertificate =
  { readonly names: readonly string[] } | { readonly uploaded: pulumi.Input<string> };

interface Certificate {
  /** The value of the argument `certificate`. */
  readonly uploaded?: string;
  readonly names: readonly string[];
}

export class CoveredNames {
  /** Undefined if the names are not known. */
  private readonly next: Promise<Certificate | undefined>;
  private live?: Promise<readonly string[] | undefined>;
  private served?: Promise<ServedHosts>;
  /** Resolves to the first name that is refused to a stack of this program. */
  private readonly refusal = deferred<string>();

  public constructor(
    private readonly owner: Owner,
    wanted: WantedCertificate,
  ) {
    this.next = "names" in wanted ? Promise.resolve(wanted) : this.readUploaded(wanted.uploaded);
  }

  /** Returns why a stack of this program may not serve a host name, or `undefined` if it may. */
  public async whyRefused(host: string): Promise<string | undefined> {
    const next = await this.next;
    if (!next || covers(next.names, host)) return undefined;

    // If DigitalOcean obtains the certificate, the manager refuses such a name anyway.
    const mayStay = next.uploaded !== undefined && !(await this.wasCovered(host));
    if (mayStay && (await this.servedBefore()).hosts.includes(host)) return undefined;

    const [, refuse] = this.refusal;
    refuse(host);
    return lacks(next, [host]);
  }

  /** Resolves once the load balancer may get the certificate. @throws InvalidArgsError if a served name would lose its certificate. */
  public async checkServedNames(): Promise<void> {
    const { errorPrefix, ingress, parent } = this.owner;
    const [next, live] = await Promise.all([this.next, this.liveNames()]);
    // An unchanged certificate needs no manager.
    if (!next || live?.every(name => covers(next.names, name))) return;

    const [{ hosts, failure }, { urls }] = await Promise.all([this.servedBefore(), lastServed(ingress)]);
    if (failure !== undefined)
      void log.warn(
        `could not check that the new certificate covers the names of other projects' stacks, because the manager did not list them (${failure}). Run \`digitalocean-swarm status\` afterwards`,
        parent,
      );

    const lost = [...new Set(hosts)].filter(
      host => !covers(next.names, host) && (!live || covers(live, host)),
    );
    const ownHosts = urls.map(hostOf);
    const others = lost.filter(host => !ownHosts.includes(host));
    const path = next.uploaded === undefined ? "domains" : "certificate";
    if (others.length > 0) {
      const reason = `${lacks(next, others)}. If you no longer need a name, first remove it from the service that has it, and deploy that service`;
      raise(errorPrefix, [{ path, reason }]);
    }

    // A stack's error does not end the program, so an update without a preview would still install the certificate.
    const needed = lost.length > 0 && !pulumi.runtime.isDryRun() && (await this.awaitRefusal());
    if (needed)
      raise(errorPrefix, [
        { path, reason: `the load balancer keeps its certificate, because a stack needs ${needed}` },
      ]);
  }

  /** Returns the first name that is refused to a stack, or `undefined` if the stacks have been checked without a refusal. */
  private async awaitRefusal(): Promise<string | undefined> {
    const [refused] = this.refusal;
    let host: string | undefined;
    await waitInProgram(
      refused.then(name => (host = name)),
      "the new certificate waits for the program's stacks to check their names",
    );
    return host;
  }

  private async wasCovered(host: string): Promise<boolean> {
    const live = await this.liveNames();
    return !live || covers(live, host);
  }

  private servedBefore(): Promise<ServedHosts> {
    return (this.served ??= servedHosts(this.owner.ingress));
  }

  /** Returns the names in the certificate that the load balancer has now, or `undefined` if they are not known. */
  private liveNames(): Promise<readonly string[] | undefined> {
    const read = async () => {
      const { ingress } = this.owner;
      const [name, own, next] = await Promise.all([
        lastBalancerCertificate(ingress),
        lastCertificate(ingress),
        this.next,
      ]);
      if (name === undefined || !next) return undefined;
      if (name === own?.name) return own.domains;
      return name === next.uploaded ? next.names : this.readNames(name);
    };
    return (this.live ??= read());
  }

  private async readUploaded(input: pulumi.Input<string>): Promise<Certificate | undefined> {
    const uploaded = await known(input);
    const names = uploaded === undefined ? undefined : await this.readNames(uploaded);
    return names && { uploaded, names };
  }

  /** Returns the names in a certificate of the account, or `undefined` if DigitalOcean does not tell them. */
  private async readNames(name: string): Promise<string[] | undefined> {
    if (!surroundings().knowsCertificates) return undefined;

    const { ingress, parent } = this.owner;
    let reason = "DigitalOcean lists no names for it";
    try {
      const { domains } = await digitalocean.getCertificate({ name }, { parent });
      if (domains.length > 0) return domains.map(domain => domain.toLowerCase());
    } catch (error) {
      reason = reasonOf(error);
      // The same update may create the certificate, and otherwise the load balancer reports it. The cluster reports an
      // expired token.
      if (reason.includes("certificate not found") || isTokenExpired(error)) return undefined;
    }

    if (name !== (await lastBalancerCertificate(ingress)))
      void log.warn(
        `could not check that the certificate ${name} covers all served names: ${reason}. Run \`digitalocean-swarm status\` afterwards`,
        parent,
      );
    return undefined;
  }
}

/** Says that a certificate lacks some host names, and how to add them. */
function lacks({ uploaded, names }: Certificate, hosts: readonly string[]): string {
  const fact = `covers ${names.join(", ")}, but not ${hosts.join(", ")}`;
  if (uploaded !== undefined)
    return `the certificate ${uploaded} ${fact}; upload a certificate for all your names, and set its name as the \`certificate\` of the ingress`;

  const domains = hosts.map(host => {
    const parent = host.replace(/^[^.]+\./, "");
    return parent.includes(".") ? parent : host;
  });
  return `the certificate ${fact}; add ${[...new Set(domains)].join(", ")} to the \`domains\` of the ingress`;
}
