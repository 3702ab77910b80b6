/** The DigitalOcean load balancer in front of the Traefik proxies. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { newResourceRetries } from "../../account/retries";
import { replaceBalancerAdvice } from "../../common/advice";
import { UserError } from "../../common/errors";
import { ifCreated } from "../../common/skipped";
import { CHECK_PATH } from "./health-check";
import type { Site } from "./site";
import { BEHIND_BALANCER } from "./traefik";

/** The load balancer settings that come from the arguments of `SwarmIngress`. */
export interface BalancerSettings {
  readonly certificateName: pulumi.Input<string>;
  readonly timeoutSeconds: number;
}

/** Creates the load balancer, which terminates HTTPS and forwards requests to the proxies on the managers. */
export function makeBalancer(
  name: string,
  site: Site,
  { certificateName, timeoutSeconds }: BalancerSettings,
  opts: pulumi.CustomResourceOptions,
): digitalocean.LoadBalancer {
  const target = { targetProtocol: "http", targetPort: BEHIND_BALANCER };
  return new digitalocean.LoadBalancer(
    name,
    {
      region: site.region,
      vpcUuid: site.vpcId,
      dropletTag: site.tag,
      forwardingRules: [
        { entryProtocol: "http", entryPort: 80, ...target },
        { entryProtocol: "https", entryPort: 443, certificateName, ...target },
      ],
      redirectHttpToHttps: true,
      // Pass the client's address with the PROXY protocol, because a client could forge an `X-Forwarded-For` header.
      enableProxyProtocol: true,
      httpIdleTimeoutSeconds: timeoutSeconds,
      // With these settings, the load balancer starts using a new node after 10 s, and stops using a failing node after
      // 15 s. So while one node replaces another, at least one of them receives requests.
      healthcheck: {
        protocol: "http",
        port: BEHIND_BALANCER,
        path: CHECK_PATH,
        checkIntervalSeconds: 5,
        healthyThreshold: 2,
        unhealthyThreshold: 3,
      },
      disableLetsEncryptDnsRecords: true,
    },
    { ...opts, ...newResourceRetries() },
  );
}

/**
 * Returns the load balancer's address. The Output fails if the load balancer has none: Pulumi keeps a load balancer that
 * has failed to start, and the provider accepts that load balancer in the next update.
 */
export function addressOf(balancer: digitalocean.LoadBalancer): pulumi.Output<string> {
  return pulumi.all([ifCreated(balancer, balancer.ip), balancer.urn]).apply(([address, urn]) => {
    if (address) return address;
    throw new UserError(
      `the load balancer has not started, and has no address. No DNS record was changed. ${replaceBalancerAdvice(urn)}`,
    );
  });
}
