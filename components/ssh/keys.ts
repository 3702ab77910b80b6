import { createRequire } from "node:module";

import type * as Sshpk from "sshpk";

import type { ValidationError } from "../common/errors";

/** The SSH login keys whose values are available. Keys that are unresolved Outputs are omitted. */
export interface KnownKeys {
  readonly publicKey?: string;
  readonly privateKey?: string;
  /** The ID or fingerprint of an SSH key in the DigitalOcean account. */
  readonly existingKey?: string | number;
}

/** Matches an MD5 fingerprint, the format in which DigitalOcean shows SSH keys. */
const FINGERPRINT = /^([0-9a-f]{2}:){15}[0-9a-f]{2}$/i;
/** The supported key types. sshd no longer accepts DSA, and the command provider cannot parse any other type. */
const TYPES = ["rsa", "ecdsa", "ed25519"];
const PRIVATE_FORMATS = "an RSA, ECDSA or Ed25519 key in OpenSSH or PEM format";
const LIST_KEYS_ADVICE = "`doctl compute ssh-key list` lists the account's keys";
const KEY_MISMATCH = "does not match `privateKey`: the two are not a pair";
const adviceToPassContent = (path: string) =>
  `pass the key's content: \`pulumi config set --secret --path ${path} < FILE\``;

/** Returns whether a reference to an SSH key is a fingerprint rather than a numeric ID. */
function isFingerprint(key: string | number): boolean {
  return FINGERPRINT.test(String(key));
}

/** Validates each key, and checks that the keys form a pair. The returned errors never contain key material. */
export function keyErrors({ publicKey, privateKey, existingKey }: KnownKeys): ValidationError[] {
  const errors: ValidationError[] = [];
  const read = <T>(path: string, parse: () => T | string): T | undefined => {
    const key = parse();
    if (typeof key !== "string") return key;
    errors.push({ path, reason: key });
    return undefined;
  };

  const privatePart = read("ssh.privateKey", () =>
    privateKey === undefined ? undefined : privateKeyOrError(privateKey),
  );
  const publicPart = read("ssh.publicKey", () =>
    publicKey === undefined ? undefined : publicKeyOrError(publicKey),
  );
  if (privatePart && publicPart && !isPair(privatePart, publicPart))
    errors.push({
      path: "ssh.publicKey",
      reason: "is not the public key of `privateKey`: the two are not a pair",
    });
  if (existingKey === undefined) return errors;
  if (!isFingerprint(existingKey) && !/^\d+$/.test(String(existingKey)))
    errors.push({
      path: "ssh.existingKey",
      reason: `is neither the id of a key of the account, such as 512190, nor its fingerprint: ${LIST_KEYS_ADVICE}`,
    });
  else if (
    privatePart &&
    isFingerprint(existingKey) &&
    fingerprintOf(privatePart) !== String(existingKey).toLowerCase()
  )
    errors.push({ path: "ssh.existingKey", reason: KEY_MISMATCH });
  return errors;
}

/**
 * Returns a validation error if the account does not have the key `existingKey`, or if `privateKey` does not match that
 * key.
 *
 * @param publicKey - The public key that the account has for `existingKey`, if there is one.
 */
export function accountKeyErrors(
  { existingKey, privateKey = "" }: KnownKeys,
  publicKey?: string,
): ValidationError[] {
  const path = "ssh.existingKey";
  if (publicKey === undefined)
    return [{ path, reason: `${String(existingKey)} is not a key of the account: ${LIST_KEYS_ADVICE}` }];
  const publicPart = publicKeyOrError(publicKey);
  const privatePart = privateKeyOrError(privateKey);
  const fits =
    typeof publicPart !== "string" && typeof privatePart !== "string" && isPair(privatePart, publicPart);
  return fits ? [] : [{ path, reason: KEY_MISMATCH }];
}

