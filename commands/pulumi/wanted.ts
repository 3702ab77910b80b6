/** Derives from the settings what the desired cluster needs of a DigitalOcean account. */
import { DEFAULT_IMAGE, DEFAULT_SIZE } from "../../components/nodes/args";
import type { Settings } from "../../components/program/settings";
import { DEFAULT_CLUSTER_NAME } from "../../components/program/table";

/** The settings that `doctor` checks before a cluster exists. A field is missing if its value is not known. */
export interface Wanted {
  /** The cluster's name. */
  readonly name: string;
  readonly region?: string;
  readonly sizes: readonly string[];
  readonly images: readonly string[];
  /** The number of droplets to create; 0 if the cluster exists. */
  readonly droplets: number;
  /** The number of managers among the droplets to create. */
  readonly managers: number;
  /** Maps the API path of each optional resource type that this cluster uses to the token scope required to create it. */
  readonly extras: Readonly<Record<string, string>>;
  /** The number of reserved IPs to create for a new cluster. */
  readonly reservedIps: number;
  readonly sshFrom?: readonly string[];
  readonly ssh: {
    readonly publicKey?: string;
    readonly privateKey?: string;
    readonly existingKey?: string;
    readonly proxy?: object;
  };
}

type Pool = Partial<NonNullable<Settings["workers"]>[string]>;

/** Returns what the cluster of these settings needs. */
export function wantedBy(settings: Settings): Wanted {
  const { name = DEFAULT_CLUSTER_NAME, region, managers, workers = {}, ingress, ssh = {} } = settings;
  const managerPools: Pool[] = managers ? [managers] : [];
  const pools = [...managerPools, ...Object.values<Pool>(workers)];

  return {
    region,
    name,
    sizes: distinctSlugs(pools, "size", DEFAULT_SIZE),
    images: distinctSlugs(pools, "image", DEFAULT_IMAGE),
    droplets: countNodes(pools),
    managers: countNodes(managerPools),
    extras: {
      ...(pools.some(({ volumes }) => volumes) && { volumes: "block_storage" }),
      ...(ingress && ingressScopes(ingress)),
    },
    reservedIps:
      countNodes(pools.filter(pool => pool.reservedIps)) +
      (settings.reservedIp || settings.controlEndpoint === "firstManager" ? 0 : 1),
    // Only this package's program has the key `managers`. Another program may set the addresses in its code, so they are
    // unknown.
    sshFrom: settings.firewall?.sshFrom ?? settings.sshFrom ?? (managers && []),
    ssh,
  };
}

/** Returns the token scopes that an ingress needs, by the API path of each resource type. */
function ingressScopes(ingress: NonNullable<Settings["ingress"]>): Wanted["extras"] {
  const { loadBalancer = true, certificate, dns, domain = ingress.domains?.[0] } = ingress;
  return {
    ...(loadBalancer && { load_balancers: "load_balancer" }),
    ...(loadBalancer && !certificate && { certificates: "certificate" }),
    ...(dns !== "elsewhere" && domain && { [`domains/${encodeURIComponent(domain)}/records`]: "domain" }),
  };
}

/** Returns the distinct size or image slugs of all nodes. */
function distinctSlugs(pools: readonly Pool[], key: "size" | "image", byDefault: string): string[] {
  const slugs = pools.flatMap(pool => [
    pool[key] ?? byDefault,
    ...Object.values(pool.nodes ?? {}).flatMap(node => node[key] ?? []),
  ]);
  return [...new Set(slugs.length > 0 ? slugs.map(String) : [byDefault])];
}

function countNodes(pools: readonly Pool[]): number {
  return pools.reduce((sum, { count = 0 }) => sum + count, 0);
}
