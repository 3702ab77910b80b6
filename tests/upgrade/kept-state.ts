/** The states that released versions left behind, for the tests of upgrades. */
import * as assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";

import type { Deployment } from "@pulumi/pulumi/automation";

import type { StackConfig } from "../../lab/drivers";
import { commitOf, RELEASED, type Version } from "./released-program";

/** The stack's name, which is part of every URN. */
export const KEPT_STACK = "lab";
/** The folder of the states: `COMMIT-CLUSTER.json.gz`. */
export const KEPT_STATES = path.join(__dirname, "states");

/** The state that a released version left behind, and its configuration. */
export interface KeptState {
  readonly config: StackConfig;
  readonly state: Deployment;
}

/** Private keys, join tokens and unlock keys, even in strings that are quoted in other strings. */
const SECRETS =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]+-----END [A-Z ]*PRIVATE KEY-----|SWM(?:TKN|KEY)-[\w/+=-]+/g;
const LINE_ENDS = /\\+n|\s/g;
/** The expiry dates of certificates. The next `up` would renew a certificate that is about to expire. */
const CERTIFICATE_ENDS = /(?<="validityEndTime":")[^"]+/g;
/** The keys that hold paths of the machine that a state was made on. */
const LEFT_OUT = ["sourcePosition", "stackTrace"];

/** Reads all states. Each has a name such as `0.9.0-ingress`. */
export function keptStates(): [name: string, kept: KeptState][] {
  return readdirSync(KEPT_STATES).map(file => {
    const version =
      RELEASED.find(released => file.startsWith(`${commitOf(released)}-`)) ??
      assert.fail(`${file} is the state of no released version`);
    const name = path.basename(file, ".json.gz").replace(commitOf(version), version);
    return [name, JSON.parse(textOf(file)) as KeptState];
  });
}

/** Reads one file as text. */
export function textOf(file: string): string {
  return gunzipSync(readFileSync(path.join(KEPT_STATES, file))).toString();
}

/**
 * Returns a state in the form that is stored. Each secret has the same stand-in everywhere, so the inputs that the program derives
 * from the state's outputs still match the state's inputs. Its certificates never expire.
 */
export function toKeep(kept: KeptState): Buffer {
  const json = JSON.stringify(kept, (key, value: unknown) => (LEFT_OUT.includes(key) ? undefined : value));
  const standIns = new Map<string, string>();
  const harmless = json.replaceAll(CERTIFICATE_ENDS, "2200-01-01T00:00:00Z").replaceAll(SECRETS, secret => {
    const key = secret.replaceAll(LINE_ENDS, "");
    const standIn = standIns.get(key) ?? `secret-${standIns.size + 1}`;
    standIns.set(key, standIn);
    return standIn;
  });
  return gzipSync(harmless, { level: 9 });
}

/** Returns the version in a title that `keptStates` returns. */
export const versionOf = (title: string): Version => title.replace(/-.*/, "") as Version;
