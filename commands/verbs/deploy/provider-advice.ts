/**
 * Adds advice to the errors of DigitalOcean's provider, which the Pulumi program never sees. docs/troubleshooting.md has
 * the same advice for `pulumi up`. The errors have no codes, so they are recognized by their text.
 */
import { createHash } from "node:crypto";

import type { EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";

import { addStackFlag, replaceBalancerAdvice } from "../../../components/common/advice";
import { REFRESH_GROWN_VOLUMES } from "../../../components/nodes/grown-volumes";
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
/** After these errors, a resource may exist that Pulumi does not know. A request can take effect despite a server error. */
const CREATION_IS_UNCERTAIN = [NOT_FOUND_AFTER_CREATION, /POST \S+(?<!\/actions): 5\d\d /];

const ORPHANS = "`digitalocean-swarm orphans`";
const RUN_AGAIN = "run `pulumi up` again";

/** What DigitalOcean's control panel calls each type of resource. */
const NOUNS: Readonly<Record<string, string>> = {
  Certificate: "certificate",
  DnsRecord: "DNS record",
  Droplet: "droplet",
  Firewall: "firewall",
  LoadBalancer: "load balancer",
  Tag: "tag",
  Volume: "block volume",
  Vpc: "VPC",
};

/** The first rule that matches applies. */
const RULES: readonly Rule[] = [
  {
    types: ["ReservedIp"],
    errors: CREATION_IS_UNCERTAIN,
    advice: () =>
      `DigitalOcean may have reserved an IP that Pulumi does not know, and bills that IP. ${ORPHANS} lists the unassigned IPs. Delete the new IP, and then ${RUN_AGAIN}`,
  },
  {
    types: ["ReservedIp", "ReservedIpAssignment"],
    errors: [/pending event/, /unexpected state 'errored'/],
    advice: () =>
      "DigitalOcean is still busy with the reserved IP or its droplet. In a minute, run `pulumi up`",
  },
  {
    types: ["ReservedIpAssignment"],
    errors: [NOT_FOUND_AFTER_CREATION, /(GET|POST) \S+ 5\d\d /],
    advice: () =>
      `DigitalOcean may have assigned the IP without Pulumi's knowledge. That leaves nothing for ${ORPHANS} to find, because the next update adopts the assignment. In a minute, run \`pulumi up\``,
  },
  {
    types: ["ReservedIpAssignment"],
    errors: [/ 422 .*already/],
    advice: () =>
      `The droplet already has a reserved IP. Run \`pulumi up\` again: if that is the right IP, the update adopts the assignment. If the error returns, unassign the droplet's reserved IP in the control panel, which interrupts all connections to that IP. Then repeat the update`,
  },
  {
    types: ["SshKey"],
    errors: CREATION_IS_UNCERTAIN,
    advice: step =>
      `DigitalOcean may have added the key without Pulumi's knowledge, and ${ORPHANS} lists no keys. ${deleteKeyAdvice(step)}`,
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
    types: ["Droplet", "Volume"],
    errors: [/pending event/],
    advice: () => "DigitalOcean is still busy with an earlier request. In a minute, run `pulumi up`",
  },
  {
    types: ["Volume"],
    errors: [/Error resizing volume.* 422 /, /can only be expanded/],
    advice: () =>
      `If the block volume was grown outside of Pulumi, run ${REFRESH_GROWN_VOLUMES}. Then ${RUN_AGAIN}`,
  },
  // The provider repeats a request after a server error. If the first request has taken effect, the second is refused.
  {
    types: ["Droplet"],
    errors: [/volume allocations/],
    advice: () =>
      `A block volume is attached to another droplet. Delete that droplet if ${ORPHANS} lists it. Otherwise unmount and detach the volume. Then ${RUN_AGAIN}`,
  },
  {
    types: ["Volume", "LoadBalancer"],
    errors: [/Error creating .*(already exists|unique)/],
    advice: step =>
      `Your account already has ${describe(step)}. If a failed request has left that resource, ${ORPHANS} lists it. Delete the leftover resource, and then ${RUN_AGAIN}`,
  },
  {
    types: ["Droplet", "Volume", "LoadBalancer"],
    errors: CREATION_IS_UNCERTAIN,
    advice: step =>
      `${mayBeLeft(step)} That resource is billed. Find it with ${ORPHANS}, delete it, and then ${RUN_AGAIN}`,
  },
  {
    types: ["Firewall"],
    errors: CREATION_IS_UNCERTAIN,
    advice: step =>
      `${mayBeLeft(step)} That firewall would keep its ports open after you close them in the cluster's firewall. Find it with ${ORPHANS}, delete it, and then ${RUN_AGAIN}`,
  },
  {
    types: ["Vpc", "DnsRecord", "Certificate"],
    errors: CREATION_IS_UNCERTAIN,
    advice: step =>
      `${mayBeLeft(step)} That resource is free, so ${ORPHANS} does not list it, but it can block the next update. Delete it in the control panel, and then ${RUN_AGAIN}`,
  },
  {
    types: ["Tag"],
    errors: CREATION_IS_UNCERTAIN,
    advice: step =>
      `${mayBeLeft(step)} A tag is free and harmless, so ${ORPHANS} does not list it. Run \`pulumi up\` again`,
  },
  {
    types: ["ProjectResources"],
    errors: CREATION_IS_UNCERTAIN,
    advice: () =>
      `DigitalOcean may have moved the resources to the project. That leaves nothing for ${ORPHANS} to find. Run \`pulumi up\` again`,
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

    const type = shortTypeOf(step);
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

const shortTypeOf = ({ type }: StepEventMetadata): string => type.slice(type.lastIndexOf(":") + 1);

const inputOf = (step: StepEventMetadata, key: string): string => String(step.new?.inputs[key]);

/** Names a step's resource as the control panel does, with the name that Pulumi has generated. */
function describe(step: StepEventMetadata): string {
  return `the ${NOUNS[shortTypeOf(step)] ?? "resource"} ${inputOf(step, "name")}`;
}

function mayBeLeft(step: StepEventMetadata): string {
  return `DigitalOcean may have created ${describe(step)}, which Pulumi does not know.`;
}

function deleteKeyAdvice(step: StepEventMetadata): string {
  return `Run \`doctl compute ssh-key delete ${fingerprintOf(step)}\`. Then run \`pulumi up\` again`;
}

/** Returns the MD5 fingerprint by which DigitalOcean identifies the key of an `SshKey`. */
function fingerprintOf(step: StepEventMetadata): string {
  const [, base64] = inputOf(step, "publicKey").split(/\s+/);
  // Pulumi hides a public key that is a secret.
  if (base64 === undefined) return "FINGERPRINT";
  return createHash("md5")
    .update(base64, "base64")
    .digest("hex")
    .replace(/..(?!$)/g, "$&:");
}
