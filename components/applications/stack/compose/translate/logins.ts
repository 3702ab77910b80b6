/**
 * Finds the public URLs whose login or allow list has lost its router. Traefik applies a middleware only to the routers
 * that name it, so such a URL would be served to everybody.
 */
import { ROUTES_LABEL } from "../../../../network/ingress";
import type { DeployedBefore } from "../../hazard";
import { listOf, mapValues, type Tree, treeOf } from "../tree";
import type { TranslationContext } from "./context";
import { isRouted, routerOfUrl } from "./routes";

/** The types of Traefik's middlewares that keep visitors out, in lower case. */
const GUARD_TYPES = ["basicauth", "digestauth", "forwardauth", "ipallowlist", "ipwhitelist"];
const LABEL = /^traefik\.http\.(routers|middlewares)\.([^.]+)\.(.+)$/i;

/** A router or a middleware, as one set of labels describes it. */
interface Definition {
  readonly service: string;
  readonly name: string;
  /** Whether it is in `deploy.labels`. Traefik does not read a container's labels. */
  readonly isDeployed: boolean;
  /** The keys are in lower case, because Traefik ignores their case. */
  readonly options: ReadonlyMap<string, string>;
}

/** A URL of `x-ports`. */
interface Site {
  readonly service: string;
  readonly url: string;
  readonly router: Definition;
}

/** A login or an allow list that does not protect the sites for which it is evidently meant. */
interface LostGuard {
  readonly middleware: string;
  readonly cause: string;
  readonly sites: readonly Site[];
  /** Replaces the advice to give the site's router the middleware. */
  readonly fix?: string;
}

/**
 * Reports a hazard for each URL that has lost its login or allow list.
 * @param services - The translated services.
 * @param lastDeployed - As for `translateServices`.
 */
export function reportLostLogins(
  services: Readonly<Record<string, Tree>>,
  lastDeployed: string,
  translation: TranslationContext,
): void {
  const [lastFile] = listOf(JSON.parse(lastDeployed || "[]"));
  const formerSites = new TraefikLabels(mapValues(treeOf(treeOf(lastFile).services), treeOf)).sites;
  const labels = new TraefikLabels(services);

  for (const [{ service, url, router }, { middleware, cause, fix }] of labels.openSites(formerSites)) {
    const label = `traefik.http.routers.${router.name}.middlewares`;
    const value = [middleware, ...namesIn(router, "middlewares")].join(",");
    const definition = labels.isOnlyOnContainer(middleware) ? `, and define ${middleware} there` : "";
    const protect = `add \`${label}: ${value}\` to \`deploy.labels\`${definition}`;
    const consent = router.options.has("middlewares")
      ? `remove the labels that mention ${middleware}`
      : `add \`${label}: ""\` instead`;

    translation.addHazard({
      rule: "login-without-router",
      service,
      subject: `${url} ${middleware}`,
      path: `services.${service}.deploy.labels`,
      reason: `https://${url} is open to everybody, because the middleware ${middleware} ${cause}. To protect the URL, ${fix ?? protect}. If the URL is meant to be public, ${consent}`,
      wasIn: deployed => wasOpen(deployed, service, url),
    });
  }
}

/** Returns whether an earlier deployment served a URL without a login or an allow list. */
function wasOpen(deployed: DeployedBefore, service: string, url: string): boolean {
  if (!deployed.definition) return deployed.hasSameSetting("deploy.labels");

  const labels = new TraefikLabels({ [service]: deployed.definition });
  return labels.sites.some(site => site.url === url && !labels.guardOf(site.router));
}

/** The HTTP routers and middlewares that the labels of some services describe. */
class TraefikLabels {
  public readonly sites: readonly Site[];
  private readonly routers: readonly Definition[];
  private readonly middlewares: readonly Definition[];

  public constructor(private readonly services: Readonly<Record<string, Tree>>) {
    this.routers = definitionsIn(services, "routers");
    this.middlewares = definitionsIn(services, "middlewares");
    this.sites = this.routers.flatMap(router => {
      const urls = router.isDeployed ? this.deployLabel(router.service, ROUTES_LABEL).split(" ") : [];
      const url = urls.find(candidate => routerOfUrl(candidate) === router.name);
      return url ? { service: router.service, url, router } : [];
    });
  }

  /** Returns each site that lacks a guard which is meant for it. An empty `middlewares` makes a site public on purpose. */
  public openSites(formerSites: readonly Site[]): Map<Site, LostGuard> {
    const lost = [
      ...this.routers.flatMap(router => this.lostWithRouter(router, formerSites) ?? []),
      ...this.middlewares.flatMap(middleware => this.lostAsUnused(middleware) ?? []),
    ];
    return new Map(
      this.sites.flatMap(site => {
        const isOpen = !this.guardOf(site.router) && site.router.options.get("middlewares") !== "";
        const guard = isOpen && lost.find(({ sites }) => sites.includes(site));
        return guard ? [[site, guard] as const] : [];
      }),
    );
  }

  public isOnlyOnContainer(middleware: string): boolean {
    const definitions = this.middlewares.filter(({ name }) => name === middleware);
    return definitions.length > 0 && !definitions.some(({ isDeployed }) => isDeployed);
  }

  /** Returns the first of a router's middlewares that may keep visitors out. */
  public guardOf(router: Definition): string | undefined {
    return namesIn(router, "middlewares").find(name => this.mayBeGuard(name, router.isDeployed));
  }

  /** @param isUnknownGuard - What to assume of a middleware that another stack may define. */
  private mayBeGuard(name: string, isUnknownGuard: boolean, chains: readonly string[] = []): boolean {
    const definitions = this.middlewares.filter(middleware => middleware.name === name);
    if (definitions.length === 0) return isUnknownGuard && !name.includes("@");

    const members = definitions.flatMap(definition => namesIn(definition, "chain.middlewares"));
    return (
      definitions.some(guardTypeOf) ||
      members.some(
        member => !chains.includes(member) && this.mayBeGuard(member, isUnknownGuard, [...chains, name]),
      )
    );
  }

