import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from "node:crypto";

import type { Entry, Props } from "./entry";

/** An encrypted value, as the journal stores it. */
interface Sealed {
  readonly $sealed: string;
}
/**
 * Values that contain a known secret are encrypted too, but only if the secret has at least this many characters. A shorter
 * secret, such as a port or `root`, would occur in many unrelated values by chance.
 */
const MIN_SECRET_LENGTH = 16;

/** Encrypts single values with AES-256-GCM. The nonce, the tag and the encrypted text are stored. */
export class Seal {
  private constructor(private readonly key: Buffer) {}

  /** Creates the cipher from a key, or from a passphrase and its salt. */
  public static from(secret: Buffer | { readonly passphrase: string; readonly salt: string }): Seal {
    return new Seal(
      Buffer.isBuffer(secret) ? secret : scryptSync(secret.passphrase, Buffer.from(secret.salt, "hex"), 32),
    );
  }

  public encrypt(value: unknown): Sealed {
    const nonce = randomBytes(12);
    const cipher = createCipheriv("aes-256-gcm", this.key, nonce);
    const body = Buffer.concat([cipher.update(JSON.stringify(value ?? null), "utf8"), cipher.final()]);
    return { $sealed: Buffer.concat([nonce, cipher.getAuthTag(), body]).toString("base64") };
  }

  /** Decrypts an encrypted value, and returns an unencrypted value unchanged. @throws Error If the key is wrong. */
  public decrypt(value: unknown): unknown {
    if (!isSealed(value)) return value;
    const bytes = Buffer.from(value.$sealed, "base64");
    const decipher = createDecipheriv("aes-256-gcm", this.key, bytes.subarray(0, 12));
    decipher.setAuthTag(bytes.subarray(12, 28));
    return JSON.parse(
      Buffer.concat([decipher.update(bytes.subarray(28)), decipher.final()]).toString(),
    ) as unknown;
  }
}

function isSealed(value: unknown): value is Sealed {
  return typeof value === "object" && value !== null && "$sealed" in value;
}

function* leaves(value: unknown): Generator<string> {
  if (typeof value === "string") yield value;
  else if (typeof value === "object" && value !== null)
    for (const inner of Object.values(value)) yield* leaves(inner);
}

/** The secret strings seen so far. Used to detect secrets inside values that are not marked as secret. */
export class KnownSecrets {
  private readonly texts = new Set<string>();

  public add(value: unknown): void {
    for (const leaf of leaves(value))
      if (leaf.trim().length >= MIN_SECRET_LENGTH) this.texts.add(leaf.trim());
  }

  public occurIn(value: unknown): boolean {
    for (const leaf of leaves(value)) {
      if (leaf.length < MIN_SECRET_LENGTH) continue;
      for (const known of this.texts) if (leaf.includes(known)) return true;
    }
    return false;
  }
}

/** Returns a copy of an entry in which each property is encrypted if it is marked as secret or contains a known secret. */
export function encryptEntry(entry: Entry, seal: Seal, known: KnownSecrets): Entry {
  const declared = new Set(entry.secrets);
  for (const props of [entry.inputs, entry.outputs])
    for (const [key, value] of Object.entries(props)) if (declared.has(key)) known.add(value);
  const encrypted = (props: Props): Props =>
    Object.fromEntries(
      Object.entries(props).map(([key, value]) => [
        key,
        declared.has(key) || known.occurIn(value) ? seal.encrypt(value) : value,
      ]),
    );
  return { ...entry, inputs: encrypted(entry.inputs), outputs: encrypted(entry.outputs) };
}

/** Returns an entry with its secrets in clear text. */
export function decryptEntry(entry: Entry, seal: Seal): Entry {
  const decrypted = (props: Props): Props =>
    Object.fromEntries(Object.entries(props).map(([key, value]) => [key, seal.decrypt(value)]));
  return { ...entry, inputs: decrypted(entry.inputs), outputs: decrypted(entry.outputs) };
}
