import type * as pulumi from "@pulumi/pulumi";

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
export type OwnCluster = pulumi.Resource & { readonly sshPrivateKey: pulumi.Output<string> };

/** The clusters of this program by their `access`. A stack waits for its cluster, and needs no removal if that is deleted. */
export const CLUSTERS_BY_ACCESS = new WeakMap<object, OwnCluster>();
