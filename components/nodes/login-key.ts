import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";

import { raise } from "../common/errors";
import { ifCreated } from "../common/skipped";
import type { SshOptions } from "../ssh/args";
import type { KnownKeys } from "../ssh/keys";
import { surroundings } from "../surroundings/surroundings";

/** The private key with which this program logs in, and its fingerprint in the account. */
export interface LoginKey {
  /** The private key, in OpenSSH or PEM format. Secret. */
  readonly privateKey: pulumi.Output<string>;
  readonly fingerprint: pulumi.Output<string>;
}

/**
 * Returns the SSH login key: a generated pair, the user's own pair, or a key that the account already has. An invalid
 * key is reported before any host is created.
 */
export function loginKey(name: string, ssh: SshOptions = {}, opts: { parent: pulumi.Resource }): LoginKey {
  if (ssh.privateKey === undefined) {
    const pair = new tls.PrivateKey(`${name}-ssh`, { algorithm: "ED25519" }, opts);
    return addKeyToAccount(
      name,
      ifCreated(pair, pair.publicKeyOpenssh),
      pulumi.secret(ifCreated(pair, pair.privateKeyOpenssh)),
      opts,
    );
  }

  const { publicKey, privateKey, existingKey } = ssh;
  // Keys that are plain values were validated with the other arguments. Keys that are Outputs are validated here.
  const checked = pulumi.output({ publicKey, privateKey, existingKey }).apply(keys => {
    raise(`SwarmCluster "${name}"`, surroundings().keyErrors(keys));
    return keys;
  });

  const secret = pulumi.secret(checked.privateKey);
  if (existingKey === undefined)
    return addKeyToAccount(name, pulumi.unsecret(checked.apply(keys => keys.publicKey ?? "")), secret, opts);

  const fingerprint = pulumi.unsecret(checked.apply(keys => fetchFingerprint(name, keys, opts)));
  return { privateKey: secret, fingerprint };
}

/** Adds the public key to the DigitalOcean account, and returns its fingerprint with the private key. */
function addKeyToAccount(
  name: string,
  publicKey: pulumi.Output<string>,
  privateKey: pulumi.Output<string>,
  opts: pulumi.CustomResourceOptions,
): LoginKey {
  const key = new digitalocean.SshKey(
    `${name}-ssh`,
    { publicKey: publicKey.apply(text => text.trim()) },
    opts,
  );
  return { privateKey, fingerprint: key.fingerprint };
}

/** Looks up `existingKey` in the DigitalOcean account, and returns the key's fingerprint. */
async function fetchFingerprint(name: string, keys: KnownKeys, opts: pulumi.InvokeOptions): Promise<string> {
  const { fingerprint, errors } = await surroundings().existingKey(keys, opts);
  raise(`SwarmCluster "${name}"`, errors);
  return fingerprint;
}
