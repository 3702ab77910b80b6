/** Extracts facts about an ingress from the Pulumi state saved by the last update. */
import { lastStateOf } from "./components";
import { lastState } from "./read";

/** Returns the zone of each DNS record, keyed by Pulumi resource name; `undefined` if the state cannot be read. */
export async function zonesOfRecords(
  ingress: string,
): Promise<ReadonlyMap<string, string | undefined> | undefined> {
  const state = await lastStateOf("ingress", ingress);
  const records = [...state.byName<{ domain: string }>("DnsRecord")];
  return state.readError === undefined
    ? new Map(records.map(([name, { domain }]) => [name, domain]))
    : undefined;
}

/** The outputs of a certificate. */
export interface LastCertificate {
  readonly name: string;
  readonly state: string;
  readonly domains: readonly string[];
}

export async function lastCertificate(ingress: string): Promise<Partial<LastCertificate> | undefined> {
  return (await lastStateOf("ingress", ingress)).byName<LastCertificate>("Certificate").get(ingress);
}

/** Returns the IP of the ingress's load balancer if an earlier version created the balancer without the PROXY protocol. */
export async function balancerWithoutProxyProtocol(ingress: string): Promise<string | undefined> {
  const balancers = (await lastStateOf("ingress", ingress)).byName<{
    ip: string;
    enableProxyProtocol: boolean;
  }>("LoadBalancer");
  const { ip, enableProxyProtocol } = balancers.get(ingress) ?? {};
  return enableProxyProtocol || ip === "" ? undefined : ip;
}

export async function lastBalancerAddress(ingress: string): Promise<string | undefined> {
  return (await lastStateOf("ingress", ingress)).byName<{ ip: string }>("LoadBalancer").get(ingress)?.ip;
}

/** Returns the addresses that any ingress has in its DNS records or in its output. These can differ after a failed update. */
export async function publishedAddresses(): Promise<string[]> {
  const state = await lastState();
  return [
    ...state.all<{ value: string }>("DnsRecord").flatMap(({ outputs }) => outputs.value ?? []),
    ...state.all<{ address: string }>("SwarmIngress").flatMap(({ outputs }) => outputs.address ?? []),
  ];
}

export async function hadIngress(): Promise<boolean> {
  return (await lastState()).all("SwarmIngress").length > 0;
}
