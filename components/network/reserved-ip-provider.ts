/**
 * DigitalOcean's API can answer 404 for a reserved IP that it has just created. The provider reads a new IP only once,
 * at once, and forgets the IP after a 404, although the IP is billed. A retry would only reserve another IP. So reserved
 * IPs get a provider whose rate limit puts a pause between the creation and the read.
 * https://github.com/digitalocean/terraform-provider-digitalocean/issues/1600
 */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { providerOf } from "../common/engine-resources";
import { oncePerRun } from "../common/run";

export const IP_PROVIDER = "digitalocean-swarm-reserved-ips";

/** The first request is sent at once. A droplet takes longer than this pause, so a new cluster loses no time. */
const PAUSE_SECONDS = 10;

/**
 * Returns the provider for a `ReservedIp`.
 *
 * @param sibling - Another DigitalOcean resource of the cluster.
 * @returns `undefined` unless `sibling` has the default provider. A copy of a user's provider could end up in another
 * account, because not all of its settings can be read.
 */
export async function reservedIpProvider(
  sibling: pulumi.CustomResource,
): Promise<pulumi.ProviderResource | undefined> {
  return (await providerOf(sibling))?.isDefault ? slowProvider() : undefined;
}

/**
 * Like the default provider, this provider gets the Pulumi stack's configuration, and reads the environment by itself. A
 * token from the environment therefore never reaches the state.
 *
 * The provider has no parent. Pulumi creates a provider whatever `--target` selects, and would fail if it had skipped the
 * creation of the parent.
 */
const slowProvider = oncePerRun(() => {
  const config = new pulumi.Config("digitalocean");
  // For a missing endpoint, the SDK would use this process's environment, which differs from the provider's in an inline
  // program. An Output that resolves to `undefined` prevents that.
  const endpoint = (key: string) => pulumi.output(config.get(key)) as pulumi.Output<string>;

  return new digitalocean.Provider(IP_PROVIDER, {
    token: config.getSecret("token"),
    apiEndpoint: endpoint("apiEndpoint"),
    spacesEndpoint: endpoint("spacesEndpoint"),
    httpRetryMax: config.getNumber("httpRetryMax"),
    httpRetryWaitMin: config.getNumber("httpRetryWaitMin"),
    httpRetryWaitMax: config.getNumber("httpRetryWaitMax"),
    requestsPerSecond: 1 / PAUSE_SECONDS,
  });
});
