/**
 * Hashes what the program registers for each resource that is not part of a release.
 *
 * A full update leaves Pulumi's state as the program has registered it. If a later run finds the same state and
 * registers the same resources, Pulumi has nothing to change in them. That holds whatever the program has based
 * its decisions on, such as a lookup in the account, so `deploy` may then skip those resources.
 */
import { createHash } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

import { known, oncePerRun } from "../../common/run";
import { combinedHash, isRecorded, record } from "../../common/run-record";
import { isOfRelease } from "../../last-state/cluster-hash";

/** These options never make Pulumi change a resource, and some of them differ after the first update. */
const OPTIONS_WITHOUT_EFFECT = ["aliases", "dependsOn", "hooks", "transformations"];

/** The hash of each resource so far. A release's resource has no hash. */
const hashes = oncePerRun((): Promise<string | undefined>[] => []);

/** Records the hash of each resource that the program constructs from now on, if `deploy` runs this update. */
export function recordOtherResources(): void {
  if (!isRecorded() || pulumi.runtime.isDryRun()) return;

  pulumi.runtime.registerStackTransformation(args => {
    // A component has no counterpart that an update could change.
    if (!(args.resource instanceof pulumi.ComponentResource)) hashes().push(recordResource(args));
    return undefined;
  });
}

/** Waits for the inputs of all resources that have been constructed, and returns the hash of those resources. */
export async function hashOfOtherResources(): Promise<string> {
  const resolved: (string | undefined)[] = [];
  // The list grows while this loop waits, if a resource is constructed in an `apply`.
  for (const hash of hashes()) resolved.push(await hash);
  return combinedHash(resolved.filter(hash => hash !== undefined));
}

/** Records and returns a resource's hash, unless the resource is part of a release. */
async function recordResource(args: pulumi.ResourceTransformationArgs): Promise<string | undefined> {
  // Pulumi reports the error of an input that has failed.
  const hash = await hashOf(args).catch(() => "failed");
  if (hash) record({ kind: "resource", hash });
  return hash;
}

async function hashOf({
  type,
  name,
  props,
  opts,
}: pulumi.ResourceTransformationArgs): Promise<string | undefined> {
  // The resource's own URN resolves only after its update, and a release waits for the confirmation.
  const urn = (await known(pulumi.createUrn(name, type, opts.parent))) ?? "";
  if (isOfRelease(urn)) return undefined;

  const { ignoreChanges = [] } = opts;
  const inputs = ignoreChanges.includes("*") ? {} : withoutKeys(props, ignoreChanges);
  const options = withoutKeys(opts, OPTIONS_WITHOUT_EFFECT);
  const registration = await pulumi.runtime.serializeProperties(urn, { urn, inputs, options });
  return createHash("sha256").update(JSON.stringify(registration)).digest("hex");
}

const withoutKeys = (object: object, keys: readonly string[]): object =>
  Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
