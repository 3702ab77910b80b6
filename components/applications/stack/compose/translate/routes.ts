/** Translates `x-ports` into Traefik labels, and attaches the service to the ingress's network. */
import { INGRESS_NETWORK, isHostName, ROUTES_LABEL } from "../../../../network/ingress";
import type { Service } from "../table";
import type { TranslationContext } from "./context";

const LONGEST_PATH = 200;
/**
 * The base priority of wildcard routes. It is negative so that routes for exact host names always win: their priority
 * is Traefik's default, the length of the rule.
 */
const WILDCARD_PRIORITY = -1000;

/** Matches the names of programs that only pass requests on, or serve files. */
export const PROXY_SOFTWARE =
  /(?<![a-z])(nginx|openresty|caddy|traefik|haproxy|httpd|envoy|proxy|gateway)(?![a-z])/i;

interface Route {
  readonly host: string;
  /** The URL path: either empty, or with a leading slash and no trailing slash. */
  readonly path: string;
  readonly port: string;
}

/** Returns whether Traefik routes a service with these labels. It ignores the case of a label's name, and parses the value as Go does. */
export const isRouted = (labels: Readonly<Record<string, unknown>> = {}): boolean =>
  Object.entries(labels).some(
    ([key, value]) => key.toLowerCase() === "traefik.enable" && /^(true|t|1)$/i.test(String(value).trim()),
  );

/** Collects the `x-ports` routes of one stack, and detects duplicates. */
export class Routes {
  /** Maps each URL, without its scheme, to the service that serves it. */
  public readonly urls: Record<string, string> = {};
  /** Maps each Traefik router name, in lower case, to its URL. */
  private readonly routers = new Map<string, string>();

  public constructor(private readonly translation: TranslationContext) {}

  /** The top-level networks to add to the compose file, so that Traefik can reach the routed services. */
  public get networks(): Record<string, object> {
    return this.routers.size > 0 ? { [INGRESS_NETWORK]: { external: true } } : {};
  }

  /** Returns the service with its `x-ports` replaced by Traefik labels. */
  public of(name: string, { "x-ports": written = [], ...service }: Service): Service {
    const routes = [...new Set(written)].flatMap(
      (text, i) => this.addRoute(name, text, `services.${name}.x-ports[${i}]`) ?? [],
    );
    const misplaced = this.misplacedLabels(name, service, routes);
    if (routes.length === 0) return service;

    const commonLabels = { "traefik.enable": "true", [ROUTES_LABEL]: routes.map(urlOf).join(" ") };
    const labels = { ...commonLabels, ...Object.fromEntries(routes.flatMap(labelsOf)), ...misplaced };
    const networks = Object.keys(service.networks ?? {}).length > 0 ? service.networks : { default: {} };
    return {
      ...service,
      networks: { ...networks, [INGRESS_NETWORK]: networks?.[INGRESS_NETWORK] ?? {} },
      deploy: { ...service.deploy, labels: { ...labels, ...service.deploy?.labels } },
    };
  }

