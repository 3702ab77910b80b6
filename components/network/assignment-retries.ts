/**
 * Repeats the assignment of a reserved IP that DigitalOcean has refused or not completed. That is safe, because an
 * assignment creates nothing that is billed.
 * https://github.com/digitalocean/terraform-provider-digitalocean/issues/1034
 *
 * An assignment that has taken effect is not repeated, because DigitalOcean would refuse it. The next update imports it: see
 * assignment.ts. No other request is repeated. For the provider's other errors, `deploy` adds advice.
 */
import { setTimeout as sleep } from "node:timers/promises";

import * as pulumi from "@pulumi/pulumi";

import { supportsErrorHooks } from "../surroundings/engine";

const MAX_ATTEMPTS = 10;
const PAUSE_MS = 10_000;

/** The provider's errors that pass with time. An error hook gets only their text. */
const TEMPORARY_ERRORS = [
  // The droplet or the IP is still busy.
  /pending event/,
  // The action has failed.
  /unexpected state 'errored'/,
  // The API does not show the new IP yet.
  /\/reserved_ips\/\S+ 404 /,
];

/**
 * Returns the resource options that make Pulumi repeat a `ReservedIpAssignment`. Pulumi CLIs before 3.244 do not pass
 * these errors to a hook, so there the update fails, and the next update repeats the assignment.
 */
export function assignmentRetries(name: string): pulumi.CustomResourceOptions {
  if (!supportsErrorHooks()) return {};

  const hook = new pulumi.ErrorHook(`${name}-assign-again`, async ({ errors }) => {
    if (!isWorthRetrying(errors)) return false;
    await sleep(PAUSE_MS);
    return true;
  });
  return { hooks: { onError: [hook] } };
}

/** @param errors - The error of each attempt so far, newest first. */
export function isWorthRetrying(errors: readonly string[]): boolean {
  const [newest = ""] = errors;
  return errors.length < MAX_ATTEMPTS && TEMPORARY_ERRORS.some(pattern => pattern.test(newest));
}
