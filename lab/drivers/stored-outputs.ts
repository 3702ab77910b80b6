/**
 * Reads a Pulumi stack's outputs directly from its state file. The Automation API would start the CLI twice to read them, and
 * each start derives the key from the passphrase again, which costs a fifth of the CPU time of a short run.
 *
 * The encryption format: https://github.com/pulumi/pulumi/blob/master/sdk/go/common/resource/config/crypt.go
 */
import { createDecipheriv, pbkdf2 } from "node:crypto";
import { promisify } from "node:util";

import type { OutputMap } from "@pulumi/pulumi/automation";

const ITERATIONS = 1_000_000;
const KEY_BYTES = 32;
const TAG_BYTES = 16;

interface StateFile {
  readonly checkpoint: {
    readonly latest: {
      readonly secrets_providers: { readonly state: { readonly salt: string } };
      readonly resources?: readonly { readonly type: string; readonly outputs?: object }[];
    };
  };
}

/** A cache of the derived encryption keys, indexed by passphrase and salt. */
const keys = new Map<string, Promise<Buffer>>();

/** Returns the decrypted outputs. As in the Pulumi CLI, an output is marked secret only if its entire value is secret. */
export async function storedOutputs(state: string, passphrase: string): Promise<OutputMap> {
  const { secrets_providers: secrets, resources = [] } = (JSON.parse(state) as StateFile).checkpoint.latest;
  const key = await keyOf(passphrase, secrets.state.salt);
  const outputs = resources.find(({ type }) => type === "pulumi:pulumi:Stack")?.outputs ?? {};
  return Object.fromEntries(
    Object.entries(outputs).map(([name, value]) => [
      name,
      { value: parseDecrypted(JSON.stringify(value), key), secret: isSecret(value) },
    ]),
  );
}

function keyOf(passphrase: string, salt: string): Promise<Buffer> {
  const id = JSON.stringify([passphrase, salt]);
  const key = keys.get(id) ?? promisify(pbkdf2)(passphrase, partOf(salt, 1), ITERATIONS, KEY_BYTES, "sha256");
  keys.set(id, key);
  return key;
}

function parseDecrypted(json: string, key: Buffer): unknown {
  return JSON.parse(json, (_, value: unknown) =>
    isSecret(value) ? parseDecrypted(decrypt(value.ciphertext, key), key) : value,
  );
}

function isSecret(value: unknown): value is { readonly ciphertext: string } {
  return typeof value === "object" && value !== null && "ciphertext" in value;
}

/** Decrypts one secret. @param ciphertext - The secret in Pulumi's format, `v1:NONCE:DATA`. */
function decrypt(ciphertext: string, key: Buffer): string {
  const data = partOf(ciphertext, 2);
  const cipher = createDecipheriv("aes-256-gcm", key, partOf(ciphertext, 1)).setAuthTag(
    data.subarray(-TAG_BYTES),
  );
  return Buffer.concat([cipher.update(data.subarray(0, -TAG_BYTES)), cipher.final()]).toString();
}

const partOf = (text: string, index: number): Buffer => Buffer.from(text.split(":")[index] ?? "", "base64");
