/** A swarm in memory, with as much of the Engine API as a real Traefik and the scripts for its routes need. */
import * as http from "node:http";
import { json } from "node:stream/consumers";

type Labels = Record<string, string>;

export interface Spec {
  readonly Name: string;
  readonly Labels: Labels;
  readonly Mode?: { readonly Replicated?: { readonly Replicas: number } };
  readonly TaskTemplate?: object;
}

const NETWORK = { Id: "net", ID: "net", Name: "zz-ingress", Scope: "swarm", Driver: "overlay" };

/** Each task and each virtual IP is on loopback. A service has one task, unless it has no replicas. */
export class RoutedSwarm {
  public readonly services = new Map<string, Spec>();
  public readonly server = http.createServer((request, response) => {
    void this.answer(request).then(answer => {
      const body = JSON.stringify(answer ?? { message: "not found" });
      const headers = { "Api-Version": "1.44", "Content-Length": Buffer.byteLength(body) };
      response.writeHead(answer ? 200 : 404, { ...headers, "Content-Type": "application/json" }).end(body);
    });
  });

  /** @param tasksPort - The port on loopback that stands for `tasks.SERVICE`, which only Docker resolves. */
  public constructor(public tasksPort: number) {}

  public put(spec: Spec): object {
    this.services.set(spec.Name, { Mode: { Replicated: { Replicas: 1 } }, TaskTemplate: {}, ...spec });
    return {};
  }

  private async answer(request: http.IncomingMessage): Promise<object | undefined> {
    const url = new URL(request.url ?? "", "http://engine");
    const [kind = "", id] = url.pathname.replace(/^(\/v[\d.]+)?\//, "").split("/");
    const filters = JSON.parse(url.searchParams.get("filters") ?? "{}") as Record<string, string[]>;
    if (request.method === "POST") return this.put((await json(request)) as Spec);
    if (request.method === "DELETE") return this.services.delete(id ?? "") ? {} : undefined;

    // Only Traefik names a version of the API.
    const isTraefik = url.pathname.startsWith("/v1");
    if (kind === "services") return id ? this.entry(id, isTraefik) : this.list(filters, isTraefik);
    if (kind === "tasks") return Object.keys(filters.service ?? {}).flatMap(name => this.tasksOf(name));
    const others: Record<string, object> = {
      _ping: {},
      version: { ApiVersion: "1.44" },
      swarm: { ID: "swarm", CreatedAt: "2026-01-02T03:04:05.123456789Z" },
      networks: [NETWORK],
      nodes: { Status: { Addr: "127.0.0.1" } },
    };
    return others[kind];
  }

  private list(
    { label = [], name = [] }: Record<string, string[] | undefined>,
    isTraefik: boolean,
  ): object[] {
    const hasLabel = ({ Labels }: Spec, filter: string) => {
      const [key = "", value] = filter.split("=");
      return key in Labels && (value ?? Labels[key]) === Labels[key];
    };
    return [...this.services.values()]
      .filter(spec => label.every(filter => hasLabel(spec, filter)))
      .filter(({ Name }) => name.every(start => Name.startsWith(start)))
      .flatMap(({ Name }) => this.entry(Name, isTraefik) ?? []);
  }

  private entry(name: string, isTraefik: boolean): object | undefined {
    const spec = JSON.stringify(this.services.get(name) ?? null);
    const resolved = isTraefik ? spec.replace(/tasks\.[\w-]+:\d+/, `127.0.0.1:${this.tasksPort}`) : spec;
    if (!this.services.has(name)) return undefined;

    return {
      ID: name,
      Version: { Index: 1 },
      Spec: JSON.parse(resolved) as Spec,
      Endpoint: { VirtualIPs: [{ NetworkID: NETWORK.ID, Addr: "127.0.0.1/8" }] },
      ServiceStatus: { RunningTasks: this.tasksOf(name).length },
    };
  }

  private tasksOf(name: string): object[] {
    if (!this.services.get(name)?.Mode?.Replicated?.Replicas) return [];
    const NetworksAttachments = [{ Network: NETWORK, Addresses: ["127.0.0.1/8"] }];
    return [{ ID: name, Slot: 1, NodeID: "node", Status: { State: "running" }, NetworksAttachments }];
  }
}
