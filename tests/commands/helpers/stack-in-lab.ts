/** A cluster in the lab's API, without hosts, and the Pulumi stack that has created it. */
import type { IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";

import type { StateResource } from "../../../commands/pulumi/state";
import { type DropletBody, type FirewallBody, Lab, SSH_RULE } from "../../../lab/tests/api/helpers";
import { OUTPUTS } from "./fixtures";

export const TAG = "swarm-aaaaaaa";
const STACK = "urn:pulumi:prod::shop::";
const CLUSTER = "digitalocean-swarm:index:SwarmCluster";
const NETWORK = `${CLUSTER}$digitalocean-swarm:index:Network`;
const POOL = `${CLUSTER}$digitalocean-swarm:index:NodePool`;
const PROVIDER = "pulumi:providers:digitalocean";

/** One DigitalOcean account. */
export class LabAccount {
  /** The token, the method and the path of each request over HTTP. */
  public readonly requests: { token: string; line: string }[] = [];

  private constructor(
    public readonly lab: Lab,
    public readonly endpoint: string,
  ) {
    lab.api.app.server.on("request", ({ headers, method, url }: IncomingMessage) =>
      this.requests.push({
        token: String(headers.authorization).replace("Bearer ", ""),
        line: `${method} ${url}`,
      }),
    );
  }

  public static async start(): Promise<LabAccount> {
    const lab = await Lab.start();
    await lab.api.app.listen({ host: "127.0.0.1", port: 0 });
    return new LabAccount(lab, `http://127.0.0.1:${(lab.api.app.server.address() as AddressInfo).port}`);
  }

  /** Returns the names of the account's resources at a path, such as `droplets`. */
  public async names(path: string): Promise<string[]> {
    await this.lab.settled();
    const { body } = await this.lab.get<Record<string, { name: string }[]>>(`/v2/${path}`);
    return (body[path] ?? []).map(({ name }) => name);
  }

  /** Creates a firewall with the rules of a cluster. */
  public clusterFirewall(name: string, tag = TAG): Promise<FirewallBody> {
    const gossip = { protocol: "tcp", ports: "7946", sources: { tags: [tag] } };
    return this.lab.firewall({ name, tags: [tag], inbound_rules: [SSH_RULE, gossip], outbound_rules: [] });
  }

  /** Answers all matching requests with an error. */
  public async refuse(status: number, path = "", method = "*"): Promise<void> {
    await this.lab.post("/lab/faults", { method, path, status, times: 1000 });
  }
}

type Resource = StateResource & { readonly custom?: boolean };

export class StackInLab {
  public resources: Resource[] = [];
  public pending: Resource[] = [];
  /** The values of the configuration. */
  public config: Record<string, unknown>;
  private readonly provider: Resource;

  /** @param providerName - The name of the provider that manages the cluster. */
  public constructor(
    public readonly account: LabAccount,
    providerName = "default_4_80_1",
    token: string | null = "stored-token",
  ) {
    const inputs = { apiEndpoint: account.endpoint, ...(token !== null && { token: secret(token) }) };
    this.provider = {
      ...resource(PROVIDER, providerName),
      custom: true,
      id: `id-of-${providerName}`,
      inputs,
    };
    this.config = {
      "digitalocean:token": token,
      "digitalocean:apiEndpoint": account.endpoint,
      "shop:managers": { count: 3 },
      "shop:region": "fra1",
      "spot:region": "us-east-1",
    };
  }

  /** Creates the cluster of `OUTPUTS`. */
  public async deploy(): Promise<this> {
    await this.begin();
    const firewall = await this.account.clusterFirewall("swarm-0a1b2c3");
    const inboundRules = [
      { protocol: "tcp", portRange: "22", sourceAddresses: SSH_RULE.sources.addresses },
      { protocol: "tcp", portRange: "7946", sourceTags: [TAG] },
    ];
    const saved = { name: firewall.name, tags: [TAG], inboundRules };
    this.add(`${NETWORK}$digitalocean:index/firewall:Firewall`, "swarm", firewall.id, saved, NETWORK);

    const create = async (node: (typeof OUTPUTS.managers)[number]) => {
      const droplet = await this.account.lab.droplet({ name: node.hostname, tags: [TAG] });
      this.save(node.name, droplet);
      return { ...node, dropletId: String(droplet.id) };
    };
    const managers = await Promise.all(OUTPUTS.managers.map(create));
    const workers = await Promise.all(OUTPUTS.workers.map(create));
    const controlEndpoint = await this.account.lab.reservedIp(Number(managers[0]?.dropletId));
    this.add(`${NETWORK}$digitalocean:index/reservedIp:ReservedIp`, "swarm-control", controlEndpoint);

    const outputs = { ...OUTPUTS, managers, workers, controlEndpoint, tag: TAG, firewallId: firewall.id };
    this.resources = this.resources.map(saved =>
      ["pulumi:pulumi:Stack", CLUSTER].includes(saved.type) ? { ...saved, outputs } : saved,
    );
    return this;
  }

  /** Does the first steps of a first deployment, which create only the tag. */
  public async begin(): Promise<this> {
    await this.account.lab.post("/v2/tags", { name: TAG });
    const cluster = resource(CLUSTER, "swarm");
    this.resources = [
      resource("pulumi:pulumi:Stack", "shop-prod"),
      this.provider,
      cluster,
      { ...resource(NETWORK, "swarm"), parent: cluster.urn },
      resource("digitalocean-swarm:index:SwarmIngress", "ingress"),
    ];
    this.add(`${NETWORK}$digitalocean:index/tag:Tag`, "swarm", TAG, { name: TAG });
    // A pool's tag, which other people's droplets have too.
    this.add(`${CLUSTER}$digitalocean:index/tag:Tag`, "swarm-tag.everybody", "everybody", {
      name: "everybody",
    });
    return this;
  }

  /** Adds a resource of the cluster's provider to the state. */
  public add(types: string, name: string, id: string, outputs = {}, parentTypes?: string): void {
    const provider = `${this.provider.urn}::${this.provider.id}`;
    const parent = parentTypes && resource(parentTypes, "swarm").urn;
    this.resources.push({ ...resource(types, name), custom: true, id, provider, parent, outputs });
  }

  /** Adds a node's droplet to the state. */
  public save(node: string, { id, name }: DropletBody, createdAt = "2026-01-01T00:00:00Z"): void {
    const outputs = { name, region: "fra1", createdAt };
    this.add(`${POOL}$digitalocean:index/droplet:Droplet`, `swarm-${node}`, String(id), outputs);
  }

  /** Creates a node's droplet, as a deployment does that has not saved the droplet yet. */
  public beginDroplet(node: string): Promise<DropletBody> {
    const name = `swarm-${node}-1111111`;
    const creation = resource(`${POOL}$digitalocean:index/droplet:Droplet`, `swarm-${node}`);
    this.pending.push({ ...creation, custom: true, inputs: { name } });
    return this.account.lab.droplet({ name, tags: [TAG] });
  }

  /** Returns what `pulumi stack export --show-secrets` prints. */
  public exported(): string {
    const operations = this.pending.map(pending => ({ type: "creating", resource: pending }));
    return JSON.stringify({
      version: 3,
      deployment: { resources: this.resources, pending_operations: operations },
    });
  }

  /** Returns what `pulumi config --json --show-secrets` prints. */
  public printedConfig(): string {
    const entries = Object.entries(this.config)
      .filter(([, value]) => value !== null)
      .map(([key, value]) => [key, typeof value === "string" ? { value } : { objectValue: value }]);
    return JSON.stringify(Object.fromEntries(entries));
  }
}

function resource(types: string, name: string): Resource {
  return { urn: `${STACK}${types}::${name}`, type: types.split("$").at(-1) ?? "" };
}

function secret(value: string): object {
  return {
    "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
    plaintext: JSON.stringify(value),
  };
}