/** Returns why a private key cannot be used, or `undefined` if it is usable. The reason never quotes the key. */
export function privateKeyError(text: string, path: string): string | undefined {
  const key = privateKeyOrError(text, path);
  return typeof key === "string" ? key : undefined;
}

/** Returns whether two texts have the same private key, perhaps in different formats. */
export function isSameKey(text: string, otherText: string): boolean {
  if (text === otherText) return true;
  const key = privateKeyOrError(text);
  const otherKey = privateKeyOrError(otherText);
  return typeof key !== "string" && typeof otherKey !== "string" && isPair(key, otherKey.toPublic());
}

/** Returns why a public key cannot be used; `undefined` if it can be used. */
export function publicKeyError(text: string): string | undefined {
  const key = publicKeyOrError(text);
  return typeof key === "string" ? key : undefined;
}

/** Parses a private key. Returns an error message instead if the key is unusable. */
function privateKeyOrError(text: string, path = "ssh.privateKey"): Sshpk.PrivateKey | string {
  if (text.trim() === "") return "is empty";
  if (/^PuTTY-User-Key-File-/m.test(text))
    return "is in PuTTY's format (.ppk): convert it to OpenSSH format with `puttygen KEY.ppk -O private-openssh -o FILE`";
  if (/^(ssh|ecdsa|sk-ssh|sk-ecdsa)-\S+ |^-----BEGIN (RSA |SSH2 )?PUBLIC KEY/m.test(text))
    return `is a public key, but a private key is required: ${PRIVATE_FORMATS}`;

  // The command provider recognizes the `BEGIN` header only at the start of a line, so an indented key is rejected.
  if (!/^-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/m.test(text))
    return text.includes("-----BEGIN") || text.trim().includes("\n")
      ? `is not a private key, or its lines were changed: expected ${PRIVATE_FORMATS}; ${adviceToPassContent(path)}`
      : `is not a key, but perhaps the path of a key file: ${adviceToPassContent(path)}`;

  try {
    const key = sshpk().parsePrivateKey(text, "auto");
    return TYPES.includes(key.type)
      ? key
      : `is of type ${key.type.toUpperCase()}: expected ${PRIVATE_FORMATS}`;
  } catch (error) {
    return error instanceof Error && error.name === "KeyEncryptedError"
      ? "has a passphrase, which Pulumi cannot prompt for: use a copy without a passphrase (`ssh-keygen -p -N '' -f COPY`), or omit both keys to have a pair generated"
      : `cannot be read: it is damaged, or of a type that is not supported; expected ${PRIVATE_FORMATS}`;
  }
}

/** Parses a public key. Returns an error message instead if the key is unusable. */
function publicKeyOrError(text: string): Sshpk.Key | string {
  if (text.includes("PRIVATE KEY")) return "is a private key, but a public key is required";
  const form = "expected one line such as `ssh-ed25519 AAAA... comment`";
  if (!/^(ssh|ecdsa)-\S+ +\S+/.test(text.trim()) || text.trim().includes("\n"))
    return `is not a public key in OpenSSH format: ${form}`;

  try {
    const key = sshpk().parseKey(text.trim(), "ssh");
    return TYPES.includes(key.type)
      ? key
      : `is of type ${key.type.toUpperCase()}, which is not supported: use Ed25519`;
  } catch {
    return `cannot be read: ${form}`;
  }
}

function isPair(privatePart: Sshpk.PrivateKey, publicPart: Sshpk.Key): boolean {
  return privatePart.toPublic().toBuffer("rfc4253", {}).equals(publicPart.toBuffer("rfc4253", {}));
}

function fingerprintOf(key: Sshpk.PrivateKey): string {
  return key.toPublic().fingerprint("md5").toString("hex");
}

/** Loads sshpk lazily. Most programs use a generated key pair, and start faster without this module. */
function sshpk(): typeof Sshpk {
  return createRequire(__filename)("sshpk") as typeof Sshpk;
}
