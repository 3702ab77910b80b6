/** Asks how visitors reach the application: by its host names through the ingress, or at ports of the droplet. */
import { Dns, type SwarmIngressArgs } from "../../../../components/applications/ingress/args";
import type { Compose } from "../../../../components/applications/stack/compose/compose";
import { urlAt } from "../../../../components/network/ports";
import type { Api } from "../../../common/api";
import { BALANCER_PRICE } from "../../../common/prices";
import type { Draft } from "../draft/draft";
import { apply } from "../draft/verify";
import type { ServiceView, View } from "../draft/view";
import { type Flags, isNone, type Questions, refuse, say } from "../questions";
import { printNewChanges } from "../review/review";
import { promptForAddresses } from "./addresses";
import { frontText, publishedPortsOf } from "./fronts";
import { firewallRule, isProxyPort, promptForFurtherPorts, promptForMainPort } from "./ports";
import { hostName, hostOf, promptForFront, type Route, routeSuggestion } from "./routes";
import {
  promptForTlsProxy,
  suggestDroppingProxy,
  tlsProxyOf,
  warnOfKeptProxy,
  warnOfPlainHttp,
} from "./tls-proxy";

export interface Site {
  readonly draft: Draft;
  readonly urls: readonly string[];
  readonly hosts: readonly string[];
  readonly ingress?: Omit<SwarmIngressArgs, "cluster">;
  /** The ports to open in the firewall, such as `80/tcp`. */
  readonly open: readonly string[];
  /** The services that visitors reach. */
  readonly services: readonly string[];
}

type GetApi = (isRepeated: boolean) => Promise<Api>;

const isInZone = (host: string, zone: string): boolean => `.${host}`.endsWith(`.${zone}`);
const isWildcard = (host: string): boolean => host.startsWith("*");

/** Refuses flags that contradict the compose file or each other. */
export function checkSiteFlags({ domain, service, port }: Flags, compose: Compose): void {
  const routedUrls = Object.keys(compose.urls);
  if (
    routedUrls.length > 0 &&
    (service ?? (domain && !routedUrls.some(url => isInZone(hostOf(url), hostName(domain)))))
  )
    refuse(
      `the compose file already routes ${routedUrls.join(", ")}. Edit its \`x-ports\`, and leave out --domain and --service`,
    );
  if (port !== undefined && (domain ?? routedUrls[0]))
    refuse("--port is for a site without a domain: leave out --port");
}

/**
 * Prompts for how visitors reach the application: through the cluster's ingress, through the application's
 * HTTPS proxy, or at a port of the droplet.
 */
export async function promptForSite(questions: Questions, api: GetApi, start: Draft): Promise<Site> {
  const written = declaredRoutes(start.view);
  if (written.length > 0) return promptForIngressSite(questions, api, start, { written, added: [] });

  const url = await promptForDomain(questions);
  if (!url) return promptForSiteAtPort(questions, start);

  const proxy = questions.mayChange ? tlsProxyOf(start.view) : undefined;
  const answer = proxy && (await promptForTlsProxy(questions, proxy, start.view));
  if (proxy && answer === "keep") return promptForProxiedSite(questions, proxy, url, start);

  const draft =
    proxy && answer === "drop"
      ? printNewChanges(start, apply(start, suggestDroppingProxy(proxy, start.view)))
      : start;

  const route = {
    url,
    ...(await promptForFront(questions, draft.view, answer === "http" ? proxy : undefined)),
  };
  const routed = printNewChanges(draft, apply(draft, routeSuggestion(route, draft.view)));
  warnOfPlainHttp(route, draft.view);
  return promptForIngressSite(questions, api, routed, { written, added: [route] });
}

/** Returns the routes that the compose files already have in `x-ports`. */
function declaredRoutes({ services, compose }: View): Route[] {
  return services.flatMap(service =>
    Object.keys(compose.urls)
      .filter(url => compose.urls[url] === service.name)
      .map((url, i) => ({
        url,
        service,
        // An item of `x-ports` looks like `shop.example.com:8000/https`.
        target: parseInt(service.declared["x-ports"]?.[i]?.split(":")[1] ?? ""),
      })),
  );
}

/**
 * Prompts for the site's domain. Returns `undefined` if the user wants no domain, or has passed only
 * `--port`.
 */
async function promptForDomain(questions: Questions): Promise<string | undefined> {
  const { domain, port, service, loadBalancer } = questions.flags;
  if (port !== undefined && !domain) return undefined;

  return questions.prompt({
    text: "Domain for HTTPS, such as shop.example.com (Enter for none)",
    flag: "domain",
    byDefault: (service ?? loadBalancer) ? undefined : "",
    parse: typed => (isNone(typed) ? undefined : hostName(typed)),
  });
}

