import type * as pulumi from "@pulumi/pulumi";

import type { SwarmPorts } from "../network/ports";

/** Address and login of a cluster's control endpoint: the `cluster` of a `SwarmStack`, or the `connection` of a Command. */
export interface AccessOutput {
  /** The control endpoint. */
  readonly host: string;
  /** Its port for SSH. */
  readonly port: number;
  /** User who logs in. */
  readonly user: string;
  /** Private key of that user. */
  readonly privateKey: string;
  /** OpenSSH public key by which the host is verified. */
  readonly hostKey: string;
  /** The bastion that SSH goes through. Only with `ssh.proxy`. */
  readonly proxy?: BastionOutput;
}

/** Address and login of a cluster's bastion. */
export interface BastionOutput {
  /** Its address. */
  readonly host: string;
  /** Its port for SSH. */
  readonly port: number;
  /** User who logs in there. */
  readonly user: string;
  /** Private key of that user. */
  readonly privateKey: string;
  /** OpenSSH public key by which it is verified, if one was given. */
  readonly hostKey?: string;
}

/** A cluster of this program. */
export interface OwnCluster {
  readonly resource: pulumi.Resource;
  /** The key for SSH. Unlike `access`, it does not depend on the pools. */
  readonly privateKey: pulumi.Output<string>;
  readonly ports: SwarmPorts;
  /** `swarm.generation`. Another one may have no services, or those of a backup. */
  readonly generation: number;
}

/** The clusters of this program by their `access`. A stack waits for its cluster, and needs no removal if that is deleted. */
export const CLUSTERS_BY_ACCESS = new WeakMap<object, OwnCluster>();
