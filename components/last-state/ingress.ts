/** Extracts facts about an ingress from the Pulumi state saved by the last update. */
import { type LastLogin, stacksIn } from "./commands";
import { lastStateOf } from "./components";
import { lastState, retainedUrns } from "./read";

/** An A record in the last state. */
export interface LastRecord {
  /** The Pulumi resource name. */
  readonly resource: string;
  readonly zone: string;
  /** The name within the zone, such as `@` or `shop`. */
  readonly name: string;
  readonly fullName: string;
  readonly value: string;
  readonly ttl?: number;
}

/** Returns the DNS records of all ingresses, as this ingress sees them; `undefined` if the state cannot be read. */
export async function lastRecords(ingress: string): Promise<LastRecord[] | undefined> {
  const state = await lastStateOf("ingress", ingress);
  if (state.readError !== undefined) return undefined;

  return state
    .all<{ domain: string; name: string; value: string; ttl: number }>("DnsRecord")
    .map(({ name: resource, outputs: { domain: zone = "", name = "", value = "", ttl } }) => {
      const fullName = name === "@" ? zone : `${name}.${zone}`;
      return { resource, zone, name, fullName, value, ttl };
    });
}

/** Returns the resource names of the DNS records that Pulumi would drop from its state without deleting them. */
export async function releasedRecords(ingress: string): Promise<string[]> {
  const state = await lastStateOf("ingress", ingress);
  const records = state.all("DnsRecord");
  const retained = records.length > 0 ? await retainedUrns(state) : [];
  return records.filter(({ urn }) => retained.includes(urn)).map(({ name }) => name);
}

/** Returns whether a DNS record belongs to any resource in the last state, even a resource of the user's own. */
export const isManagedRecord = async (id: number): Promise<boolean> => (await lastState()).hasId(String(id));

/** Returns the login of the ingress's cluster, and the URLs that the stacks on that cluster had after the last update. */
export async function lastServed(ingress: string): Promise<{ login?: LastLogin; urls: string[] }> {
  const state = await lastStateOf("ingress", ingress);
  const stacks = stacksIn(state);
  // The proxy's stack has the name of its ingress.
  const login = stacks.find(({ namePrefix }) => namePrefix === ingress)?.login;

  const outputs = state.byName<{ services: readonly { urls?: string[] }[] }>("SwarmStack");
  const urls = stacks
    .filter(stack => !login || stack.login?.hostKey === login.hostKey)
    .flatMap(({ namePrefix }) => outputs.get(namePrefix)?.services ?? [])
    .flatMap(service => service.urls ?? []);
  return { login, urls };
}

/** Returns the name of the proxy's stack, if the cluster with this login had an ingress without a load balancer. */
export async function lastDirectProxyOn({ hostKey }: LastLogin): Promise<string | undefined> {
  const state = await lastState();
  // The proxy's stack has the name of its ingress.
  const ingresses = state.byName("SwarmIngress");
  const proxy = stacksIn(state).find(
    stack => ingresses.has(stack.namePrefix) && stack.hostKey?.trim() === hostKey?.trim(),
  );
  return proxy && !state.byName("LoadBalancer").has(proxy.namePrefix) ? proxy.name : undefined;
}

/** Returns whether an ingress had another address after the last update, or lacked a resource with one of these IDs. */
export async function namesHaveMoved(
  ingress: string,
  address: string,
  ids: readonly string[],
): Promise<boolean> {
  const state = await lastStateOf("ingress", ingress);
  const last = state.byName<{ address: string }>("SwarmIngress").get(ingress);
  return last !== undefined && (last.address !== address || !ids.every(id => state.hasId(id)));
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

/** Returns the name of the certificate that the ingress's load balancer has, if there is a load balancer. */
export async function lastBalancerCertificate(ingress: string): Promise<string | undefined> {
  const balancers = (await lastStateOf("ingress", ingress)).byName<{
    forwardingRules: readonly { certificateName?: string }[];
  }>("LoadBalancer");
  return balancers.get(ingress)?.forwardingRules?.find(rule => rule.certificateName)?.certificateName;
}

/** LEGACY: returns the IP of the ingress's load balancer if an earlier version created it without the PROXY protocol. */
export async function balancerWithoutProxyProtocol(ingress: string): Promise<string | undefined> {
  const balancers = (await lastStateOf("ingress", ingress)).byName<{
    ip: string;
    enableProxyProtocol: boolean;
  }>("LoadBalancer");
  const { ip, enableProxyProtocol } = balancers.get(ingress) ?? {};
  return enableProxyProtocol || ip === "" ? undefined : ip;
}

/** Returns the IDs of the droplets that the ingress's firewall names, or `undefined` if the ingress has no firewall yet. */
export async function lastFirewallDroplets(ingress: string): Promise<readonly number[] | undefined> {
  const firewalls = (await lastStateOf("ingress", ingress)).byName<{ dropletIds: number[] }>("Firewall");
  const firewall = firewalls.get(ingress);
  return firewall && (firewall.dropletIds ?? []);
}

export async function lastBalancerAddress(ingress: string): Promise<string | undefined> {
  return (await lastStateOf("ingress", ingress)).byName<{ ip: string }>("LoadBalancer").get(ingress)?.ip;
}

/**
 * Returns the addresses that any ingress has in its DNS records or in its output. These can differ after a failed update.
 * @param hasDns - If false, the records do not count, because Pulumi no longer updates them.
 */
export async function publishedAddresses(hasDns: boolean): Promise<string[]> {
  const state = await lastState();
  const records = hasDns ? state.all<{ value: string }>("DnsRecord") : [];
  return [
    ...records.flatMap(({ outputs }) => outputs.value ?? []),
    ...state.all<{ address: string }>("SwarmIngress").flatMap(({ outputs }) => outputs.address ?? []),
  ];
}

export async function hadIngress(): Promise<boolean> {
  return (await lastState()).all("SwarmIngress").length > 0;
}
