/** The DigitalOcean load balancer in front of the Traefik proxies. */
import * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import { BEHIND_BALANCER, CHECK_PATH } from "./proxy";
import type { Site } from "./site";

/** The load balancer settings that come from the arguments of `SwarmIngress`. */
export interface BalancerSettings {
  readonly certificateName: pulumi.Input<string>;
  readonly timeoutSeconds: number;
}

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
      // A client can forge `X-Forwarded-For`, but not the PROXY protocol header.
      enableProxyProtocol: true,
      httpIdleTimeoutSeconds: timeoutSeconds,
      // A new node gets requests after 10 s, and a stopping node keeps getting them for 15 s, so there is always a node in
      // rotation.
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
    opts,
  );
}
