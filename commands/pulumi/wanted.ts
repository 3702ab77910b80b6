/** Reads the settings of the desired cluster from the stack's configuration. */
import { CLUSTER } from "../../components/cluster/table";
import type { SwarmIngressArgs } from "../../components/ingress/args";
import { DEFAULT_IMAGE, DEFAULT_SIZE } from "../../components/nodes/args";
import type { Config } from "./config";

/** The settings that `doctor` checks before a cluster exists. A field is missing if its value is not known. */
export interface Wanted {
  /** DigitalOcean's API token. Secret. */
  readonly token?: string;
  readonly endpoint?: string;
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

interface Machine {
  readonly size?: string;
  readonly image?: string | number;
}

interface Pool extends Machine {
  readonly count?: number | string;
  readonly reservedIps?: boolean;
  readonly volumes?: object;
  readonly nodes?: Readonly<Record<string, Machine>>;
}

/**
 * Reads the cluster's settings from the stack's configuration. Recognises the keys used by this package's own Pulumi program
 * and by the template of earlier releases, whatever project name they are prefixed with.
 */
export function parseSettings(config: Config, env: NodeJS.ProcessEnv = process.env): Wanted {
  const settings: Readonly<Record<string, unknown>> = Object.fromEntries(
    Object.entries(config)
      .filter(([key]) => !key.startsWith("digitalocean:"))
      .map(([key, { value }]) => [key.slice(key.indexOf(":") + 1), value]),
  );

  const workers = (settings.workers ?? {}) as Readonly<Record<string, unknown>>;
  const pools = [settings.managers, ...Object.values(workers)].filter(
    (pool): pool is Pool => typeof pool === "object" && pool !== null,
  );
  const firewall = settings.firewall as { readonly sshFrom?: readonly string[] } | undefined;

  // Only the Pulumi program that ships with this package has a `managers` config key, and it treats a missing `sshFrom` as
  // an empty list. Other programs may set the addresses in code, so for them a missing `sshFrom` means "unknown".
  const sshFrom = firewall?.sshFrom ?? settings.sshFrom ?? (settings.managers === undefined ? undefined : []);
  return {
    token:
      text(config["digitalocean:token"]?.value) ?? env.DIGITALOCEAN_TOKEN ?? env.DIGITALOCEAN_ACCESS_TOKEN,
    endpoint: text(config["digitalocean:apiEndpoint"]?.value) ?? env.DIGITALOCEAN_API_URL,
    region: text(settings.region)?.trim().toLowerCase(),
    name: text(settings.name)?.trim() ?? "swarm",
    sizes: distinctSlugs(pools, "size", DEFAULT_SIZE),
    images: distinctSlugs(pools, "image", DEFAULT_IMAGE),
    droplets: countNodes(pools),
    managers: countNodes(pools.filter(pool => pool === settings.managers)),
    extras: {
      ...(pools.some(({ volumes }) => volumes) && { volumes: "block_storage" }),
      ...(settings.ingress ? ingressScopes(settings.ingress) : {}),
    },
    reservedIps:
      countNodes(pools.filter(pool => pool.reservedIps)) +
      (settings.reservedIp || settings.controlEndpoint === "firstManager" ? 0 : 1),
    sshFrom: sshFrom === undefined ? undefined : [sshFrom].flat().flatMap(parseCidrRanges),
    ssh: settings.ssh ?? {},
  };
}

/** Returns the token scopes that an ingress needs, by the API path of each resource type. */
function ingressScopes(ingress: Partial<SwarmIngressArgs>): Wanted["extras"] {
  const { loadBalancer, certificate, dns, domain = ingress.domains?.[0] } = ingress;
  const hasBalancer = String(loadBalancer) !== "false";
  return {
    ...(hasBalancer && { load_balancers: "load_balancer" }),
    ...(hasBalancer && !certificate && { certificates: "certificate" }),
    ...(dns !== "elsewhere" && domain && { [`domains/${encodeURIComponent(domain)}/records`]: "domain" }),
  };
}

/** Returns the distinct size or image slugs of all nodes, normalised as the Pulumi program normalises them. */
function distinctSlugs(pools: readonly Pool[], key: keyof Machine, byDefault: string): string[] {
  const slugs = pools.flatMap(pool => [
    pool[key] ?? byDefault,
    ...Object.values(pool.nodes ?? {}).flatMap(node => node[key] ?? []),
  ]);
  return [
    ...new Set((slugs.length > 0 ? slugs : [byDefault]).map(slug => String(slug).trim().toLowerCase())),
  ];
}

function countNodes(pools: readonly Pool[]): number {
  return pools.reduce((sum, { count = 0 }) => sum + Number(count), 0);
}

/** Normalises CIDR ranges as the Pulumi program does: a single address becomes a range with only that address. */
function parseCidrRanges(written: unknown): string[] {
  const normalize = CLUSTER.firewall.keys?.sshFrom?.each?.normalize ?? String;
  return String(written)
    .split(",")
    .map(range => normalize(range.trim()));
}

function text(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}
