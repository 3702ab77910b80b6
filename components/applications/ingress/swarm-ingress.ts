import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { newResourceRetries } from "../../account/retries";
import { readArguments, warnOfUnknownKeys } from "../../common/arguments";
import { raise } from "../../common/errors";
import { log } from "../../common/log";
import { sortUnknownKeys } from "../../common/misplaced";
import { Reader } from "../../common/reader";
import { deferred, known } from "../../common/run";
import { orLastValue, wasSkipped } from "../../common/skipped";
import { adviceOf, advise } from "../../last-state/advice";
import { followAliases, formerNameOf } from "../../last-state/components";
import { afterSettingsCheck, ignoredSettingsOutput } from "../../last-state/ignored-settings";
import { balancerWithoutProxyProtocol, lastBalancerAddress } from "../../last-state/ingress";
import { lastOutput } from "../../last-state/outputs";
import { type AccessOutput, registerIngressAccess, withProgramCluster } from "../../ssh/access";
import { proxyStacks, registerIngress } from "../stack/program-ingress";
import { SwarmStack } from "../stack/swarm-stack";
import { INGRESS, type SwarmIngressArgs } from "./args";
import { addressOf, makeBalancer } from "./balancer";
import { certificateOf } from "./certificate";
import { checkNameServers, makeRecords, zoneOf } from "./dns";
import { recordsInUse, releaseRecords } from "./former-records";
import { announceInterruptions } from "./interruptions";
import { withFormerCheck } from "./legacy";
import { retryIfMoved } from "./moved-names";
import { proxyFile } from "./proxy";
import { type IngressSettings, resolveIngress } from "./resolve";
import { checkedSiteOf, type Site } from "./site";
import { switchOf, switchWarning, untilProxySwitches } from "./switch";
import { BEHIND_BALANCER, type Form } from "./traefik";

/**
 * Serves a cluster's services over HTTPS. To give a service a host name, add `x-ports: [shop.example.com:8000/https]` to it
 * in its compose file. A cluster can have at most one ingress.
 *
 * @example
 * const ingress = new SwarmIngress("ingress", { cluster: cluster.access, domain: "example.com" });
 * new SwarmStack("shop", { cluster: ingress.access, compose: "compose.yaml" });
 */
export class SwarmIngress extends pulumi.ComponentResource {
  /** The IP address that the domain's DNS records must point to. */
  public readonly address: pulumi.Output<string>;
  /**
   * The same value as the cluster's `access`, but it resolves only once the ingress is serving. Pass it to stacks that use
   * `x-ports`. Secret.
   */
  public readonly access: pulumi.Output<AccessOutput>;

