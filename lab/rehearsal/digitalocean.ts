import { type Action, type ApiClient, POLL_MS } from "../client";
import { waitFor } from "../engine/wait";
import { droplet } from "./droplet";
import { asString, type Handler, type Props } from "./entry";

interface ReservedIp {
  readonly ip: string;
  readonly droplet: { readonly id: number } | null;
}

/** Returns a handler for each DigitalOcean resource type that the core test scenarios use, indexed by type. */
export function digitalOcean(api: ApiClient): Record<string, Handler> {
  return {
    "digitalocean:index/tag:Tag": tag(api),
    "digitalocean:index/firewall:Firewall": firewall(api),
    "digitalocean:index/droplet:Droplet": droplet(api),
    "digitalocean:index/sshKey:SshKey": sshKey(api),
    "digitalocean:index/reservedIp:ReservedIp": reservedIp(api),
    "digitalocean:index/reservedIpAssignment:ReservedIpAssignment": assignment(api),
  };
}

const readResult = (found: unknown): Props | undefined => (found === undefined ? undefined : {});

function tag(api: ApiClient): Handler {
  return {
    replaceOn: ["name"],
    autoName: true,
    async create({ name }) {
      await api.call("POST", "tags", { name });
      return { id: String(name), outputs: {} };
    },
    delete: ({ id }) => api.call("DELETE", `tags/${id}`),
    read: async ({ id }) => readResult(await api.find(`tags/${id}`)),
  };
}

type Rule = Readonly<Record<string, unknown>>;

function firewall(api: ApiClient): Handler {
  const side = (rule: Rule, of: "source" | "destination") => ({
    addresses: rule[`${of}Addresses`],
    tags: rule[`${of}Tags`],
    droplet_ids: rule[`${of}DropletIds`],
  });
  const rules = (list: unknown) => (Array.isArray(list) ? (list as Rule[]) : []);
  const head = (rule: Rule) => ({ action: rule.action, protocol: rule.protocol, ports: rule.portRange });
  const body = ({ name, inboundRules, outboundRules, tags, dropletIds }: Props) => ({
    name,
    tags,
    droplet_ids: dropletIds,
    inbound_rules: rules(inboundRules).map(rule => ({ ...head(rule), sources: side(rule, "source") })),
    outbound_rules: rules(outboundRules).map(rule => ({
      ...head(rule),
      destinations: side(rule, "destination"),
    })),
  });
  return {
    replaceOn: [],
    autoName: true,
    async create(inputs) {
      const made = await api.call<{ firewall: { id: string } }>("POST", "firewalls", body(inputs));
      return { id: made.firewall.id, outputs: {} };
    },
    async update({ id, outputs }, inputs) {
      await api.call("PUT", `firewalls/${id}`, body(inputs));
      return outputs;
    },
    delete: ({ id }) => api.call("DELETE", `firewalls/${id}`),
    read: async ({ id }) => readResult(await api.find(`firewalls/${id}`)),
  };
}

function sshKey(api: ApiClient): Handler {
  return {
    replaceOn: ["publicKey"],
    autoName: true,
    async create({ name, publicKey }) {
      const body = { name, public_key: publicKey };
      const made = await api.call<{ ssh_key: { id: number; fingerprint: string } }>(
        "POST",
        "account/keys",
        body,
      );
      return { id: String(made.ssh_key.id), outputs: { fingerprint: made.ssh_key.fingerprint } };
    },
    async update({ id, outputs }, { name }) {
      await api.call("PUT", `account/keys/${id}`, { name });
      return outputs;
    },
    delete: ({ id }) => api.call("DELETE", `account/keys/${id}`),
    read: async ({ id }) => readResult(await api.find(`account/keys/${id}`)),
  };
}

function reservedIp(api: ApiClient): Handler {
  return {
    replaceOn: ["region", "ipAddress"],
    async create({ region }) {
      const made = await api.call<{ reserved_ip: ReservedIp }>("POST", "reserved_ips", { region });
      const ip = made.reserved_ip.ip;
      return { id: ip, outputs: { ipAddress: ip, reservedIpUrn: `do:reservedip:${ip}` } };
    },
    delete: ({ id }) => api.call("DELETE", `reserved_ips/${id}`),
    read: async ({ id }) => readResult(await api.find(`reserved_ips/${id}`)),
  };
}

function assignment(api: ApiClient): Handler {
  const holder = async (inputs: Props) =>
    (await api.find<{ reserved_ip: ReservedIp }>(`reserved_ips/${asString(inputs.ipAddress) ?? ""}`))
      ?.reserved_ip.droplet?.id;
  return {
    replaceOn: ["ipAddress", "dropletId"],
    async create(inputs) {
      const { ipAddress, dropletId } = inputs as { ipAddress: string; dropletId: number };
      const what = `droplet ${dropletId} to finish its pending actions`;
      await waitFor({ what, timeoutMs: 120_000, intervalMs: POLL_MS }, async () => {
        const path = `droplets/${dropletId}/actions?per_page=50`;
        const { actions } = await api.call<{ actions: Action[] }>("GET", path);
        return actions.some(({ status }) => status === "in-progress") ? undefined : true;
      });
      // The program imports an assignment that has taken effect, but does so in a transform, which mocks do not run.
      if ((await holder(inputs)) !== dropletId)
        await api.act(`reserved_ips/${ipAddress}`, { type: "assign", droplet_id: dropletId });
      return { id: `${dropletId}-${ipAddress}`, outputs: {} };
    },
    // When an assignment is replaced, the IP already belongs to the new droplet, and must not be unassigned from it.
    async delete({ inputs }) {
      if ((await holder(inputs)) !== inputs.dropletId) return;
      await api.act(`reserved_ips/${asString(inputs.ipAddress) ?? ""}`, { type: "unassign" });
    },
    read: async ({ inputs }) => ((await holder(inputs)) === inputs.dropletId ? {} : undefined),
  };
}
