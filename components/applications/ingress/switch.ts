/** Turns the load balancer of a running ingress on or off: announces the interruption, and times the change of the DNS records. */
import { setTimeout as sleep } from "node:timers/promises";

import * as pulumi from "@pulumi/pulumi";

import { log } from "../../common/log";
import { known } from "../../common/run";
import { lastBalancerAddress, publishedAddresses } from "../../last-state/ingress";
import { isProxyUp } from "../../network/url-check";
import { surroundings } from "../../surroundings/surroundings";
import { TTL_SECONDS } from "./dns";
import { CHECK_PATH } from "./health-check";

const PAUSE_MS = 500;
/** A name that no service has. A service could respond with 200 after the route of the health check is gone. */
const CHECK_HOST = "ingress-check.invalid";

/** A change of `loadBalancer` that this update makes, or that a failed update has left unfinished. */
export interface Switch {
  readonly turnsOn: boolean;
  readonly balancerAddress: pulumi.Input<string>;
}

/**
 * Returns whether this update turns the load balancer on or off, or `undefined` if it does neither. The published
 * addresses decide that, because a failed update can leave a load balancer that nobody uses.
 * @param balancerAddress - Undefined if the arguments disable the load balancer.
 */
export async function switchOf(
  ingress: string,
  hasDns: boolean,
  controlAddress: pulumi.Output<string>,
  balancerAddress?: pulumi.Output<string>,
): Promise<Switch | undefined> {
  // Find the address that the sites would have had with the opposite value of `loadBalancer`.
  const oldAddress = await (balancerAddress ? known(controlAddress) : lastBalancerAddress(ingress));
  if (!oldAddress || !(await publishedAddresses(hasDns)).includes(oldAddress)) return undefined;
  return { turnsOn: balancerAddress !== undefined, balancerAddress: balancerAddress ?? oldAddress };
}

/** Returns the warning that says how long a switch interrupts the sites. The seconds are rounded from docs/benchmarks.md. */
export function switchWarning({ turnsOn }: Switch, hasDns: boolean): string {
  const duration = hasDns
    ? `for about ${turnsOn ? 10 : 30} s. The sites' address changes, so visitors whose DNS cache has the old address are cut off for up to ${TTL_SECONDS / 60} minutes more`
    : "until you point their A records to the new address, which `pulumi up` prints, and DNS caches have dropped the old address. Lower the records' TTL beforehand";
  const certificate = turnsOn
    ? "The old address keeps working until all managers have joined and the load balancer is ready with its new certificate"
    : "The proxy also needs a new certificate for each host name, and browsers show a certificate error until the name points to the proxy and the certificate is issued";
  return `turning the load balancer ${turnsOn ? "on" : "off"} interrupts the sites ${duration}. ${certificate}`;
}

/** The deployment of the proxy during a switch. */
export interface ProxyDeployment {
  /** Resolves when the nodes have joined and the firewall is open, so that the deployment can begin. */
  readonly ready: Promise<unknown>;
  /** Resolves to the proxy when the deployment has ended. Its time limit also bounds the wait of the records. */
  readonly ended: Promise<pulumi.Resource>;
}

/**
 * Waits until the DNS records must change, and returns their `dependsOn`. That is when the proxy's health check starts to
 * pass through a new load balancer, or stops passing through the old one.
 *
 * At the start of the deployment, the old address still serves, and keeps serving if the new proxy cannot run. The end is
 * too late: the deployment watches the new tasks for a while, and a proxy without a load balancer requests its certificates
 * as soon as it starts.
 */
export async function untilProxySwitches(
  { turnsOn, balancerAddress }: Switch,
  { ready, ended }: ProxyDeployment,
  parent: pulumi.Resource,
): Promise<pulumi.Resource[]> {
  if (pulumi.runtime.isDryRun()) return [];

  const [address] = await Promise.all([known(balancerAddress), ready]);
  if (!address || !surroundings().makesOptionalRequests) return [await ended];

  void log.info("the DNS records wait for the proxy to switch", parent, undefined, true);
  const done = new AbortController();
  const watch = async (): Promise<never[]> => {
    // The timer must not keep the program alive after Pulumi has given up on the deployment.
    while (!done.signal.aborted && (await isProxyUp(CHECK_HOST, CHECK_PATH, address)) !== turnsOn)
      await sleep(PAUSE_MS, undefined, { ref: false });
    return [];
  };
  return Promise.race([watch(), ended.then(proxy => [proxy])]).finally(() => done.abort());
}
