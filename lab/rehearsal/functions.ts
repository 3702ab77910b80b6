import type { ApiClient } from "../client";
import { type Props, text } from "./entry";

/** Answers a call of a provider's function. */
export type Function = (inputs: Props) => Promise<Props>;

interface Vpc {
  readonly id: string;
  readonly name: string;
  readonly region: string;
  readonly ip_range: string;
  readonly default: boolean;
}
interface Droplet {
  readonly vpc_uuid: string;
  readonly volume_ids: readonly string[];
}

/** Returns the functions of `@pulumi/digitalocean` that the program calls, by token. */
export function functions(api: ApiClient): Record<string, Function> {
  return {
    "digitalocean:index/getVpc:getVpc": async ({ id, region }) => {
      const [found] = text(id)
        ? [(await api.call<{ vpc: Vpc }>("GET", `vpcs/${text(id) ?? ""}`)).vpc]
        : (await api.list<Vpc>("vpcs", "vpcs")).filter(one => one.default && one.region === region);
      if (!found)
        throw new Error(`Error retrieving VPC: unable to find default VPC in ${String(region)} region`);
      const { ip_range: ipRange, ...vpc } = found;
      return { ...vpc, ipRange };
    },
    "digitalocean:index/getDroplets:getDroplets": async () => ({
      droplets: (await api.list<Droplet>("droplets", "droplets")).map(one => ({
        ...one,
        vpcUuid: one.vpc_uuid,
        volumeIds: one.volume_ids,
      })),
    }),
    "digitalocean:index/getTag:getTag": ({ name }) => api.call<Props>("GET", `tags/${text(name) ?? ""}`),
    "digitalocean:index/getSizes:getSizes": async () => ({ sizes: await api.list("sizes", "sizes") }),
    "digitalocean:index/getImage:getImage": async ({ id, slug }) => {
      const found = await api.find<{ image: Props }>(`images/${text(slug) ?? String(id)}`);
      if (!found) throw new Error("image not found");
      return { ...found.image, minDiskSize: found.image.min_disk_size };
    },
    "digitalocean:index/getAccount:getAccount": async () => {
      const { account } = await api.call<{ account: Props }>("GET", "account");
      return { status: account.status, dropletLimit: account.droplet_limit };
    },
    "digitalocean:index/getReservedIp:getReservedIp": async ({ ipAddress }) => {
      const found = await api.find<{ reserved_ip: { region: Props } }>(
        `reserved_ips/${text(ipAddress) ?? ""}`,
      );
      return { region: found?.reserved_ip.region.slug };
    },
  };
}
