/**
 * Reads a stack's outputs from its state file. The Automation API starts the CLI twice for them, and each start derives the key from the
 * passphrase again. That is a fifth of the CPU time of a short run.
 *
 * The format: https://github.com/pulumi/pulumi/blob/master/sdk/go/common/resource/config/crypt.go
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

/** The keys by passphrase and salt. */
const keys = new Map<string, Promise<Buffer>>();

/** Returns the outputs in clear text. As with the CLI, only an output that is secret as a whole counts as secret. */
export async function storedOutputs(state: string, passphrase: string): Promise<OutputMap> {
  const { secrets_providers: secrets, resources = [] } = (JSON.parse(state) as StateFile).checkpoint.latest;
  const key = await keyOf(passphrase, secrets.state.salt);
  const outputs = resources.find(({ type }) => type === "pulumi:pulumi:Stack")?.outputs ?? {};
  return Object.fromEntries(
    Object.entries(outputs).map(([name, value]) => [
      name,
      { value: inClear(JSON.stringify(value), key), secret: isSecret(value) },
    ]),
  );
}

function keyOf(passphrase: string, salt: string): Promise<Buffer> {
  const id = JSON.stringify([passphrase, salt]);
  const key = keys.get(id) ?? promisify(pbkdf2)(passphrase, partOf(salt, 1), ITERATIONS, KEY_BYTES, "sha256");
  keys.set(id, key);
  return key;
}

function inClear(json: string, key: Buffer): unknown {
  return JSON.parse(json, (_, value: unknown) =>
    isSecret(value) ? inClear(decrypt(value.ciphertext, key), key) : value,
  );
}

function isSecret(value: unknown): value is { readonly ciphertext: string } {
  return typeof value === "object" && value !== null && "ciphertext" in value;
}

/** @param ciphertext - `v1:NONCE:DATA` */
function decrypt(ciphertext: string, key: Buffer): string {
  const data = partOf(ciphertext, 2);
  const cipher = createDecipheriv("aes-256-gcm", key, partOf(ciphertext, 1)).setAuthTag(
    data.subarray(-TAG_BYTES),
  );
  return Buffer.concat([cipher.update(data.subarray(0, -TAG_BYTES)), cipher.final()]).toString();
}

const partOf = (text: string, index: number): Buffer => Buffer.from(text.split(":")[index] ?? "", "base64");