/** Prompts for the ports of a site without a domain, and publishes the main port if necessary. */
async function promptForSiteAtPort(questions: Questions, start: Draft): Promise<Site> {
  if (questions.flags.service ?? questions.flags.loadBalancer)
    refuse("--service and --load-balancer need a domain: add --domain");

  const mainPort = await promptForMainPort(questions, start.view);
  if (!mainPort) return { draft: start, urls: [], hosts: [], open: [], services: [] };

  const { service, port } = mainPort;
  const { published = 0, target = 0 } = port;
  const reachable = publishedPortsOf(service, start.view).includes(port)
    ? start
    : apply(start, {
        where: service.name,
        what: "visitors reach the site at this port",
        fix: "Publish it",
        changes: [{ kind: "add-port", keys: service.keys, port }],
      });

  const { draft, open } = await promptForFurtherPorts(questions, {
    draft: reachable,
    routes: [],
    open: [firewallRule(port)],
  });

  return {
    draft,
    open,
    urls: [urlAt("IP", published)],
    hosts: [],
    services: [frontText({ service, target })],
  };
}

/**
 * Completes a site whose proxy service handles HTTPS: opens the proxy's ports, and prompts for the other
 * ports and the address variables.
 */
async function promptForProxiedSite(
  questions: Questions,
  proxy: ServiceView,
  host: string,
  start: Draft,
): Promise<Site> {
  const ports = publishedPortsOf(proxy, start.view).filter(isProxyPort);
  const entrances = await promptForFurtherPorts(questions, {
    draft: start,
    routes: [],
    open: ports.map(firewallRule),
  });
  const draft = await promptForAddresses(
    questions,
    [{ url: host, service: proxy, target: 443 }],
    entrances.draft,
  );

  warnOfKeptProxy(proxy.name, host, draft);
  return { draft, open: entrances.open, urls: [`https://${host}`], hosts: [host], services: [proxy.name] };
}

/**
 * Completes a site behind the cluster's ingress: prompts for a load balancer, the other ports and the
 * address variables. The `written` routes are in the compose files, and the `added` routes come from
 * `init`.
 */
async function promptForIngressSite(
  questions: Questions,
  api: GetApi,
  start: Draft,
  { written, added }: Record<"written" | "added", readonly Route[]>,
): Promise<Site> {
  const host = hostOf([...written, ...added][0]?.url ?? "").replace("*.", "");
  const hasBalancer = await promptForBalancer(questions, written);
  const entrances = await promptForFurtherPorts(
    questions,
    { draft: start, routes: added, open: [] },
    { host, hasBalancer },
  );

  const routes = [...written, ...entrances.routes];
  const hosts = [...new Set(routes.map(({ url }) => hostOf(url)))];
  const ingress = await questions.retry(async isRepeated =>
    ingressArgsFor(await api(isRepeated), hosts, hasBalancer),
  );
  const draft = await promptForAddresses(
    questions,
    routes.filter(({ url }) => !isWildcard(url)),
    entrances.draft,
  );

  return {
    draft,
    urls: routes.map(({ url }) => `https://${url}`),
    hosts,
    ingress,
    open: entrances.open,
    services: [...new Set(routes.map(frontText))],
  };
}

/**
 * Returns whether to create a load balancer. Prompts only if a wildcard route needs one, because a single
 * droplet gains little from it.
 */
async function promptForBalancer(questions: Questions, routes: readonly Route[]): Promise<boolean> {
  if (!routes.some(({ url }) => isWildcard(url))) return questions.flags.loadBalancer ?? false;

  const reason = "a wildcard in `x-ports` needs a load balancer. Add --load-balancer, or remove the wildcard";
  const text = `Add a load balancer for $${BALANCER_PRICE} a month, which the wildcard in \`x-ports\` needs`;
  return (await questions.confirm(text, true, "loadBalancer")) || refuse(reason);
}

/**
 * Returns the ingress's arguments for these host names, depending on whether DigitalOcean hosts their DNS
 * zones.
 */
async function ingressArgsFor(
  api: Api,
  hosts: readonly string[],
  loadBalancer: boolean,
): Promise<Site["ingress"]> {
  const zones = await api.list<{ name: string }>("domains", "domains");
  const externalHosts = hosts.filter(host => !zones.some(({ name }) => isInZone(host, name)));
  const names = dnsNamesFor(hosts);
  if (externalHosts.length === 0) return { ...names, loadBalancer };

  const elsewhere = `${externalHosts.join(", ")} is not in DigitalOcean's DNS`;
  if (loadBalancer)
    refuse(
      `${elsewhere}. The certificate for a wildcard or a load balancer needs a domain that DigitalOcean hosts. Add the domain to your DigitalOcean account: see docs/https.md`,
    );
  say(`${elsewhere}. The first deployment will print the DNS records for you to create.`);
  return { ...names, dns: Dns.Elsewhere, loadBalancer };
}

/** Makes each host a domain of its own, so that the other records of its zone are left alone. */
export const dnsNamesFor = (hosts: readonly string[]): { domains: string[]; records: string[] } => ({
  domains: [...new Set(hosts.map(host => host.replace("*.", "")))],
  records: hosts.some(isWildcard) ? ["@", "*"] : ["@"],
});