  /** Returns the guard of a router that Traefik does not get, that has a former host name, or that is overridden. */
  private lostWithRouter(router: Definition, formerSites: readonly Site[]): LostGuard | undefined {
    const middleware = this.guardOf(router);
    if (!middleware || this.sites.some(site => site.router === router)) return undefined;

    const belongs = `belongs to the router ${router.name}`;
    const flaw = this.flawOf(router);
    if (flaw)
      return { middleware, cause: `${belongs}, ${flaw}`, sites: this.sitesMeantBy(router, middleware) };

    const renamed = formerSites.find(site => hasHost(router, site));
    if (renamed && !this.sites.some(site => hasHost(router, site))) {
      const added = this.sitesOf(router.service).filter(({ url }) =>
        formerSites.every(site => site.url !== url),
      );
      const cause = `${belongs}, whose rule still has the host name of ${renamed.url}`;
      return { middleware, cause, sites: added, fix: "write its host name into that rule" };
    }

    // Traefik chooses any of the routers that have the same rule and priority.
    const sites = this.sites.filter(site => ruleOf(site.router) === ruleOf(router));
    return router.options.has("priority")
      ? undefined
      : { middleware, cause: `${belongs}, and the URL has a second router with the same rule`, sites };
  }

  /** Returns why Traefik does not get a router, if that is so. */
  private flawOf(router: Definition): string | undefined {
    const { service, isDeployed } = router;
    if (!isDeployed) return `which is in the \`labels\` of ${service}, where Traefik does not read it`;
    if (!isRouted(treeOf(treeOf(this.services[service]?.deploy).labels)))
      return `which is in the labels of ${service}, a service without \`x-ports\``;

    // A service without `x-ports` may rely on Traefik's default rule.
    return !ruleOf(router) && this.sitesOf(service).length > 0
      ? "which has no rule, and is not the router of an entry in `x-ports`"
      : undefined;
  }

  /** Returns the sites that a router without effect was written for: by its name, its hosts, or else its service. */
  private sitesMeantBy(router: Definition, middleware: string): readonly Site[] {
    const named = this.sites.filter(site => site.router.name === router.name);
    if (named.length > 0) return named;

    // A router with a rule may be for development, beside a router with the same guard for production.
    const successors = this.routers.filter(
      other => ruleOf(router) && !this.flawOf(other) && this.guardOf(other) === middleware,
    );
    const matching = this.sites.filter(site => hasHost(router, site));
    if (matching.length > 0) return matching.filter(site => !successors.some(other => hasHost(other, site)));
    return successors.some(({ service }) => service === router.service) ? [] : this.sitesOf(router.service);
  }

  /** Returns a guard that no router names. An authentication server defines `forwardAuth` for other stacks. */
  private lostAsUnused(middleware: Definition): LostGuard | undefined {
    const type = guardTypeOf(middleware);
    const used = [
      ...this.routers.flatMap(router => namesIn(router, "middlewares")),
      ...this.middlewares.flatMap(chain => namesIn(chain, "chain.middlewares")),
    ];
    if (!type || type === "forwardauth" || used.includes(middleware.name)) return undefined;
    return {
      middleware: middleware.name,
      cause: "belongs to no router",
      sites: this.sitesOf(middleware.service),
    };
  }

  private sitesOf(service: string): Site[] {
    return this.sites.filter(site => site.service === service);
  }

  private deployLabel(service: string, key: string): string {
    const labels = labelsOf(treeOf(this.services[service]?.deploy));
    return labels.find(([written]) => written.toLowerCase() === key)?.[1] ?? "";
  }
}

const labelsOf = ({ labels }: Tree): [string, string][] =>
  Object.entries(treeOf(labels)).map(([key, value]) => [key, typeof value === "string" ? value.trim() : ""]);

function definitionsIn(
  services: Readonly<Record<string, Tree>>,
  kind: "routers" | "middlewares",
): Definition[] {
  const definedBy = (service: string, labelled: Tree, isDeployed: boolean): Definition[] => {
    const byName = new Map<string, Map<string, string>>();
    for (const [key, value] of labelsOf(labelled)) {
      const [, written = "", name = "", option = ""] = LABEL.exec(key) ?? [];
      if (written.toLowerCase() === kind)
        byName.set(name, (byName.get(name) ?? new Map<string, string>()).set(option.toLowerCase(), value));
    }
    return [...byName].map(([name, options]) => ({ service, name, isDeployed, options }));
  };

  return Object.entries(services).flatMap(([name, service]) => [
    ...definedBy(name, treeOf(service.deploy), true),
    ...definedBy(name, service, false),
  ]);
}

/** Returns the middlewares that an option lists, without the provider that reads labels. */
function namesIn({ options }: Definition, option: string): string[] {
  return [...options]
    .filter(([key]) => key.replace(/\[\d+\]$/, "") === option)
    .flatMap(([, value]) => value.split(","))
    .map(name => name.trim().replace(/@(swarm|docker)$/, ""))
    .filter(Boolean);
}

const guardTypeOf = ({ options }: Definition): string | undefined =>
  GUARD_TYPES.find(type => [...options.keys()].some(key => key.startsWith(`${type}.`)));

const ruleOf = ({ options }: Definition): string =>
  (options.get("rule") ?? "").replace(/\s/g, "").replaceAll('"', "`").toLowerCase();

const hasHost = (router: Definition, { url }: Site): boolean =>
  ruleOf(router).includes(`\`${url.replace(/\/.*/, "")}\``);
