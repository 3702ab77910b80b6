import type * as pulumi from "@pulumi/pulumi";

import type { SshProxyOutput } from "./args";

/** Address and login of a cluster's control endpoint: the `cluster` of a `SwarmStack`, or the `connection` of a Command. */
export interface AccessOutput {
  /** The control endpoint. It is known once all nodes have joined and have their labels. */
  readonly host: pulumi.Output<string>;
  /** Its port for SSH. */
  readonly port: pulumi.Output<number>;
  /** User who logs in. */
  readonly user: pulumi.Output<string>;
  /** Private key of that user. Secret. */
  readonly privateKey: pulumi.Output<string>;
  /** OpenSSH public key by which the host is verified. */
  readonly hostKey: pulumi.Output<string>;
  /** The bastion that SSH goes through. Only with `ssh.proxy`. */
  readonly proxy?: SshProxyOutput;
}

/** The clusters of this program by their `access`. A stack waits for its cluster, and needs no removal if that is deleted. */
export const CLUSTERS_BY_ACCESS = new WeakMap<object, pulumi.Resource>();
