import type * as pulumi from "@pulumi/pulumi";

/**
 * How you and Pulumi log in to the nodes. If you provide no keys, an ed25519 key pair is generated for each cluster.
 * Before you change the keys of a running cluster, add the new public key to every node's `authorized_keys`.
 */
export interface SshOptions {
  /**
   * Public key of your own key pair, in OpenSSH format: RSA, ECDSA or Ed25519. The key is added to your DigitalOcean
   * account. DigitalOcean rejects duplicate keys, so use `existingKey` instead if the account already has this key.
   * @change applied
   */
  readonly publicKey?: pulumi.Input<string>;
  /**
   * Private key, in OpenSSH or PEM format, without a passphrase. Requires `publicKey` or `existingKey`. Stored as a
   * secret.
   * @change applied
   */
  readonly privateKey?: pulumi.Input<string>;
  /**
   * ID or fingerprint of a key that your DigitalOcean account already has, instead of `publicKey`. Requires
   * `privateKey`. The key in the account is not modified.
   * @change applied
   */
  readonly existingKey?: pulumi.Input<string>;
  /**
   * IDs or fingerprints of additional SSH keys in your account. Only droplets that are created afterwards get these
   * keys. @default []
   * @change for new nodes
   */
  readonly additionalKeys?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Port on which nodes listen for SSH, 1 to 65535. The port is set at a node's first boot. To change it later, see
   * `formerPort`.
   * @default 22
   * @change refused
   */
  readonly port?: number;
  /**
   * User for SSH logins. A user other than root is created at a node's first boot, with the same SSH keys, passwordless
   * sudo and membership in the group `docker`; root login is then disabled. To change the user later, see `formerUser`.
   * @default "root"
   * @change refused
   */
  readonly user?: pulumi.Input<string>;
  /**
   * The nodes' previous SSH port. After you have changed the port on every running node by hand, set this argument so
   * that `pulumi up` accepts the new `port`. You can remove it after that update. @default none
   * @change applied
   */
  readonly formerPort?: number;
  /**
   * The nodes' previous SSH user. After you have created the new user on every running node by hand, set this argument
   * so that `pulumi up` accepts the new `user`. You can remove it after that update. @default none
   * @change applied
   */
  readonly formerUser?: string;
  /** A bastion through which Pulumi connects to every node. @default none */
  readonly proxy?: SshProxyOptions;
}

/**
 * A bastion that SSH connections go through. The bastion's address must be in `firewall.sshFrom`. Pulumi opens many
 * connections in parallel, so set `MaxStartups` to 200 in the bastion's sshd. After a change of these settings,
 * `pulumi up` reconnects to the managers.
 * @change applied
 */
export interface SshProxyOptions {
  /** Address or hostname of the bastion. */
  readonly host: pulumi.Input<string>;
  /** SSH port of the bastion, 1 to 65535. @default 22 */
  readonly port?: number;
  /** User who logs in to the bastion. @default "root" */
  readonly user?: pulumi.Input<string>;
  /**
   * Private key for the bastion, in OpenSSH or PEM format, without a passphrase. Stored as a secret. @default the key
   * for the nodes
   */
  readonly privateKey?: pulumi.Input<string>;
  /** OpenSSH public key with which the bastion is verified. @default none: the bastion is not verified */
  readonly hostKey?: pulumi.Input<string>;
}

/** Address and SSH credentials of a bastion. */
export interface SshProxyOutput {
  /** Address of the bastion. */
  readonly host: pulumi.Output<string>;
  /** SSH port of the bastion. */
  readonly port: pulumi.Output<number>;
  /** The SSH user on the bastion. */
  readonly user: pulumi.Output<string>;
  /** Private key for the login. Secret. */
  readonly privateKey: pulumi.Output<string>;
  /** OpenSSH public key with which the bastion is verified, if one was given. */
  readonly hostKey?: pulumi.Output<string>;
}
