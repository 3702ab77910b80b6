/**
 * Handles resources whose creation an update has skipped, because of `--target` or `--exclude`. Such a resource has no ID.
 * Older versions of Pulumi's SDK still resolve the resource's other outputs, to `undefined` or to its inputs.
 */
import * as pulumi from "@pulumi/pulumi";

import { known } from "./run";

/** Returns an output of a resource. The output is unknown, as in a preview, if the resource's creation was skipped. */
export function ifCreated<T>(resource: pulumi.CustomResource, output: pulumi.Output<T>): pulumi.Output<T> {
  return pulumi.runtime.isDryRun() ? output : resource.id.apply(() => output);
}

/** Returns whether this update has skipped the creation of a resource. A preview cannot tell. */
export async function wasSkipped(resource: pulumi.CustomResource): Promise<boolean> {
  return !pulumi.runtime.isDryRun() && (await known(resource.id)) === undefined;
}

/**
 * Returns an output, or its value from the last update if a skipped resource has left the output unknown. Pulumi
 * overwrites the outputs of components and of the Pulumi stack in every update, and other stacks and the CLI read them.
 */
export function orLastValue<T>(
  output: pulumi.Output<T>,
  last: Promise<unknown> | (() => Promise<unknown>),
): pulumi.Output<T> {
  if (pulumi.runtime.isDryRun()) return output;

  const choose = async (): Promise<unknown> => {
    const isKnown = await known(output.apply(() => true));
    if (isKnown) return output;
    const lastValue = await (typeof last === "function" ? last() : last);
    if (lastValue === undefined) return output;
    return (await pulumi.isSecret(output)) ? pulumi.secret(lastValue) : lastValue;
  };
  return pulumi.output(choose()) as pulumi.Output<T>;
}
