import type { ApiClient } from "../client";
import { type Props, text, texts } from "./entry";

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
  readonly tags: readonly string[];
  readonly vpc_uuid: string;
}
interface Tag {
  readonly resources: { readonly droplets: { readonly count: number } };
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
    "digitalocean:index/getTag:getTag": async ({ name }) => {
      const { tag } = await api.call<{ tag: Tag }>("GET", `tags/${text(name) ?? ""}`);
      return { dropletsCount: tag.resources.droplets.count };
    },
    "digitalocean:index/getDroplets:getDroplets": async ({ filters }) => {
      const [tags] = (filters ?? []) as { readonly values: unknown }[];
      const droplets = await api.list<Droplet>("droplets", "droplets");
      return {
        droplets: droplets
          .filter(droplet => !tags || texts(tags.values).some(tag => droplet.tags.includes(tag)))
          .map(({ vpc_uuid: vpcUuid, ...droplet }) => ({ ...droplet, vpcUuid })),
      };
    },
  };
}