  /**
   * Returns the labels for the service's Traefik routes that the user wrote under `labels` instead of `deploy.labels`. The
   * caller copies them to `deploy.labels`, the only place where Traefik reads labels on a swarm. Any other Traefik label
   * is not copied and causes a warning, because it may be meant for local development.
   */
  private misplacedLabels(name: string, service: Service, routes: readonly Route[]): Record<string, string> {
    const routers = routes.map(routerOf);
    const configuresRoute = (key: string): boolean => {
      const [, kind = "", object = ""] = /^traefik\.http\.(\w+)\.([^.]+)\./i.exec(key) ?? [];
      return routers.includes(object) || (routes.length > 0 && kind.toLowerCase() === "middlewares");
    };
    const isNeedless = (key: string, value: unknown) =>
      service.deploy?.labels?.[key] === value ||
      (key === "traefik.enable" && isRouted({ [key]: value }) === routes.length > 0);
    const written = Object.entries(service.labels ?? {}).filter(
      ([key, value]) => /^traefik\./i.test(key) && !isNeedless(key, value),
    );
    const used = written.filter(
      ([key]) => configuresRoute(key) && service.deploy?.labels?.[key] === undefined,
    );
    const [first, ...more] = written.filter(label => !used.includes(label)).map(([key]) => key);
    const at = `services.${name}.labels`;

    if (used.length > 0)
      this.translation.note(
        at,
        "the Traefik labels for this service's routers and middlewares are copied to `deploy.labels`, where Traefik reads them",
      );

    if (first)
      this.translation.advise(
        at,
        `Traefik ignores ${first}${more.length > 0 ? ` and ${more.length} more` : ""} here. On a swarm, Traefik reads only \`deploy.labels\`. Move the labels that production needs to \`deploy.labels\`${routes.length > 0 ? `. The routers of \`x-ports\` are ${routers.join(", ")}` : ""}`,
      );
    return Object.fromEntries(used);
  }

  /** Parses and registers one entry of `x-ports`. Returns `undefined` after reporting an invalid or duplicate route. */
  private addRoute(service: string, text: string, at: string): Route | undefined {
    const route = parseRoute(text);
    if (typeof route === "string") {
      this.translation.addError(at, route);
      return undefined;
    }

    const url = urlOf(route);
    const router = routerOf(route).toLowerCase();
    const conflictingUrl = this.routers.get(router);
    if (conflictingUrl !== undefined) {
      const problem =
        conflictingUrl === url ? "a host name that" : `a path too similar to ${conflictingUrl}, which`;
      const reason = `has ${problem} services.${this.urls[conflictingUrl]} already uses; give each name to only one service and one port`;
      this.translation.addError(at, reason);
      return undefined;
    }

    this.routers.set(router, url);
    this.urls[url] = service;
    return route;
  }
}

/** Returns the container ports that a service's `x-ports` lead to. */
export const routedPorts = (service: Service): number[] =>
  (service["x-ports"] ?? [])
    .map(parseRoute)
    .flatMap(route => (typeof route === "string" ? [] : Number(route.port)));

/** Returns whether a value is one of the keys of `Routes.urls`, with at most a scheme and a final slash added. */
export function isRoutedUrl(value: string, urls: Routes["urls"]): boolean {
  const url = value
    .replace(/^https?:\/\//i, "")
    .replace(/\/$/, "")
    .replace(/^[^/]+/, host => host.toLowerCase());
  return Object.hasOwn(urls, url);
}

/** Parses one entry of `x-ports`. Returns an error message if the entry is invalid. */
function parseRoute(text: string): Route | string {
  const [, written = "", folder = "", port = "", protocol = "https"] =
    /^([^:/]*)(\/[^:]*)?:(\d{1,5})(?:\/(\w+))?$/.exec(text.trim()) ?? [];
  const host = written.toLowerCase().replace(/\.$/, "");
  const path = folder.replace(/\/$/, "");
  if (!(Number(port) >= 1 && Number(port) <= 65_535))
    return "must be a host name and the container's port, such as `shop.example.com:8000/https` or `shop.example.com/api:8000`";
  if (!isHostName(host.replace(/^\*\./, "")))
    return host.includes("*")
      ? "a wildcard must be the whole first part of the host name, as in `*.example.com`"
      : 'has no valid host name: a host name needs a dot, and may contain only letters from a to z, digits and "-"';
  if (path.length > LONGEST_PATH || !/^(\/(?!\.+(\/|$))[\w.~-]+)*$/.test(path))
    return `a path may have at most ${LONGEST_PATH} letters, digits, "-", "_", "." and "~", and matches everything below it, as in \`/api\`. For any other path, write a Traefik router in \`deploy.labels\``;
  if (protocol.toLowerCase() !== "https")
    return "the ingress serves only `/https`; publish other protocols in `ports`. A path goes before the port: `shop.example.com/api:8000`";
  return { host, path, port: String(Number(port)) };
}

const urlOf = ({ host, path }: Route): string => `${host}${path}`;

/**
 * Returns the name of a URL's router and service in Traefik. nodes-program/src/model/traefik.py must compute the same name.
 */
export const routerOfUrl = (url: string): string =>
  url.replace("*", "").replaceAll(".", "_").replaceAll("/", "__");

const routerOf = (route: Route): string => routerOfUrl(urlOf(route));

/** Returns the Traefik labels that define a route's router and service. */
function labelsOf(route: Route): [string, string][] {
  const { host, path, port } = route;
  const name = routerOf(route);
  const isWildcard = host.startsWith("*");
  const rule = [
    isWildcard ? `HostRegexp(\`^[^.]+${host.slice(1).replaceAll(".", "\\.")}$\`)` : `Host(\`${host}\`)`,
    ...(path ? [`(Path(\`${path}\`) || PathPrefix(\`${path}/\`))`] : []),
  ];
  const router = {
    rule: rule.join(" && "),
    service: name,
    ...(isWildcard && { priority: String(WILDCARD_PRIORITY + 2 * path.length) }),
  };

  return [
    ...Object.entries(router).map(([key, value]): [string, string] => [
      `traefik.http.routers.${name}.${key}`,
      value,
    ]),
    [`traefik.http.services.${name}.loadBalancer.server.port`, port],
  ];
}
