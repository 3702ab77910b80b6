/**
 * Adds advice to the errors of DigitalOcean's provider, which the Pulumi program never sees. docs/troubleshooting.md has
 * the same advice for `pulumi up`. The errors have no codes, so they are recognized by their text.
 */
import { createHash } from "node:crypto";

import type { EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";

import { addStackFlag, replaceBalancerAdvice } from "../../../components/common/advice";
import { announcedStack } from "../../common/print";
import { isInPackage } from "./urns";

interface Rule {
  /** The last part of each resource type that the rule applies to. */
  readonly types: readonly string[];
  readonly errors: readonly RegExp[];
  readonly advice: (step: StepEventMetadata) => string;
}

/** The provider has created a resource, did not find the resource afterwards, and has forgotten it. */
const NOT_FOUND_AFTER_CREATION = /nil state/;
/** The provider repeats a request after a server error, even if the request has taken effect. */
const CREATION_WAS_REPEATED = [/POST \S+ 5\d\d /, /Error creating .*(already|unique|volume allocations)/];

/** The first rule that matches applies. */
const RULES: readonly Rule[] = [
  {
    types: ["ReservedIp"],
    errors: [NOT_FOUND_AFTER_CREATION, /POST \S+\/reserved_ips: 5\d\d /],
    advice: () =>
      "DigitalOcean may have reserved an IP that Pulumi does not know, and bills that IP. `digitalocean-swarm orphans` lists the unassigned IPs. Delete the new IP, and then run `pulumi up` again",
  },
  {
    types: ["ReservedIp", "ReservedIpAssignment"],
    errors: [/pending event/, /unexpected state 'errored'/, NOT_FOUND_AFTER_CREATION],
    advice: () =>
      "DigitalOcean is still busy with the reserved IP or its droplet. In a minute, run `pulumi up`",
  },
  {
    types: ["SshKey"],
    errors: [NOT_FOUND_AFTER_CREATION],
    advice: step =>
      `DigitalOcean has added the key, but Pulumi does not know the key. ${deleteKeyAdvice(step)}`,
  },
  {
    types: ["SshKey"],
    errors: [/already in use/],
    advice: step =>
      `If you have set \`ssh.publicKey\`, remove it, and set \`ssh.existingKey\` to ${fingerprintOf(step)}. Otherwise a failed update has left the key in your account. ${deleteKeyAdvice(step)}`,
  },
  {
    types: ["Droplet"],
    errors: [/to become ready/, /did not exist while updating/],
    advice: () => "The droplet has not started, or no longer exists. Run `pulumi up --refresh`",
  },
  {
    types: ["Droplet"],
    errors: [/(state|become) 'Not Found'/],
    advice: () =>
      "DigitalOcean is still deleting the droplet, or has deleted it already. In a minute, run `pulumi up --refresh`",
  },
  {
    types: ["LoadBalancer"],
    errors: [/to become active/],
    advice: ({ urn }) => `The load balancer has not started, but is billed. ${replaceBalancerAdvice(urn)}`,
  },
  {
    types: ["Droplet", "Volume", "LoadBalancer"],
    errors: [NOT_FOUND_AFTER_CREATION, ...CREATION_WAS_REPEATED],
    advice: () =>
      "DigitalOcean may have created a resource that Pulumi does not know, and bills that resource. Check with `digitalocean-swarm orphans`, and then run `pulumi up` again",
  },
];

/** Follows the steps of one run of Pulumi, so that advice can name the resource whose step has failed. */
export class ProviderAdvice {
  private readonly steps = new Map<string, StepEventMetadata>();

  public onEvent({ resourcePreEvent }: EngineEvent): void {
    const step = resourcePreEvent?.metadata;
    if (step?.type.startsWith("digitalocean:") && isInPackage(step.urn)) this.steps.set(step.urn, step);
  }

  /** Returns a resource's error followed by advice. Returns the error unchanged if there is no advice for it. */
  public addTo(urn: string, error: string): string {
    const step = this.steps.get(urn);
    if (!step) return error;

    const type = step.type.slice(step.type.lastIndexOf(":") + 1);
    const rule = RULES.find(
      ({ types, errors }) => types.includes(type) && errors.some(text => text.test(error)),
    );
    return rule ? `${causeOf(error)}\n${addStackFlag(rule.advice(step), announcedStack())}` : error;
  }
}

/** Removes the wrapping of a provider's error. Pulumi reports such an error twice, each time in another wrapping. */
function causeOf(error: string): string {
  return error
    .replace(/^.*(?:sdk\.helper_schema:|\berrors? occurred:\s*\*) /s, "")
    .replace(/: provider=\S+\s*$/, "")
    .trim();
}

function deleteKeyAdvice(step: StepEventMetadata): string {
  return `Run \`doctl compute ssh-key delete ${fingerprintOf(step)}\`. Then run \`pulumi up\` again`;
}

/** Returns the MD5 fingerprint by which DigitalOcean identifies the key of an `SshKey`. */
function fingerprintOf(step: StepEventMetadata): string {
  const [, base64] = String(step.new?.inputs.publicKey).split(/\s+/);
  // Pulumi hides a public key that is a secret.
  if (base64 === undefined) return "FINGERPRINT";
  return createHash("md5")
    .update(base64, "base64")
    .digest("hex")
    .replace(/..(?!$)/g, "$&:");
}