  /**
   * @param name - Prefix of the resources' names. It is also the name of the proxy's stack in the swarm, unless `args.name` is set.
   * @throws InvalidArgsError that lists every validation error.
   */
  public constructor(name: string, args: SwarmIngressArgs, opts?: pulumi.ComponentResourceOptions) {
    const reader = new Reader(`SwarmIngress "${name}"`);
    const ignored: string[] = [];
    const parsedArgs = readArguments(reader, args, INGRESS, path => ignored.push(path));
    const { hasBalancer, hasDns, domains, certificateNames, timeoutSeconds } = resolveIngress(
      parsedArgs,
      reader,
    );
    const { misplaced, unknown } = sortUnknownKeys(ignored, parsedArgs, INGRESS);
    const identity = { type: "SwarmIngress", name, errorPrefix: reader.errorPrefix } as const;
    super(
      "digitalocean-swarm:index:SwarmIngress",
      name,
      {},
      afterSettingsCheck(identity, misplaced, followAliases("ingress", opts)),
    );
    warnOfUnknownKeys(unknown, this);

    const owner = { errorPrefix: reader.errorPrefix, ingress: name, parent: this };
    const site = checkedSiteOf(args.cluster, hasBalancer, reader.errorPrefix);

    // Find each domain's DNS zone, and check the zones' name servers.
    const currentAddress = hasBalancer ? lastBalancerAddress(name) : known(site.controlAddress);
    const zones = (hasDns ? domains : []).map(wanted => ({
      ...wanted,
      zone: zoneOf(owner, wanted, currentAddress),
    }));
    const checkedZones = pulumi
      .all(zones.map(({ zone }) => pulumi.output(zone).name))
      .apply(zoneNames => Promise.all([...new Set(zoneNames)].map(zone => checkNameServers(zone, this))));

    // The load balancer is normally created before the proxy. But an existing load balancer without the PROXY protocol must
    // not switch to that protocol until the proxy has been updated to accept it.
    const [proxyDeployed, onProxyDeployed] = deferred<pulumi.Resource>();
    const formerAddress = balancerWithoutProxyProtocol(name);
    const dependsOn = formerAddress.then(async address => (address ? [await proxyDeployed] : []));

    // Create the certificate and the load balancer, if the ingress has them.
    const { certificateName, coveredNames } =
      certificateOf(owner, parsedArgs.certificate, certificateNames, checkedZones) ?? {};
    const balancer =
      certificateName === undefined
        ? undefined
        : makeBalancer(name, site, { certificateName, timeoutSeconds }, { parent: this, dependsOn });
    const balancerAddress = balancer && addressOf(balancer);
    const wantedAddress = balancerAddress ?? site.controlAddress;
    this.address = orLastValue(wantedAddress, lastOutput("SwarmIngress", name, "address"));

    const firewall = this.makeFirewall(name, site, balancer);
    const firewallCreated = known(firewall.id);

    // Create the DNS records. If this update turns the load balancer on or off, they wait for the proxy to switch.
    const recordDependencies = switchOf(name, hasDns, site.controlAddress, balancerAddress).then(
      async change => {
        if (!change || (balancer && (await wasSkipped(balancer)))) return [];
        void log.warn(switchWarning(change, hasDns), this);
        const deployment = {
          ready: Promise.all([known(args.cluster), firewallCreated]),
          ended: proxyDeployed,
        };
        return hasDns ? untilProxySwitches(change, deployment, this) : [];
      },
    );

    const records = zones.flatMap(({ names, zone }) =>
      makeRecords(owner, names, zone, wantedAddress, recordDependencies),
    );
    const recordNames = domains.flatMap(({ names }) => names);
    if (!hasDns) this.logRecords(recordNames);

    // Keep the records that the arguments no longer ask for, but that visitors may still need.
    const formerRecordsKept = hasDns
      ? recordsInUse(owner, recordNames).then(kept => {
          for (const { fullName, zone } of kept)
            makeRecords(
              owner,
              [fullName],
              Promise.resolve({ name: zone }),
              wantedAddress,
              recordDependencies,
            );
        })
      : releaseRecords(owner);

    // The proxy gives up its old ports only once the new ones are open.
    const address = pulumi.output(
      formerAddress.then(
        async (former): Promise<pulumi.Input<string>> =>
          (balancer && former) ?? (await firewallCreated, wantedAddress),
      ),
    );
    const form: pulumi.Output<Form> = balancer
      ? pulumi.output({ address, trusted: site.vpcRange, certificateNames })
      : pulumi.output({ ...parsedArgs.letsEncrypt, address, node: site.firstManager });
    const proxy = this.deployProxy(
      name,
      { ...parsedArgs, cluster: args.cluster, timeoutSeconds, hasBalancer },
      site,
      form,
    );
    onProxyDeployed(known(proxy.services).then(() => proxy));

    // Resolve `access` once the proxy, the firewall and the DNS records exist.
    const ids = [firewall, ...records].map(({ id }) => id);
    const destination = { cluster: args.cluster, address: wantedAddress, ids };
    const resourcesCreated = Promise.all(
      [proxy.services, formerRecordsKept, ...ids].map(output => known<unknown>(output)),
    ).then(() => (balancer ? undefined : retryIfMoved(name, destination, this)));
    this.access = pulumi
      .secret(pulumi.all([args.cluster, resourcesCreated]))
      .apply(([access]) => access as AccessOutput);
    registerIngressAccess(this, this.access, args.cluster);

    withProgramCluster(args.cluster, cluster => {
      cluster?.protection.include(name, this);
      if (cluster)
        registerIngress(cluster.resource, {
          address: this.address,
          hasBalancer,
          whyUncovered: host => coveredNames?.whyRefused(host),
        });
      return pulumi.output(undefined);
    });
    this.registerOutputs({
      address: this.address,
      access: this.access,
      advice: pulumi.all([this.address, this.access]).apply(() => adviceOf(this)),
      ...ignoredSettingsOutput("SwarmIngress", name),
    });
  }

