import { createHash } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

/** The inputs or outputs of a resource or a provider function. */
export type Values = Record<string, unknown>;

/** Returns hexadecimal digits that look random, but are the same in each run. */
export function digitsOf(seed: string, length: number): string {
  return createHash("sha256").update(seed).digest("hex").slice(0, length);
}

/** Returns a value without the wrappers in which Pulumi passes secrets to mocks. */
export function revealed(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(revealed);
  if (pulumi.runtime.isRpcSecret(value)) return revealed(pulumi.runtime.unwrapRpcSecret(value));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, revealed(item)]));
}
