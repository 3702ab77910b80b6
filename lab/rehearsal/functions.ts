import type { ApiClient } from "../client";
import { asString, type Props } from "./entry";

/** Implements a provider function, such as `getVpc`. */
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

/** Returns implementations of the `@pulumi/digitalocean` functions that the program calls, indexed by Pulumi's token. */
export function functions(api: ApiClient): Record<string, Function> {
  return {
    "digitalocean:index/getVpc:getVpc": async ({ id, region }) => {
      const [found] = asString(id)
        ? [(await api.call<{ vpc: Vpc }>("GET", `vpcs/${asString(id) ?? ""}`)).vpc]
        : (await api.list<Vpc>("vpcs", "vpcs")).filter(vpc => vpc.default && vpc.region === region);
      if (!found)
        throw new Error(`Error retrieving VPC: unable to find default VPC in ${String(region)} region`);
      const { ip_range: ipRange, ...vpc } = found;
      return { ...vpc, ipRange };
    },
    "digitalocean:index/getDroplets:getDroplets": async ({ gpus }) => ({
      droplets: (await api.list<Droplet>(gpus ? "droplets?type=gpus" : "droplets", "droplets")).map(
        droplet => ({
          ...droplet,
          vpcUuid: droplet.vpc_uuid,
          volumeIds: droplet.volume_ids,
        }),
      ),
    }),
    "digitalocean:index/getTag:getTag": ({ name }) => api.call<Props>("GET", `tags/${asString(name) ?? ""}`),
    "digitalocean:index/getSizes:getSizes": async () => ({ sizes: await api.list("sizes", "sizes") }),
    "digitalocean:index/getImage:getImage": async ({ id, slug }) => {
      const found = await api.find<{ image: Props }>(`images/${asString(slug) ?? String(id)}`);
      if (!found) throw new Error("image not found");
      return { ...found.image, minDiskSize: found.image.min_disk_size };
    },
    "digitalocean:index/getAccount:getAccount": async () => {
      const { account } = await api.call<{ account: Props }>("GET", "account");
      return { status: account.status, dropletLimit: account.droplet_limit };
    },
    "digitalocean:index/getReservedIp:getReservedIp": async ({ ipAddress }) => {
      const found = await api.find<{ reserved_ip: { region: Props } }>(
        `reserved_ips/${asString(ipAddress) ?? ""}`,
      );
      return { region: found?.reserved_ip.region.slug };
    },
  };
}