  /**
   * Opens the proxy's port to the load balancer. Without a load balancer, opens ports 80 and 443 on the first manager to
   * everyone.
   *
   * When its droplets change, the firewall is replaced, so the old one stays until the end of the update. An update in place
   * would close the ports of a proxy that still serves requests.
   */
  private makeFirewall(
    name: string,
    site: Site,
    balancer?: digitalocean.LoadBalancer,
  ): digitalocean.Firewall {
    if (balancer) {
      const rule = {
        protocol: "tcp",
        portRange: String(BEHIND_BALANCER),
        sourceLoadBalancerUids: [balancer.id],
      };

      return new digitalocean.Firewall(
        name,
        { tags: [site.tag], inboundRules: [rule] },
        { parent: this, ...newResourceRetries(), replaceOnChanges: ["tags", "tags[*]"] },
      );
    }

    const sourceAddresses = ["0.0.0.0/0", "::/0"];
    const inboundRules = ["80", "443"].map(portRange => ({ protocol: "tcp", portRange, sourceAddresses }));
    return new digitalocean.Firewall(
      name,
      { dropletIds: [site.firstManagerId], inboundRules },
      { parent: this, ...newResourceRetries(), replaceOnChanges: ["dropletIds", "dropletIds[*]"] },
    );
  }

  private logRecords(names: readonly string[]): void {
    this.address.apply(address =>
      advise(this, "info", [`point these A records to ${address}: ${names.join(", ")}`]),
    );
  }

  /**
   * Deploys the proxy as a `SwarmStack`.
   * @param form - The settings that depend on whether there is a load balancer.
   */
  private deployProxy(
    name: string,
    args: SwarmIngressArgs & Pick<IngressSettings, "timeoutSeconds" | "hasBalancer">,
    site: Site,
    form: pulumi.Output<Form>,
  ): SwarmStack {
    const { cluster, images, accessLog, flags, timeoutSeconds, hasBalancer, registries, dockerConfig } = args;
    const isNameKept = args.name === undefined ? refuseRenamedProxy(name) : undefined;
    const compose = pulumi
      .all([{ form, images, accessLog, flags, timeoutSeconds }, isNameKept])
      .apply(async ([settings]) => proxyFile(await withFormerCheck(name, args.name ?? name, settings)));
    const redeploy = pulumi
      .all([site.maintenance, args.redeploy ?? ""])
      .apply(words => words.join(" ").trim());
    proxyStacks().set(name, announceInterruptions({ name, resource: this, site, hasBalancer }));
    return new SwarmStack(
      name,
      { cluster, name: args.name, compose, registries, dockerConfig, redeploy },
      { parent: this },
    );
  }
}

/** @throws InvalidArgsError if the ingress's new name would start a second proxy, on the ports of the running proxy. */
async function refuseRenamedProxy(name: string): Promise<void> {
  const formerName = await formerNameOf("ingress", name);
  if (formerName === undefined) return;

  const reason = `is not set, so the new name would replace the running proxy and its certificates. Set it to "${formerName}"`;
  raise(`SwarmIngress "${name}"`, [{ path: "name", reason }]);
}
