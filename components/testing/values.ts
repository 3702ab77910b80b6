import { createHash } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

/** The inputs or outputs of a resource or a provider function. */
export type Values = Record<string, unknown>;

/** Returns hexadecimal digits that look random, but are the same in each run. */
export function digitsOf(seed: string, length: number): string {
  return createHash("sha256").update(seed).digest("hex").slice(0, length);
}

/** Returns a UUID that looks random, but is the same in each run. */
export function uuidOf(seed: string): string {
  return digitsOf(seed, 32).replace(/^(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}

/** The type and the key's length, with which each Ed25519 key begins: https://www.rfc-editor.org/rfc/rfc8709#section-4 */
const ED25519_HEADER = Buffer.from("\0\0\0\x0bssh-ed25519\0\0\0\x20");

/** Returns a public key in OpenSSH format that is the same in each run. */
export function publicKeyOf(seed: string): string {
  const key = Buffer.concat([ED25519_HEADER, Buffer.from(digitsOf(seed, 64), "hex")]);
  return `ssh-ed25519 ${key.toString("base64")}`;
}

/** Returns a value without the wrappers in which Pulumi passes secrets to mocks. */
export function revealed(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(revealed);
  if (pulumi.runtime.isRpcSecret(value)) return revealed(pulumi.runtime.unwrapRpcSecret(value));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, revealed(item)]));
}
