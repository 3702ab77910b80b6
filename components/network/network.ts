import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { raise } from "../common/faults";
import { isPlain, map } from "../common/reader";
import { ControlEndpoint } from "./args";
import { controlAddress } from "./control-address";
import { type Firewall, inboundRules, outboundRules, type Peers, type Rule } from "./firewall";
import type { SwarmPorts } from "./ports";
import type { NetworkSettings } from "./resolve";
import { type FoundVpc, vpcFor } from "./vpc";
import { vpcOfDroplets } from "./vpc-of-droplets";

/** Arguments of {@link Network}. */
export interface NetworkArgs extends NetworkSettings {
  /** Whose arguments they are, for faults that are found late. */
  readonly subject: string;
  readonly region: pulumi.Input<string>;
  readonly ports: SwarmPorts;
  /** Ranges from which overlay networks get their addresses. */
  readonly addressPools: pulumi.Input<readonly string[]>;
}

/**
 * The network of a cluster: a VPC if one is asked for, the tag that makes a droplet a member, the firewall for that tag,
 * and the reserved IP that always leads to the control plane.
 */
export class Network extends pulumi.ComponentResource {
  /** The cluster's tag. It is deleted only with the whole cluster. */
  public readonly tag: digitalocean.Tag;
  /** Whether no droplet has the tag yet. */
  public readonly isNew: pulumi.Output<boolean>;
  /** Droplets depend on it, so that none is ever without it. */
  public readonly firewall: digitalocean.Firewall;
  /** The VPC that `vpc` asks for. */
  public readonly vpc?: pulumi.Output<FoundVpc>;
  /** Id of the VPC for new droplets. It has no value for a new cluster in the region's default VPC. */
  public readonly vpcId: pulumi.Output<string>;
  /**
   * The reserved IP, only with `controlEndpoint: reservedIp`. It is created early, as its address is part of many
   * Commands, and assigned late.
   */
  public readonly reservedIp?: digitalocean.ReservedIp;

  public constructor(name: string, args: NetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    super("digitalocean-swarm:index:Network", name, {}, opts);
    const child = { parent: this };
    this.tag = new digitalocean.Tag(name, {}, child);
    this.isNew = this.tag.name.apply(tag => hasNoDroplet(tag, child));
    if (args.vpc) this.vpc = vpcFor(args.subject, name, { ...args, ...args.vpc }, child);
    this.vpcId = this.vpc?.id ?? vpcOfDroplets(name, this.tag.name, this.isNew, child);
    if (args.controlEndpoint === ControlEndpoint.ReservedIp)
      this.reservedIp = controlAddress(`${name}-control`, args, this);
    const { firewall, ports } = args;
    const control = this.reservedIp && pulumi.interpolate`${this.reservedIp.ipAddress}/32`;
    needTags(args.subject, firewall, child);
    this.firewall = new digitalocean.Firewall(
      name,
      {
        tags: [this.tag.name],
        inboundRules: map(firewall.publish, publish =>
          inboundRules(firewall, publish, ports).map(rule => this.rule(rule, "source")),
        ),
        outboundRules: outboundRules(firewall, ports, control).map(rule => this.rule(rule, "destination")),
      },
      child,
    );
    this.registerOutputs({ vpc: this.vpc, tag: this.tag.name, controlAddress: this.reservedIp?.ipAddress });
  }

  /** Returns a rule in the provider's form, with keys such as `sourceTags` and `destinationAddresses`. */
  private rule({ peers, ...rule }: Rule, side: "source" | "destination") {
    const { addresses, tags, loadBalancers }: Peers = peers === "members" ? { tags: [this.tag.name] } : peers;
    const named = Object.entries({ Addresses: addresses, Tags: tags, LoadBalancerUids: loadBalancers });
    return {
      ...rule,
      ...Object.fromEntries(
        named
          .filter(([, given]) => given !== undefined && !(Array.isArray(given) && given.length === 0))
          .map(([kind, given]) => [`${side}${kind}`, given]),
      ),
    };
  }
}

/**
 * Refuses tags that do not exist, before the firewall is created. The name of a tag that this program creates is an
 * Output, and the tag exists when that is known.
 */
function needTags(subject: string, { inbound, outbound = [] }: Firewall, opts: pulumi.InvokeOptions): void {
  for (const [direction, rules] of Object.entries({ inbound, outbound }))
    rules.forEach(({ peers: { tags = [] } }, i) => {
      if (!isPlain(tags)) return;
      for (const name of tags as readonly string[])
        pulumi.output(digitalocean.getTag({ name }, opts).then(undefined, String)).apply(found => {
          if (typeof found === "string" && /not found|404/i.test(found))
            raise(subject, [
              {
                path: `firewall.${direction}[${i}].tags`,
                reason: `there is no tag "${name}": create it, or give the output \`name\` of its resource`,
              },
            ]);
        });
    });
}

/**
 * Returns whether no droplet has the tag. It asks DigitalOcean in each run, as the count in the state is from the day
 * that the tag was created. If DigitalOcean does not find the tag, which may have been created a moment ago, the answer
 * is not known, and this returns `false`.
 *
 * `getReservedIp` would be a shorter way to find out, but it never names a droplet, even if one has the address.
 */
async function hasNoDroplet(name: string, opts: pulumi.InvokeOptions): Promise<boolean> {
  return digitalocean.getTag({ name }, opts).then(
    ({ dropletsCount }) => dropletsCount === 0,
    () => false,
  );
}
