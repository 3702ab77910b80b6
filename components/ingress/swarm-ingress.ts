import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { readArguments, warnOfUnknownKeys } from "../common/arguments";
import { InvalidArgsError, raise } from "../common/faults";
import { integer, Reader } from "../common/reader";
import { known } from "../common/run";
import { isHostName } from "../network/ingress";
import { type AccessOutput, type ClusterSite, noteIngress, withOwnCluster } from "../ssh/access";
import { SwarmStack } from "../stack/swarm-stack";
import { Dns, INGRESS, type SwarmIngressArgs } from "./args";
import { makeRecords, wholeName, zoneOf } from "./dns";
import { BEHIND_BALANCER, CHECK_PATH, type Form, proxyFile } from "./proxy";

/**
 * Serves a cluster's services by HTTPS. A service gets its name by `x-ports: [shop.example.com:8000/https]` in its compose file. A
 * cluster has at most one ingress.
 *
 * @example
 * const ingress = new SwarmIngress("ingress", { cluster: cluster.access, domain: "example.com" });
 * new SwarmStack("shop", { cluster: ingress.access, compose: "compose.yaml" });
 */
export class SwarmIngress extends pulumi.ComponentResource {
  /** The address that the domain's names must lead to. */
  public readonly address: pulumi.Output<string>;
  /** The cluster's `access`, for stacks with `x-ports`: it is known when the ingress serves. Secret. */
  public readonly access: pulumi.Output<AccessOutput>;

  /**
   * @param name - Prefix of the resources' names, and the name of the proxy's stack in the swarm.
   * @throws InvalidArgsError that lists every fault.
   */
  public constructor(name: string, args: SwarmIngressArgs, opts?: pulumi.ComponentResourceOptions) {
    const reader = new Reader(`SwarmIngress "${name}"`);
    const ignored: string[] = [];
    const read = readArguments(reader, args, INGRESS, path => ignored.push(path));
    check(read, reader);
    super("digitalocean-swarm:index:SwarmIngress", name, {}, opts);
    warnOfUnknownKeys(ignored, this);

    const { domain, loadBalancer = true, dns = Dns.DigitalOcean, records = ["@", "*"] } = read;
    const names = [...new Set(records)].map(record => wholeName(record, domain));
    const wanted = { subject: reader.subject, ingress: name, domain, names, parent: this };
    const zone = dns === Dns.DigitalOcean ? pulumi.output(zoneOf(wanted)) : undefined;
    const site = siteOf(args.cluster, loadBalancer, reader.subject);
    const balancer = loadBalancer ? this.balancer(name, read, site, zone) : undefined;
    this.address = balancer?.ip ?? site.controlAddress;

    const inboundRules = balancer
      ? [{ protocol: "tcp", portRange: String(BEHIND_BALANCER), sourceLoadBalancerUids: [balancer.id] }]
      : ["80", "443"].map(portRange => ({
          protocol: "tcp",
          portRange,
          sourceAddresses: ["0.0.0.0/0", "::/0"],
        }));
    const firewall = new digitalocean.Firewall(name, { tags: [site.tag], inboundRules }, { parent: this });
    const made = zone ? makeRecords(wanted, zone, this.address) : [];
    if (!zone)
      this.address.apply(address =>
        pulumi.log.info(`set these A records to ${address}: ${names.join(", ")}`, this),
      );

    const form: pulumi.Output<Form> = balancer
      ? pulumi.output({ trusted: site.vpcRange, domain: read.certificate ? undefined : domain })
      : pulumi.output({ ...read.letsEncrypt, node: site.firstManager, address: this.address });
    const proxy = new SwarmStack(
      name,
      { cluster: args.cluster, compose: form.apply(proxyFile) },
      { parent: this },
    );

    const isReady = Promise.all(
      [proxy.services, firewall.id, ...made.map(({ id }) => id)].map(one => known<unknown>(one)),
    );
    this.access = pulumi.secret(args.cluster).apply(async access => (await isReady, access as AccessOutput));
    noteIngress(this, this.access, args.cluster);
    this.registerOutputs({ address: this.address, access: this.access });
  }

