/** An API on loopback that describes the resources of a released state. A test edits its responses. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { clusterOf } from "../../../commands/pulumi/current-cluster";
import type { StateResource } from "../../../commands/pulumi/state";
import { accountChecker } from "../../../commands/verbs/status/account";
import { revealSecrets } from "../../../components/last-state/secrets";
import { textOf } from "../../upgrade/kept-state";
import { commitOf } from "../../upgrade/released-program";

export type Values = Record<string, unknown>;

export class AccountOfState {
  public readonly state: StateResource[];
  /** The body of each response, by its path after `/v2/`. A number is the status of an error. */
  public readonly responses = new Map<string, Values | number>();
  /** The only token that the API accepts. The state has the token `lab`. */
  public token = "lab";
  public readonly requests: string[] = [];

  public constructor(name = `${commitOf("0.9.0")}-ingress`) {
    const kept = JSON.parse(textOf(`${name}.json.gz`), revealSecrets) as {
      state: { deployment: { resources: StateResource[] } };
    };
    this.state = kept.state.deployment.resources;
    this.describeState();
  }

  /** Returns the outputs of the resources whose URNs match. */
  public outputs(urn: RegExp): Values[] {
    return this.state
      .filter(resource => urn.test(resource.urn))
      .map(({ id, outputs }) => ({ ...outputs, id }));
  }

  /** Returns what the API says about the first resource whose path matches, for the test to edit. */
  public item(path: RegExp): Values {
    return Object.values(this.responses.get(this.pathOf(path)) ?? {})[0] as Values;
  }

  public pathOf(pattern: RegExp): string {
    const path = [...this.responses.keys()].find(key => pattern.test(key));
    if (path === undefined) throw new Error(`no path matches ${pattern}`);
    return path;
  }

  /** Checks the account as `status` does. @param later - The state at a second read. */
  public async check({ configured = "lab", later = this.state } = {}) {
    const server = createServer(({ url = "", headers }, response) => {
      const path = url.replace("/v2/", "").replace(/\?.*/, "");
      this.requests.push(path);
      const body = headers.authorization === `Bearer ${this.token}` ? (this.responses.get(path) ?? 404) : 401;
      response.writeHead(typeof body === "number" ? body : 200, { connection: "close" });
      response.end(JSON.stringify(typeof body === "number" ? { message: "refused" } : body));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const apiEndpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    for (const { type, inputs = {} } of this.state)
      if (type === "pulumi:providers:digitalocean") Object.assign(inputs, { apiEndpoint });

    const entries = {
      "digitalocean:token": { value: configured, secret: true },
      "digitalocean:apiEndpoint": { value: apiEndpoint, secret: false },
    };
    const config = { project: "shop", entries };
    const [outputs = {}] = this.outputs(/pulumi:pulumi:Stack::/);
    const readers = {
      readConfig: () => Promise.resolve(config),
      readStack: () => Promise.resolve({ outputs, state: later }),
    };
    try {
      const stack = { outputs, state: this.state };
      return await accountChecker(clusterOf(stack), stack, readers)();
    } finally {
      server.close();
    }
  }

  private describeState(): void {
    const set = (path: string, body: Values) => this.responses.set(path, body);
    const droplets = this.outputs(/:Droplet::/).map(droplet => ({
      ...inSnakeCase(droplet),
      status: "active",
    }));
    set("droplets", { droplets });
    for (const { ipAddress, dropletId } of this.outputs(/:ReservedIpAssignment::/))
      set(`reserved_ips/${String(ipAddress)}`, { reserved_ip: { droplet: { id: dropletId } } });

    const volumes = this.outputs(/:Volume::/).map(({ id, size }) => ({ id, size_gigabytes: size }));
    set("volumes", { volumes });

    const firewalls: Values[] = [];
    set("firewalls", { firewalls });
    for (const saved of this.outputs(/:Firewall::/)) {
      const firewall = {
        ...inSnakeCase(saved),
        inbound_rules: rulesOf(saved.inboundRules, "source"),
        outbound_rules: rulesOf(saved.outboundRules, "destination"),
      };
      set(`firewalls/${String(saved.id)}`, { firewall });
      firewalls.push(firewall);
    }

    for (const saved of this.outputs(/:LoadBalancer::/)) {
      const rules = (saved.forwardingRules as Values[]).map(rule => ({
        ...inSnakeCase(rule),
        certificate_id: rule.certificateName && "renewed-id",
      }));
      const balancer = { forwarding_rules: rules, tag: saved.dropletTag, health_check: saved.healthcheck };
      set(`load_balancers/${String(saved.id)}`, { load_balancer: { ...inSnakeCase(saved), ...balancer } });
    }
    for (const { name, domains } of this.outputs(/:Certificate::/)) {
      const certificate = { id: "renewed-id", name, dns_names: domains, state: "verified" };
      set("certificates/renewed-id", { certificate });
      set("certificates", { certificates: [certificate] });
    }

    const records = this.outputs(/:DnsRecord::/).map(saved => ({ ...saved, data: saved.value }));
    set("domains/example.org/records", { domain_records: records });
  }
}

function inSnakeCase(values: Values): Values {
  const entries = Object.entries(values).map(([key, value]) => [
    key.replaceAll(/[A-Z]/g, letter => `_${letter.toLowerCase()}`),
    value,
  ]);
  return Object.fromEntries(entries) as Values;
}

function rulesOf(saved: unknown, side: string): Values[] {
  return ((saved ?? []) as Values[]).map(rule => ({
    protocol: rule.protocol,
    ports: rule.protocol === "icmp" ? "0" : rule.portRange,
    [`${side}s`]: {
      addresses: rule[`${side}Addresses`],
      tags: rule[`${side}Tags`],
      load_balancer_uids: rule[`${side}LoadBalancerUids`],
    },
  }));
}
