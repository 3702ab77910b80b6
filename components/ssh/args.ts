import type * as pulumi from "@pulumi/pulumi";

/**
 * How people and this program log in to the nodes. If you give no keys, the program generates an ed25519 pair for each
 * cluster. Before you change the keys of a running cluster, put the new public key into every node's `authorized_keys`.
 */
export interface SshOptions {
  /**
   * Public key of your own pair, in OpenSSH's form: RSA, ECDSA or Ed25519. The program adds it to your DigitalOcean
   * account. An account takes each key only once: if yours has it already, use `existingKey` instead.
   * @change applied
   */
  readonly publicKey?: pulumi.Input<string>;
  /**
   * Private key, in OpenSSH's or PEM form, without a passphrase. It needs `publicKey` or `existingKey`. Kept as a secret.
   * @change applied
   */
  readonly privateKey?: pulumi.Input<string>;
  /**
   * Id or fingerprint of a key that the account already has, instead of `publicKey`. It needs the `privateKey`, too. The
   * program does not change the key in the account.
   * @change applied
   */
  readonly existingKey?: pulumi.Input<string>;
  /**
   * Ids or fingerprints of further keys of the account, for droplets that are made from now on. @default []
   * @change for new nodes
   */
  readonly additionalKeys?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Port on which nodes listen for SSH, 1 to 65535. A node gets it at its first boot. To change it later, see `formerPort`.
   * @default 22
   * @change refused
   */
  readonly port?: number;
  /**
   * User who logs in. A user other than root is created at a node's first boot, with the same keys, sudo without a
   * password and the group `docker`. Root can no longer log in then. To change it later, see `formerUser`.
   * @default "root"
   * @change refused
   */
  readonly user?: pulumi.Input<string>;
  /**
   * The port that the nodes have had so far. With it, `pulumi up` takes another `port`, which you have given every running node by
   * hand. You may remove it afterwards. @default none
   * @change applied
   */
  readonly formerPort?: number;
  /**
   * The user that the nodes have had so far. With it, `pulumi up` takes another `user`, whom you have created on every running node
   * by hand. You may remove it afterwards. @default none
   * @change applied
   */
  readonly formerUser?: string;
  /** A bastion, through which this program reaches every node. @default none */
  readonly proxy?: SshProxyOptions;
}

/**
 * A bastion that SSH goes through. Its address must be in `firewall.sshFrom`. The program opens many connections at once,
 * so its sshd should have a `MaxStartups` of 200. After a change of these settings, the program connects to the managers
 * again.
 * @change applied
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
