import * as pulumi from "@pulumi/pulumi";

import { InvalidArgsError } from "../../../components";
import { readConfig } from "../../../components/program/config";
import { startRecording } from "./mocks";

/** The smallest valid configuration of a stack. */
export const GOOD: Record<string, unknown> = {
  region: "fra1",
  managers: { count: 3 },
  firewall: { sshFrom: ["192.0.2.7/32"] },
};

/** Sets the stack's configuration as the engine hands it over: plain text as it is, the rest as JSON. */
export async function configure(values: Record<string, unknown>): Promise<void> {
  await startRecording();
  pulumi.runtime.setAllConfig(
    Object.fromEntries(
      Object.entries(values)
        .filter(([, value]) => value !== undefined)
        .map(([key, value]) => [
          key.includes(":") ? key : `digitalocean-swarm:${key}`,
          typeof value === "string" ? value : JSON.stringify(value),
        ]),
    ),
  );
}

/** Returns the faults of a configuration, by path. */
export async function faults(values: Record<string, unknown>): Promise<Record<string, string>> {
  await configure(values);
  try {
    readConfig();
  } catch (error) {
    if (!(error instanceof InvalidArgsError)) throw error;
    return Object.fromEntries(error.faults.map(({ path, reason }) => [path, reason]));
  }
  return {};
}

/** A value that is neither a list nor an object. */
export type Leaf = string | number | boolean;

/** Returns the value that `pulumi config set --path` stores: https://github.com/pulumi/pulumi, sdk/go/common/resource/config. */
export function stored(text: string): Leaf {
  if (text === "true" || text === "false") return text === "true";
  if (text.length > 1 && text.startsWith("0")) return text;
  return /^[+-]?\d+$/.test(text) ? Number(text) : text;
}

/** Does what `pulumi config set --path PATH TEXT` does to the program's own keys. */
export function setPath(values: Record<string, unknown>, path: string, text: string): void {
  const steps = [...path.matchAll(/\["([^"]+)"\]|\[(\d+)\]|([^.[\]]+)/g)].map(
    ([, quoted, index, plain]) => quoted ?? (index === undefined ? plain : Number(index)) ?? "",
  );
  let at = values as Record<string | number, unknown>;
  steps.slice(0, -1).forEach((step, i) => {
    at = (at[step] ??= typeof steps[i + 1] === "number" ? [] : {}) as typeof at;
  });
  const last = steps.at(-1) ?? "";
  if (Array.isArray(at) && Number(last) > at.length) throw new Error(`${path}: array index out of range`);
  at[last] = stored(text);
}