  private balancer(
    name: string,
    { domain, certificate }: SwarmIngressArgs,
    site: Site,
    zone?: pulumi.Output<string>,
  ): digitalocean.LoadBalancer {
    const child = { parent: this };
    // DigitalOcean gives a certificate only for a domain in its DNS.
    const domains = pulumi.output(zone).apply(() => [domain, `*.${domain}`]);
    const certificateName =
      certificate ?? new digitalocean.Certificate(name, { type: "lets_encrypt", domains }, child).name;
    const target = { targetProtocol: "http", targetPort: BEHIND_BALANCER };
    return new digitalocean.LoadBalancer(
      name,
      {
        region: site.region,
        vpcUuid: site.vpcId,
        dropletTag: site.tag,
        forwardingRules: [
          { entryProtocol: "http", entryPort: 80, ...target },
          { entryProtocol: "https", entryPort: 443, certificateName, ...target },
        ],
        redirectHttpToHttps: true,
        // A node that comes gets requests after 10 s, and one that goes gets none after 15 s: so there always is one.
        healthcheck: {
          protocol: "http",
          port: BEHIND_BALANCER,
          path: CHECK_PATH,
          checkIntervalSeconds: 5,
          healthyThreshold: 2,
          unhealthyThreshold: 3,
        },
        disableLetsEncryptDnsRecords: true,
      },
      child,
    );
  }
}

/** @throws InvalidArgsError that lists the faults of the arguments. */
function check(args: SwarmIngressArgs, reader: Reader): void {
  const { domain, loadBalancer = true, dns, records = [], certificate, letsEncrypt } = args;
  if (!isHostName(domain))
    reader.fault(
      "domain",
      `"${domain}" is not a name such as \`example.com\`, of letters, digits, "-" and "."`,
    );
  records.forEach((record, i) => {
    if (record !== "@" && !isHostName(`${record.replace(/^\*/, "all")}.example`))
      reader.fault(`records[${i}]`, `"${record}" is none of \`@\`, \`*\` or a name such as \`shop\``);
  });
  if (loadBalancer && dns === Dns.Elsewhere && certificate === undefined)
    reader.fault(
      "certificate",
      "is missing: DigitalOcean gets one only for a domain in its own DNS. Upload one, and name it here; or set `loadBalancer: false`",
    );
  if (!loadBalancer && certificate !== undefined)
    reader.fault("certificate", "is for a load balancer: remove it");
  if (loadBalancer && letsEncrypt) reader.fault("letsEncrypt", "is for `loadBalancer: false`: remove it");
  integer(letsEncrypt?.retrySeconds, [10, 86_400], reader.at("letsEncrypt.retrySeconds"));
  reader.raise();
}

/** Each fact is an Output of its own, so that a preview knows as many as it can, and a resource depends only on what it uses. */
type Site = { readonly [Key in keyof ClusterSite]: pulumi.Output<pulumi.Unwrap<ClusterSite[Key]>> };

/** Returns what the cluster is in DigitalOcean's account. It fails if the proxy would have no node. */
function siteOf(access: SwarmIngressArgs["cluster"], isBalanced: boolean, subject: string): Site {
  // A preview in another language may not know the access yet, and then skips this.
  const refusal = () =>
    pulumi.output(access).apply((): never => {
      throw new InvalidArgsError(subject, [
        { path: "cluster", reason: "takes the `access` of a `SwarmCluster` of this program" },
      ]);
    });
  const fact = (key: keyof ClusterSite) =>
    [
      key,
      withOwnCluster<unknown>(access, cluster => (cluster ? pulumi.output(cluster.site[key]) : refusal())),
    ] as const;
  const site = Object.fromEntries(
    (["region", "tag", "vpcId", "vpcRange", "controlAddress", "firstManager", "availabilities"] as const).map(
      fact,
    ),
  ) as Site;
  const checked = site.availabilities.apply(all => {
    if (isBalanced ? all.includes("active") : all[0] === "active") return;
    const reason = `the proxy runs on ${isBalanced ? "the managers, and none is active" : "the first manager, which is not active"}; set \`managers.availability: active\``;
    raise(subject, [{ path: "cluster", reason }]);
  });
  // All resources of the ingress wait for one of these.
  return {
    ...site,
    tag: checked.apply(() => site.tag),
    firstManager: checked.apply(() => site.firstManager),
    vpcRange: checked.apply(() => site.vpcRange),
  };
}
