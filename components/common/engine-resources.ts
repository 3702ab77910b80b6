/** Asks Pulumi's engine what the program itself cannot see of a resource, such as a provider that a transform has set. */
import * as pulumi from "@pulumi/pulumi";

import { isDefaultProvider } from "./default-provider";
import { reasonOf } from "./errors";
import { log } from "./log";
import { known } from "./run";

/** The function of the engine with which all SDKs read a resource that this run has registered. */
const GET_RESOURCE = "pulumi:pulumi:getResource";

export interface UsedProvider {
  readonly urn: string;
  /** Whether the engine has made the provider from the Pulumi stack's configuration. */
  readonly isDefault: boolean;
}

/** Waits until a resource is registered, and returns its provider. Returns `undefined` if the engine lacks the resource. */
export async function providerOf(resource: pulumi.CustomResource): Promise<UsedProvider | undefined> {
  const resourceUrn = await known(resource.urn);
  try {
    const answer = (await pulumi.runtime.invoke(GET_RESOURCE, { urn: resourceUrn })) as { provider: string };
    // The engine appends the provider's ID to its URN.
    const urn = answer.provider.slice(0, answer.provider.lastIndexOf("::"));
    return { urn, isDefault: isDefaultProvider(urn) };
  } catch (error) {
    // With `--continue-on-error`, the program goes on after the resource's creation has failed.
    void log.debug(`could not read the provider of ${resourceUrn}: ${reasonOf(error)}`);
    return undefined;
  }
}

/** Waits until a resource is registered, and returns whether this run has left it out, as it does after a dependency has failed. */
export async function engineLacks(resource: pulumi.Resource): Promise<boolean> {
  try {
    await pulumi.runtime.invoke(GET_RESOURCE, { urn: await known(resource.urn) });
    return false;
  } catch (error) {
    if (!reasonOf(error).includes("unknown resource")) throw error;
    return true;
  }
}
