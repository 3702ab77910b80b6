import type * as pulumi from "@pulumi/pulumi";

/**
 * How people and this program log in to the nodes. If you give no keys, the program generates an ed25519 pair for each
 * cluster.
 */
export interface SshOptions {
  /**
   * Public key of your own pair, in OpenSSH's form: RSA, ECDSA or Ed25519. The program adds it to your DigitalOcean
   * account. An account takes each key only once: if yours has it already, use `existingKey` instead.
   */
  readonly publicKey?: pulumi.Input<string>;
  /** Private key, in OpenSSH's or PEM form, without a passphrase. It needs `publicKey` or `existingKey`. Kept as a secret. */
  readonly privateKey?: pulumi.Input<string>;
  /**
   * Id or fingerprint of a key that the account already has, instead of `publicKey`. It needs the `privateKey`, too. The
   * program does not change the key in the account.
   */
  readonly existingKey?: pulumi.Input<string>;
  /** Ids or fingerprints of further keys of the account, for droplets that are made from now on. @default [] */
  readonly additionalKeys?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Port on which nodes listen for SSH, 1 to 65535. A node gets it at its first boot, but the firewall and this program
   * use a new port at once. So decide it before the first `up`, or change it by hand on every running node first.
   * @default 22
   */
  readonly port?: number;
  /**
   * User who logs in. A user other than root is created at a node's first boot, with the same keys, sudo without a
   * password and the group `docker`. Root can no longer log in then. Like `port`, decide it before the first `up`, or
   * create the user by hand on every running node first. @default "root"
   */
  readonly user?: pulumi.Input<string>;
  /** A bastion, through which this program reaches every node. @default none */
  readonly proxy?: SshProxyOptions;
}

/**
 * A bastion that SSH goes through. Its address must be in `firewall.sshFrom`. The program opens many connections at once,
 * so its sshd should have a `MaxStartups` of 200. After a change of these settings, the program connects to the managers
 * again.
 */
export interface SshProxyOptions {
  /** Its address or hostname. */
  readonly host: pulumi.Input<string>;
  /** Its port for SSH, 1 to 65535. @default 22 */
  readonly port?: number;
  /** User who logs in there. @default "root" */
  readonly user?: pulumi.Input<string>;
  /** Private key, in OpenSSH's or PEM form, without a passphrase. Kept as a secret. @default the key for the nodes */
  readonly privateKey?: pulumi.Input<string>;
  /** OpenSSH public key with which the bastion is verified. @default none: the bastion is not verified */
  readonly hostKey?: pulumi.Input<string>;
}

/** Address and login of a bastion. */
export interface SshProxyOutput {
  /** Its address. */
  readonly host: pulumi.Output<string>;
  /** Its port for SSH. */
  readonly port: pulumi.Output<number>;
  /** User who logs in. */
  readonly user: pulumi.Output<string>;
  /** Private key for the login. Secret. */
  readonly privateKey: pulumi.Output<string>;
  /** OpenSSH public key with which the bastion is verified, if one was given. */
  readonly hostKey?: pulumi.Output<string>;
}
