import { generatePrivateKey, type PrivateKey } from "sshpk";

/** A key pair as `ssh-keygen` writes it. */
export interface Pair {
  readonly publicKey: string;
  readonly privateKey: string;
  /** The fingerprint as DigitalOcean shows it. */
  readonly fingerprint: string;
}

function pair(key: PrivateKey): Pair {
  return {
    publicKey: `${key.toPublic().toString("ssh")} me@laptop\n`,
    privateKey: key.toString("openssh"),
    fingerprint: key.toPublic().fingerprint("md5").toString("hex"),
  };
}

/** Key pairs that are generated for each run. */
export const ED25519 = pair(generatePrivateKey("ed25519"));
export const OTHER = pair(generatePrivateKey("ed25519"));
export const ECDSA = pair(generatePrivateKey("ecdsa"));
