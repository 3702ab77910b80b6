import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { newResourceRetries } from "../account/retries";
import { map } from "../common/reader";
import { known } from "../common/run";
import { adviceOf } from "../last-state/advice";
import { ControlEndpoint } from "./args";
import { controlAddress } from "./control-address";
import { inboundRules, outboundRules, type Peers, type Rule } from "./firewall";
import type { SwarmPorts } from "./ports";
import type { NetworkSettings } from "./resolve";
import { requireTags, type UserTags } from "./tags";
import { type FoundVpc, keepManagedVpc, vpcFor } from "./vpc";

/** Arguments of {@link Network}. */
export interface NetworkArgs extends NetworkSettings {
  /** Names the component in error messages, such as `SwarmCluster "prod"`. */
  readonly errorPrefix: string;
  readonly region: pulumi.Input<string>;
  readonly ports: SwarmPorts;
  /** Ranges from which overlay networks get their addresses. */
  readonly addressPools: pulumi.Input<readonly string[]>;
  readonly found: Promise<ExistingCluster>;
  /** The tags that the cluster creates for its droplets, which firewall rules may select. */
  readonly userTags: UserTags;
}

/**
 * The network resources of a cluster: an optional VPC, the tag that marks the cluster's droplets, the firewall for that
 * tag, and the reserved IP of the control endpoint.
 */
export class Network extends pulumi.ComponentResource {
  /** The cluster's tag. It is deleted only with the whole cluster. */
  public readonly tag: digitalocean.Tag;
  /** Whether the cluster has no droplet yet. */
  public readonly isNew: pulumi.Output<boolean>;
  /** The cluster's firewall. Droplets depend on this resource, so no droplet ever runs unprotected. */
  public readonly firewall: digitalocean.Firewall;
  /** The VPC that the `vpc` argument creates or selects. */
  public readonly vpc?: pulumi.Output<FoundVpc>;
  /** ID of the VPC for new droplets. Resolves to `undefined` for a new cluster in the region's default VPC. */
  public readonly vpcId: pulumi.Output<string>;
  /**
   * The control endpoint's IP; only set with `controlEndpoint: reservedIp`. The IP is reserved early, because it is an
   * input of many `Command` resources. It is assigned to the first manager later.
   */
  public readonly reservedIp?: digitalocean.ReservedIp;

  public constructor(name: string, args: NetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    super("digitalocean-swarm:index:Network", name, {}, opts);
    const child = { parent: this };
    const { found: existingCluster, vpc } = args;

    // If the tag was deleted outside of Pulumi, recreate it under the same name: load balancers and databases may refer
    // to it.
    const tagName = existingCluster.then(({ last }) => last.tag) as Promise<string>;
    this.tag = new digitalocean.Tag(name, { name: tagName }, { ...child, ignoreChanges: ["name"] });
    // A preview may not know the name of a new tag, but must still know whether the cluster is new.
    const firstDroplet = pulumi.output(
      known(this.tag.name).then(async tag => (await existingCluster).droplets(tag)[0]),
    );
    this.isNew = firstDroplet.apply(async droplet => !droplet && (await existingCluster).isComplete);

    // Choose the VPC. A VPC that the cluster once created is kept while droplets are in it, even if `vpc` no longer
    // asks for a new VPC.
    if (vpc) this.vpc = vpcFor({ ...args, ...vpc }, this);

    const keptVpcs =
      vpc && vpc.id === undefined ? [] : existingCluster.then(cluster => keepManagedVpc(cluster, this));
    const currentVpc = this.vpc?.id ?? firstDroplet.apply(droplet => droplet?.vpcId);
    // The ID may resolve to `undefined`, which a droplet treats as an omitted property. The cast is needed because
    // Pulumi's types do not allow `undefined` here.
    this.vpcId = pulumi
      .all([currentVpc, pulumi.output(keptVpcs).apply(vpcs => vpcs[0]?.id)])
      .apply(([id]) => id) as pulumi.Output<string>;
    if (args.controlEndpoint === ControlEndpoint.ReservedIp)
      this.reservedIp = controlAddress(`${name}-control`, { ...args, tag: this.tag }, this);

    const { firewall, ports, userTags } = args;
    const control = this.reservedIp && pulumi.interpolate`${this.reservedIp.ipAddress}/32`;
    requireTags(args.errorPrefix, firewall, userTags, child);

    this.firewall = new digitalocean.Firewall(
      name,
      {
        tags: [this.tag.name],
        inboundRules: map(firewall.publish, publish =>
          inboundRules(firewall, publish, ports).map(rule => this.rule(rule, "source", userTags)),
        ),
        outboundRules: outboundRules(firewall, ports, control).map(rule =>
          this.rule(rule, "destination", userTags),
        ),
      },
      // A rule with an Output is resolved as a whole, so its tags carry no dependency.
      { ...child, ...newResourceRetries(), dependsOn: userTags.all },
    );

    this.registerOutputs({
      vpc: this.vpc,
      tag: this.tag.name,
      controlAddress: this.reservedIp?.ipAddress,
      advice: pulumi.all([this.vpc, this.firewall.id]).apply(() => adviceOf(this)),
      reservedIp: args.reservedIp && this.reservedIp?.ipAddress,
    });
  }

  /** Returns a rule in the provider's form, with keys such as `sourceTags` and `destinationAddresses`. */
  private rule({ peers, ...rule }: Rule, side: "source" | "destination", userTags: UserTags) {
    const { addresses, tags, loadBalancers }: Peers = peers === "members" ? { tags: [this.tag.name] } : peers;
    const peersByKind = Object.entries({ Addresses: addresses, Tags: tags, LoadBalancerUids: loadBalancers });
    return {
      ...rule,
      ...Object.fromEntries(
        peersByKind
          .filter(([, values]) => values !== undefined && !(Array.isArray(values) && values.length === 0))
          .map(([kind, values]) => [
            `${side}${kind}`,
            kind === "Tags" && peers !== "members" ? userTags.inRule(values ?? []) : values,
          ]),
      ),
    };
  }
}
