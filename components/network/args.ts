import type * as pulumi from "@pulumi/pulumi";

/** The kind of address at which the swarm's managers are reached: a reserved IP, or the first manager's own address. */
export const ControlEndpoint = { ReservedIp: "reservedIp", FirstManager: "firstManager" } as const;
export type ControlEndpoint = (typeof ControlEndpoint)[keyof typeof ControlEndpoint];

/**
 * The VPC of the cluster. `{}` creates a dedicated VPC, with a range that DigitalOcean chooses. Decide this before the
 * first `pulumi up`, because droplets cannot move to another VPC. A new VPC is only created if the region already has a
 * VPC: DigitalOcean makes a region's first VPC the default one, which can never be deleted.
 * @change refused
 */
export interface VpcOptions {
  /** ID of an existing VPC in the same region, to use instead of creating a VPC. The existing VPC is not modified. */
  readonly id?: pulumi.Input<string>;
  /**
   * Range of the new VPC: private (RFC 1918), /16 to /28, and without overlap with any other VPC of the account. It has
   * no effect if `id` is set.
   * @default a range that DigitalOcean chooses
   */
  readonly range?: pulumi.Input<string>;
}

/**
 * Rules for the nodes' inbound and outbound traffic. The swarm's own traffic between nodes is always allowed.
 *
 * @example
 * const firewall: FirewallOptions = {
 *   sshFrom: ["203.0.113.7/32"],
 *   publish: ["80/tcp", "443"],
 *   inbound: [{ ports: "8080/tcp", loadBalancers: [balancer.id] }, { ports: "icmp", addresses: ["203.0.113.0/24"] }],
 * };
 * @change applied
 */
export interface FirewallOptions {
  /**
   * CIDR ranges or single addresses that may reach SSH (22/tcp, or `ssh.port`). The list must include the machine that
   * runs Pulumi, or the bastion that Pulumi connects through (`ssh.proxy`).
   */
  readonly sshFrom: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * CIDR ranges or single addresses that may reach the managers' Docker API over TLS (2376/tcp). The API is enabled if
   * the list is not empty. Enabling or disabling the API restarts the managers' Docker engines, one at a time.
   * @default [] (off)
   */
  readonly dockerApiFrom?: pulumi.Input<string>[];
  /**
   * Allows the whole internet (`0.0.0.0/0` or `::/0`) in `dockerApiFrom`. Anyone with a client certificate has root
   * access to the nodes.
   * @default false
   */
  readonly allowWorldDockerApi?: boolean;
  /** Service ports open to everyone, as `port[-port][/tcp|/udp]`: `["80/tcp", "443"]`. @default [] */
  readonly publish?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Additional inbound rules, for example to open a service port to a load balancer or an office, to allow ICMP, or to
   * allow SSH from a bastion's tag. The swarm's internal ports cannot be opened to hosts outside the cluster.
   * @default []
   */
  readonly inbound?: FirewallRule[];
  /**
   * The destinations outside the cluster that nodes may connect to; all other outbound traffic is dropped. Nodes need
   * DNS (53/tcp and 53/udp), NTP (123/udp), the package repositories (80/tcp and 443/tcp) and the image registries.
   * @default everything
   */
  readonly outbound?: FirewallRule[];
}

/**
 * A firewall rule: ports, and at least one source or destination.
 * @change applied
 */
export interface FirewallRule {
  /** `port[-port][/tcp|/udp]`, or `icmp`. */
  readonly ports: pulumi.Input<string>;
  /** CIDR ranges or single addresses. @default [] */
  readonly addresses?: pulumi.Input<pulumi.Input<string>[]>;
  /** Droplets with one of these tags. @default [] */
  readonly tags?: pulumi.Input<pulumi.Input<string>[]>;
  /** Ids of load balancers. @default [] */
  readonly loadBalancers?: pulumi.Input<pulumi.Input<string>[]>;
}
