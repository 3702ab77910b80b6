/** Detects whether anything but a release has changed a state. The CLI uses this file too, so it must not load Pulumi's SDK. */
import { createHash } from "node:crypto";

import type { ExportedState } from "./state";

/** The type begins with the stack, which excludes the ingress's proxy. */
const IN_STACK = "::digitalocean-swarm:index:SwarmStack$command:";
const RELEASE_SUFFIXES = ["-stack-scripts", "-stack-mounts", "-stack-deploy"];

/** The values for `--target` that select the resources of a release. */
export const RELEASE_TARGETS = RELEASE_SUFFIXES.map(suffix => `urn:pulumi:*::*${IN_STACK}*:*::*${suffix}`);

/** Returns whether a resource is among those that change with each release of a Docker stack. */
export const isOfRelease = (urn: string): boolean =>
  urn.includes(IN_STACK) && RELEASE_SUFFIXES.some(suffix => urn.endsWith(suffix));

/** Returns a hash of the resources, or `undefined` if Pulumi has work to do even with an unchanged program. */
export function clusterHash({ resources = [], pending_operations = [] }: ExportedState): string | undefined {
  const hasWork = resources.some(resource =>
    [
      resource.delete,
      resource.taint,
      resource.pendingReplacement,
      resource.initErrors?.length,
      needsRenewal(resource.outputs),
    ].some(Boolean),
  );
  if (hasWork || pending_operations.length > 0) return undefined;

  // Skip components (which have no ID) and providers. A resource that changes with each release adds only its URN.
  const versions = resources
    .filter(({ urn, id }) => id && !urn.includes("::pulumi:providers:"))
    .map(({ urn, id, modified, protect }) =>
      isOfRelease(urn) ? urn : [urn, id, modified, protect].join(" "),
    );
  return createHash("sha256").update(versions.sort().join("\n")).digest("hex");
}

function needsRenewal(certificate: { validityEndTime?: string; earlyRenewalHours?: number } = {}): boolean {
  const { validityEndTime = "", earlyRenewalHours = 0 } = certificate;
  return Date.parse(validityEndTime) - earlyRenewalHours * 3_600_000 <= Date.now();
}
