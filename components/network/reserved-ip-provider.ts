/**
 * DigitalOcean's API can answer 404 for a reserved IP that it has just created. The provider reads a new IP only once,
 * at once, and forgets the IP after a 404, although the IP is billed. A retry would only reserve another IP. So reserved
 * IPs get a provider whose rate limit puts a pause between the creation and the read.
 * https://github.com/digitalocean/terraform-provider-digitalocean/issues/1600
 */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { oncePerRun } from "../common/run";
import { runsProviders } from "../surroundings/engine";

/** The first request is sent at once. A droplet takes longer than this pause, so a new cluster loses no time. */
const PAUSE_SECONDS = 10;

/**
 * Returns the provider for a new `ReservedIp`.
 *
 * @param sibling - Another DigitalOcean resource with the same parent.
 * @returns `undefined` if the user has chosen a provider for `sibling`. A copy of that provider could end up in another
 * account, because not all of its settings can be read.
 */
export function reservedIpProvider(sibling: pulumi.CustomResource): pulumi.ProviderResource | undefined {
  const hasUsersProvider = sibling.getProvider("digitalocean:index/reservedIp:ReservedIp") !== undefined;
  return hasUsersProvider || !runsProviders() ? undefined : slowProvider();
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

  return new digitalocean.Provider("digitalocean-swarm-reserved-ips", {
    token: config.getSecret("token"),
    apiEndpoint: endpoint("apiEndpoint"),
    spacesEndpoint: endpoint("spacesEndpoint"),
    httpRetryMax: config.getNumber("httpRetryMax"),
    httpRetryWaitMin: config.getNumber("httpRetryWaitMin"),
    httpRetryWaitMax: config.getNumber("httpRetryWaitMax"),
    requestsPerSecond: 1 / PAUSE_SECONDS,
  });
});
