/** Helpers for API contract tests: they start the lab's API without real hosts, and send typed requests to it. */
import { type Api, type ApiOptions, createApi } from "../../api/server";
import { NoHosts } from "../../hosts/none";

/** A token that must never show up in any log. */
export const TOKEN = "dop_v1_token-of-the-test";

/** An HTTP response. Its JSON body is cast to the type that the test gives, without a check. */
export interface Answer<Body> {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | number | string[] | undefined>>;
  readonly body: Body;
}

/** The body of an error response from DigitalOcean's API. */
export interface ErrorBody {
  readonly id: string;
  readonly message: string;
  readonly request_id: string;
}

/** The pagination fields that every list response has. */
export interface Pages {
  readonly links: { readonly pages?: { first?: string; prev?: string; next?: string; last?: string } };
  readonly meta: { readonly total: number };
}

/** The part of an action that tests check. */
export interface ActionBody {
  readonly id: number;
  readonly status: string;
  readonly type: string;
}

/** The part of a droplet that tests check. */
export interface DropletBody {
  readonly id: number;
  readonly name: string;
  readonly status: string;
  readonly locked: boolean;
  readonly tags: string[];
  readonly disk: number;
  readonly vpc_uuid: string;
  readonly volume_ids: string[];
  readonly region: { readonly slug: string };
  readonly networks: {
    readonly v4: { ip_address: string; type: string; gateway: string | null; netmask: string }[];
  };
}

/** The part of a firewall that tests check. */
export interface FirewallBody {
  readonly id: string;
  readonly name: string;
  readonly status: string;
  readonly inbound_rules: { protocol: string; ports: string; sources: Record<string, unknown> }[];
  readonly droplet_ids: number[];
  readonly tags: string[];
}

/** The part of a volume that tests check. */
export interface VolumeBody {
  readonly id: string;
  readonly name: string;
  readonly region: { readonly slug: string };
  readonly size_gigabytes: number;
  readonly droplet_ids: number[];
  readonly tags: string[];
}

/** The part of a VPC that tests check. */
export interface VpcBody {
  readonly id: string;
  readonly name: string;
  readonly ip_range: string;
  readonly default: boolean;
}

type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

/** A running lab and its simulated hosts. */
export class Lab {
  private constructor(
    public readonly api: Api,
    public readonly hosts: NoHosts,
    public readonly log: readonly string[],
  ) {}

  public static async start(options: Partial<ApiOptions> & { hosts?: NoHosts } = {}): Promise<Lab> {
    const log: string[] = [];
    const hosts = options.hosts ?? new NoHosts();
    const api = await createApi({
      publicRange: "198.18.0.0/24",
      log: line => log.push(line),
      ...options,
      // By default in tests, a VPC can be deleted immediately after its last member is deleted.
      behaviour: { membersMs: 0, ...options.behaviour },
      hosts,
    });
    const lab = new Lab(api, hosts, log);
    running.push(lab);
    return lab;
  }

  public async call<Body = unknown>(
    method: Method,
    url: string,
    body?: object,
    headers: Record<string, string> = { authorization: `Bearer ${TOKEN}` },
  ): Promise<Answer<Body>> {
    const response = await this.api.app.inject({ method, url, headers, payload: body });
    const parsed: unknown = response.body === "" ? undefined : JSON.parse(response.body);
    return { status: response.statusCode, headers: response.headers, body: parsed as Body };
  }

  public get<Body = unknown>(url: string): Promise<Answer<Body>> {
    return this.call<Body>("GET", url);
  }

  public post<Body = unknown>(url: string, body: object): Promise<Answer<Body>> {
    return this.call<Body>("POST", url, body);
  }

  public put<Body = unknown>(url: string, body: object): Promise<Answer<Body>> {
    return this.call<Body>("PUT", url, body);
  }

  public delete<Body = unknown>(url: string, body?: object): Promise<Answer<Body>> {
    return this.call<Body>("DELETE", url, body);
  }

  public settled(): Promise<void> {
    return this.api.settled();
  }

  /** Creates a droplet and waits until it is active. */
  public async droplet(more: object = {}): Promise<DropletBody> {
    const { body } = await this.post<{ droplet: DropletBody }>("/v2/droplets", dropletRequest(more));
    await this.settled();
    return this.find(body.droplet.id);
  }

  public async find(id: number): Promise<DropletBody> {
    return (await this.get<{ droplet: DropletBody }>(`/v2/droplets/${id}`)).body.droplet;
  }

  /** Reserves an IP in fra1, assigns it to a droplet, and waits for the assignment to finish. Returns the address. */
  public async reservedIp(droplet_id: number): Promise<string> {
    const { body } = await this.post<{ reserved_ip: { ip: string } }>("/v2/reserved_ips", { region: "fra1" });
    await this.post(`/v2/reserved_ips/${body.reserved_ip.ip}/actions`, { type: "assign", droplet_id });
    await this.settled();
    return body.reserved_ip.ip;
  }

  /** Creates a firewall and waits until its rules are applied. */
  public async firewall(more: object = {}): Promise<FirewallBody> {
    const { body } = await this.post<{ firewall: FirewallBody }>("/v2/firewalls", firewallRequest(more));
    await this.settled();
    return body.firewall;
  }

  /** Returns the inbound rules of a droplet's host, as `protocol/ports` with the ranges. */
  public inbound(id: number): Record<string, readonly string[]> | undefined {
    const rules = this.hosts.hosts.get(id)?.firewall.rules;
    if (rules === undefined) return undefined;
    return Object.fromEntries(rules.inbound.map(rule => [`${rule.protocol}/${rule.ports}`, rule.ranges]));
  }
}

const running: Lab[] = [];
afterEach(async () => {
  for (const lab of running.splice(0)) await lab.api.close();
});

/** Returns the body that the provider sends for a small droplet. */
export function dropletRequest(more: object = {}): object {
  return { name: "node-1", region: "fra1", size: "s-1vcpu-1gb", image: "ubuntu-24-04-x64", ...more };
}

/** A rule that lets SSH in from one network. */
export const SSH_RULE = { protocol: "tcp", ports: "22", sources: { addresses: ["192.0.2.0/24"] } };

/** Returns the body that the provider sends for a firewall that lets SSH in and everything out. */
export function firewallRequest(more: object = {}): object {
  const destinations = { addresses: ["0.0.0.0/0", "::/0"] };
  return {
    name: "fw",
    inbound_rules: [SSH_RULE],
    outbound_rules: [{ protocol: "tcp", ports: "all", destinations }],
    droplet_ids: [],
    tags: [],
    ...more,
  };
}

/** Returns the droplet's address on one of its two networks. */
export function addressOf(droplet: DropletBody, type: "public" | "private"): string | undefined {
  return droplet.networks.v4.find(network => network.type === type)?.ip_address;
}

/** Makes a valid OpenSSH public key; each number gives a different one. */
export function publicKey(number = 1): string {
  const field = (bytes: Buffer): Buffer => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(bytes.length);
    return Buffer.concat([length, bytes]);
  };
  const blob = Buffer.concat([field(Buffer.from("ssh-ed25519")), field(Buffer.alloc(32, number))]);
  return `ssh-ed25519 ${blob.toString("base64")} test@lab\n`;
}
