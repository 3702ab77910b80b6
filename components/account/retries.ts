/**
 * Makes Pulumi repeat the provider's requests that fail for a short time, and that have created nothing. For the provider's
 * other errors, `deploy` adds advice.
 *
 * Pulumi CLIs before 3.244 do not pass these errors to a hook, so there the update fails, and the next update goes on.
 */
import { setTimeout as sleep } from "node:timers/promises";

import * as pulumi from "@pulumi/pulumi";

import { log } from "../common/log";
import { oncePerRun } from "../common/run";
import { supportsErrorHooks } from "../surroundings/engine";
import { namesUnknownResource } from "./unknown-resource";

const MAX_ATTEMPTS = 10;
const PAUSE_SECONDS = 10;

/**
 * The requests that may name a new resource, and that are the first of their operation or can be repeated. An action on a
 * droplet is not listed, because the provider may have created that droplet in the same operation.
 */
const REPEATABLE_REQUESTS = [
  /^POST \S*\/v2\/(droplets|firewalls|load_balancers|certificates)$/,
  /^POST \S*\/v2\/domains\/[^/]+\/records$/,
  /^POST \S*\/v2\/(projects|tags)\/[^/]+\/resources$/,
  /^PUT \S*\/v2\/(firewalls|load_balancers)\/[^/]+$/,
];

/**
 * The errors of a reserved IP's assignment that pass with time. An assignment that has taken effect is not repeated, because
 * DigitalOcean would refuse it. The next update imports it: see network/assignment.ts.
 * https://github.com/digitalocean/terraform-provider-digitalocean/issues/1034
 */
const TEMPORARY_ASSIGNMENT_ERRORS = [
  // The droplet or the IP is still busy.
  /pending event/,
  // The action has failed.
  /unexpected state 'errored'/,
  // The API does not show the new IP yet.
  /\/reserved_ips\/\S+ 404 /,
];

/** Returns whether the provider's error is the refusal of one of these requests, which may name a resource that is too new. */
export function mayNameNewResource(error: string, requests = REPEATABLE_REQUESTS): boolean {
  const [, request = "", status, message = ""] = /\b((?:POST|PUT) \S+): (\d{3}) (.*)/.exec(error) ?? [];
  return requests.some(pattern => pattern.test(request)) && namesUnknownResource(Number(status), message);
}

export function isTemporaryAssignmentError(error: string): boolean {
  return (
    TEMPORARY_ASSIGNMENT_ERRORS.some(pattern => pattern.test(error)) ||
    mayNameNewResource(error, [/\/actions$/])
  );
}

/**
 * @param errors - The error of each attempt so far, newest first. An error hook gets only their text.
 * @param isTemporary - Returns whether an error passes with time.
 */
export function isWorthRetrying(errors: readonly string[], isTemporary: (error: string) => boolean): boolean {
  return errors.length < MAX_ATTEMPTS && isTemporary(errors[0] ?? "");
}

/** Returns the options for a resource whose request names another resource, which the same update may have created. */
export const newResourceRetries = oncePerRun(() =>
  retries("repeat-refused-request", mayNameNewResource, "DigitalOcean does not know a new resource yet"),
);

/** Returns the options for a `ReservedIpAssignment`. */
export function assignmentRetries(name: string): pulumi.CustomResourceOptions {
  return retries(
    `${name}-assign-again`,
    isTemporaryAssignmentError,
    "DigitalOcean has not assigned the IP yet",
  );
}

function retries(
  hookName: string,
  isTemporary: (error: string) => boolean,
  reason: string,
): pulumi.CustomResourceOptions {
  if (!supportsErrorHooks()) return {};

  const hook = new pulumi.ErrorHook(hookName, async ({ name, errors }) => {
    if (!isWorthRetrying(errors, isTemporary)) return false;
    if (errors.length === 1)
      void log.info(
        `${name}: ${reason}, so the request is repeated for up to ${(MAX_ATTEMPTS - 1) * PAUSE_SECONDS} s. Pulumi reports the refused attempts as errors, even if the update succeeds`,
      );
    await sleep(PAUSE_SECONDS * 1000);
    return true;
  });
  return { hooks: { onError: [hook] } };
}
