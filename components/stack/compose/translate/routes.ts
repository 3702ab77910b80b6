/** Turns `x-ports` into what the ingress reads: labels for Traefik, and its network. */
import { INGRESS_NETWORK, isHostName, ROUTES_LABEL } from "../../../network/ingress";
import type { Service } from "../table";
import type { Reading } from "./reading";

/** The routes of one stack. */
export class Routes {
  /** The service of each host name. */
  private readonly owners = new Map<string, string>();

  public constructor(private readonly reading: Reading) {}

  /** The networks that the file needs for its routes. */
  public get networks(): Record<string, object> {
    return this.owners.size > 0 ? { [INGRESS_NETWORK]: { external: true } } : {};
  }

  /** Returns a service with labels in place of its `x-ports`. */
  public of(name: string, { "x-ports": written = [], ...service }: Service): Service {
    const labels: Record<string, string> = {};
    const hosts = [...new Set(written)].flatMap((text, i) => {
      const route = this.read(name, text, `services.${name}.x-ports[${i}]`);
      if (!route) return [];
      // No host name has a "_", so each gets a router of its own.
      const id = route.host.replaceAll(".", "_");
      labels[`traefik.http.routers.${id}.rule`] = `Host(\`${route.host}\`)`;
      labels[`traefik.http.routers.${id}.service`] = id;
      labels[`traefik.http.services.${id}.loadBalancer.server.port`] = route.port;
      return route.host;
    });
    if (hosts.length === 0) return service;
    const own = { "traefik.enable": "true", [ROUTES_LABEL]: hosts.join(" "), ...labels };
    const networks = Object.keys(service.networks ?? {}).length > 0 ? service.networks : { default: {} };
    return {
      ...service,
      networks: { ...networks, [INGRESS_NETWORK]: {} },
      deploy: { ...service.deploy, labels: { ...own, ...service.deploy?.labels } },
    };
  }

  private read(service: string, text: string, at: string): { host: string; port: string } | undefined {
    const refuse = (reason: string) => this.reading.complain(at, reason);
    const [, written = "", port = "", protocol = "https"] =
      /^([^:]*):(\d{1,5})(?:\/(\w+))?$/.exec(text.trim().toLowerCase()) ?? [];
    const host = written.replace(/\.$/, "");
    if (!(Number(port) >= 1 && Number(port) <= 65_535)) {
      refuse("takes a name and the container's port, such as `shop.example.com:8000/https`");
      return;
    }
    if (!isHostName(host)) {
      refuse('has no host name: one has a dot, and only letters from a to z, digits and "-"');
      return;
    }
    if (protocol !== "https") {
      refuse("the ingress serves only `/https`; publish other protocols in `ports`");
      return;
    }
    const owner = this.owners.get(host);
    if (owner !== undefined) {
      refuse(`has a name that services.${owner} has already; give each name to one service and one port`);
      return;
    }
    this.owners.set(host, service);
    return { host, port: String(Number(port)) };
  }
}
