import { isDeepStrictEqual } from "node:util";

import { type ApiClient, POLL_MS, RequestFailed } from "../client";
import { messageOf } from "../engine/errors";
import { waitFor } from "../engine/wait";
import { asString, type Handler, type Props, strings } from "./entry";
import { Unsupported } from "./unsupported";

interface Droplet {
  readonly id: number;
  readonly status: string;
  readonly vpc_uuid: string;
  readonly tags: readonly string[];
  readonly volume_ids: readonly string[];
  readonly networks: { readonly v4: readonly Address[]; readonly v6?: readonly Address[] };
}
interface Address {
  readonly ip_address: string;
  readonly type: string;
}

/** How many consecutive 404 responses for a new droplet the DigitalOcean provider tolerates before it fails. */
const NOT_FOUND_CHECKS = 120;
/** How long the provider waits for a deleted droplet to disappear from the API, in ms. */
const DELETION_MS = 60_000;

/** Handles `digitalocean:index/droplet:Droplet`. */
export function droplet(api: ApiClient): Handler {
  const find = async (id: string) => (await api.find<{ droplet: Droplet }>(`droplets/${id}`))?.droplet;
  return {
    replaceOn: ["image", "region", "userData", "sshKeys", "vpcUuid", "monitoring", "dropletAgent"],
    autoName: true,
    async create(inputs) {
      const made = await api.call<{ droplet: Droplet }>("POST", "droplets", {
        name: inputs.name,
        region: inputs.region,
        size: inputs.size,
        image: number(asString(inputs.image) ?? ""),
        ssh_keys: strings(inputs.sshKeys).map(number),
        tags: inputs.tags,
        user_data: inputs.userData,
        vpc_uuid: inputs.vpcUuid,
        monitoring: inputs.monitoring ?? false,
        backups: inputs.backups ?? false,
        ipv6: inputs.ipv6 ?? false,
        with_droplet_agent: inputs.dropletAgent,
      });
      const id = String(made.droplet.id);
      let unseen = 0;
      const what = `droplet ${id} to become active`;
      const ready = await waitFor({ what, timeoutMs: 600_000, intervalMs: POLL_MS }, async () => {
        const current = await find(id);
        // Retry after a 404, which the API can briefly return for a new droplet. Limit the retries, because the 404 is
        // permanent if the droplet has been deleted.
        unseen = current ? 0 : unseen + 1;
        if (unseen > NOT_FOUND_CHECKS) throw new Error(`couldn't find resource (${unseen} retries)`);
        return current?.status === "new" ? undefined : current;
      });
      if (ready.status === "active") return { id, outputs: outputsOf(ready) };
      // Delete the droplet that failed to boot. Real Pulumi would keep it in the state, but this stand-in does not record
      // failed creations, so no later run would delete it.
      await api.call("DELETE", `droplets/${id}`).catch(() => undefined);
      throw new Error(
        `waiting for droplet (${id}) to become ready: unexpected state '${ready.status}', wanted target 'active'`,
      );
    },
    async update({ id, inputs: old, outputs }, inputs) {
      if (old.size !== inputs.size || Boolean(old.backups) !== Boolean(inputs.backups))
        throw new Unsupported("can update only a droplet's name and tags");
      if (old.name !== inputs.name) await api.act(`droplets/${id}`, { type: "rename", name: inputs.name });
      const resources = [{ resource_id: id, resource_type: "droplet" }];
      for (const tag of missing(old.tags, inputs.tags))
        await api.call("DELETE", `tags/${tag}/resources`, { resources });
      for (const tag of missing(inputs.tags, old.tags)) {
        await api.call("POST", "tags", { name: tag });
        await api.call("POST", `tags/${tag}/resources`, { resources });
      }
      const current = await find(id);
      return current ? outputsOf(current) : outputs;
    },
    async delete({ id }) {
      let refusal = "";
      await api.call("DELETE", `droplets/${id}`).catch((error: unknown) => {
        // Like the DigitalOcean provider, fail on a 404, but after any other API error wait as if the deletion had begun.
        if (error instanceof RequestFailed && error.status === 404) throw error;
        refusal = messageOf(error);
      });
      const wait = {
        what: `droplet ${id} to be deleted`,
        timeoutMs: DELETION_MS,
        intervalMs: POLL_MS,
        advice: () => refusal,
      };
      await waitFor(wait, async () => ((await find(id)) ? undefined : true));
    },
    async read({ id, inputs }) {
      const current = await find(id);
      if (!current) return undefined;
      return isDeepStrictEqual([...current.tags].sort(), strings(inputs.tags).sort())
        ? {}
        : { tags: current.tags };
    },
  };
}

/** Converts a numeric ID to a number, as the API requires. Other strings, such as image slugs, are returned unchanged. */
function number(key: string): string | number {
  return /^\d+$/.test(key) ? Number(key) : key;
}

function outputsOf(droplet: Droplet): Props {
  const address = (type: string) => droplet.networks.v4.find(network => network.type === type)?.ip_address;
  return {
    dropletUrn: `do:droplet:${droplet.id}`,
    status: droplet.status,
    ipv4Address: address("public"),
    ipv4AddressPrivate: address("private"),
    ipv6Address: droplet.networks.v6?.find(({ type }) => type === "public")?.ip_address ?? "",
    vpcUuid: droplet.vpc_uuid,
    volumeIds: droplet.volume_ids,
  };
}

/** Returns the names that are in the first list and not in the second. */
function missing(from: unknown, other: unknown): string[] {
  const excluded = new Set(strings(other));
  return strings(from).filter(name => !excluded.has(name));
}
