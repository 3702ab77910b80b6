import * as pulumi from "@pulumi/pulumi";

import { isPlugin, known, oncePerRun } from "../common/run";
import type { LastLogin } from "../last-state/commands";
import type { AddressedNode } from "../network/host-ports";
import type { OpenPortsOutput, SwarmPorts } from "../network/ports";

/**
 * Address and SSH credentials of a cluster's control endpoint. Pass it as the `cluster` of a `SwarmStack` or the
 * `connection` of a Command.
 */
export interface AccessOutput {
  /** The control endpoint. */
  readonly host: string;
  /** SSH port of the control endpoint. */
  readonly port: number;
  /** The SSH user. */
  readonly user: string;
  /** The SSH user's private key. */
  readonly privateKey: string;
  /** The host's SSH public key, in OpenSSH format, used to verify the host. */
  readonly hostKey: string;
  /** The bastion that SSH goes through. Only with `ssh.proxy`. */
  readonly proxy?: BastionOutput;
}

/** Address and SSH credentials of a cluster's bastion. */
export interface BastionOutput {
  /** Address of the bastion. */
  readonly host: string;
  /** SSH port of the bastion. */
  readonly port: number;
  /** The SSH user on the bastion. */
  readonly user: string;
  /** Private SSH key for the bastion. */
  readonly privateKey: string;
  /** The bastion's SSH host key, in OpenSSH format, if `ssh.proxy.hostKey` is set. */
  readonly hostKey?: string;
}

/** The properties of a cluster that its ingress needs. */
export interface ClusterInfrastructure {
  readonly region: pulumi.Input<string>;
  readonly tag: pulumi.Input<string>;
  readonly vpcId: pulumi.Input<string>;
  readonly vpcRange: pulumi.Input<string>;
  readonly controlAddress: pulumi.Input<string>;
  /** The name of the node that the control endpoint points to. */
  readonly firstManager: string;
  /** The droplet ID of the first manager. */
  readonly firstManagerId: pulumi.Input<number>;
  /** The `availability` of each manager. */
  readonly availabilities: readonly pulumi.Input<string>[];
  /** The cluster's `maintenance` argument; empty if it is not set. */
  readonly maintenance: string;
  /** Whether this update drains the managers, one after the other, to change their software. */
  readonly updatesManagers: pulumi.Input<boolean>;
}

/** A cluster that this Pulumi program creates, as opposed to one referenced from another stack. */
export interface ProgramCluster {
  readonly resource: pulumi.Resource;
  /** Waits for all of the cluster's resources, and returns the `dependsOn` of a stack's deployment. */
  readonly dependencies: () => Promise<pulumi.Resource[]>;
  /** The private SSH key. Unlike `access`, this Output does not depend on the node pools. */
  readonly privateKey: pulumi.Output<string>;
  readonly ports: SwarmPorts;
  readonly openPorts: pulumi.Output<OpenPortsOutput>;
  /** All nodes, starting with the first manager. */
  readonly nodes: pulumi.Output<readonly AddressedNode[]>;
  /** Returns the node labels that this update takes from the last node that has them. */
  readonly lostLabels: () => Promise<readonly string[]>;
  /** The value of `firewall.sshFrom`. */
  readonly sshFrom: pulumi.Input<readonly string[]>;
  readonly infrastructure: ClusterInfrastructure;
  /** Extends the cluster's `deletionProtection` to a stack or an ingress. */
  readonly protection: { include(name: string, component: pulumi.Resource): void };
  /**
   * The cluster's ingress. Set only if the cluster was looked up through `ingress.access`. Stacks use the ingress's
   * network, so Pulumi must delete the stacks before the ingress.
   */
  readonly ingress?: pulumi.Resource;
  /** The value of `swarm.generation`. A change creates a new swarm, which has no services or only those from a backup. */
  readonly generation: number;
  /** Whether `daemon` turns Docker's userland proxy off for all pools. The engines may not have that setting yet. */
  readonly turnsProxyOff: pulumi.Output<boolean>;
  /** `areOn`: whether `volumeBackups` is set. `areRestored`: whether `volumeBackups.takeOver` or `backup.restore` is set. */
  readonly backups: { readonly areOn: boolean; readonly areRestored: boolean };
  /** Returns the login of the control endpoint from the last state. A new cluster has none. */
  readonly lastLogin: () => Promise<LastLogin | undefined>;
}

/** The clusters that this program creates, keyed both by their `access` output and by their managers' SSH host key. */
const clusters = oncePerRun(() => new Map<unknown, ProgramCluster>());

/**
 * The outputs of a standalone `Swarm`, or of a cluster in another Pulumi stack. Each resolves to `undefined` if that stack
 * does not export it.
 */
interface OtherCluster {
  readonly openPorts?: pulumi.Output<OpenPortsOutput | undefined>;
  readonly clusterId: pulumi.Output<string | undefined>;
}

/** The standalone swarms and the clusters in other Pulumi stacks, keyed by `access`. */
export const otherClusters = new WeakMap<object, OtherCluster>();

/** The SSH host keys of the control endpoints of this program's standalone swarms. */
export const ownHostKeys = oncePerRun(() => new Set<string>());

/**
 * Returns whether a login may lead to a `SwarmCluster`, so that advice about its firewall can help. The login of a cluster
 * always has a host key.
 */
export function mayBeCluster({ hostKey }: { readonly hostKey?: string }): boolean {
  return hostKey !== undefined && !ownHostKeys().has(hostKey.trim());
}

/**
 * Registers a cluster, so that this program's `SwarmStack`s can find it. A `SwarmStack` that finds its
 * cluster waits for the cluster before deploying, and skips the removal of its services when the whole
 * cluster is being deleted.
 */
export function registerCluster(
  access: object,
  hostKey: pulumi.Output<string>,
  cluster: ProgramCluster,
): void {
  const registry = clusters().set(access, cluster);
  hostKey.apply(key => void registry.set(key, cluster));
}

/** Records that an ingress's `access` output refers to the same cluster as the `original` access. */
export function registerIngressAccess(ingress: pulumi.Resource, access: object, original: object): void {
  const cluster = clusters().get(original);
  if (cluster) clusters().set(access, { ...cluster, ingress });
}

/**
 * Calls `make` with the cluster that `access` refers to, if this program creates that cluster. In TypeScript, the
 * cluster is found by the identity of the `access` object. YAML and Python programs pass a copy of that object, so
 * their cluster is found by its SSH host key instead.
 */
export function withProgramCluster<Made>(
  access: pulumi.Input<{ readonly hostKey?: pulumi.Input<string> }>,
  make: (cluster?: ProgramCluster) => pulumi.Output<Made>,
): pulumi.Output<Made> {
  const registry = clusters();
  if (!isPlugin() || registry.size === 0) return make(registry.get(access));
  return pulumi.output(
    known(access).then(login => make(registry.get(login?.hostKey?.trim()))),
  ) as pulumi.Output<Made>;
}
