/** Sends a test request from this machine to each URL that a stack publishes. */
import { checkHostPort } from "../../../components/network/host-ports";
import { ADDRESS_LABEL, INGRESS_LABEL } from "../../../components/network/ingress";
import { hasUrl, urlAt } from "../../../components/network/ports";
import {
  checkPort,
  checkUrl,
  type PortRoute,
  unreported,
  type UrlStatus,
} from "../../../components/network/url-check";
import { eachOf } from "../../common/process";
import { table } from "../../common/table";
import { span } from "../../inspect/facts";
import type { AssetProblem, SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import { publishedPorts, type ReachabilityProblem } from "./ports";

const AT_A_TIME = 20;
/** Enough to notice that half of all requests fail. */
const REQUESTS = 10;

/**
 * Requests each URL of the ingress and each public HTTP port from this machine, and returns the results. Adds
 * the problems that the manager has found with each page's scripts and styles.
 */
export async function checkUrls(cluster: Cluster, swarm: SwarmView): Promise<UrlStatus[]> {
  const { openPorts, controlEndpoint } = cluster;
  const { services, routes, ports = [], releases = [], assets = [], pagePass } = swarm;
  const address = services.map(({ Spec }) => Spec.Labels?.[ADDRESS_LABEL]).find(Boolean);
  const form = services.map(({ Spec }) => Spec.Labels?.[INGRESS_LABEL]).find(Boolean);
  const hasBalancer = form === undefined ? undefined : form !== "direct";
  // For each URL that has served a page before: whether 400, 403 or 404 is now an error, or only a warning.
  const pages = new Map(releases.flatMap(release => Object.entries(release.pages ?? {})));
  const findPass = () => Promise.resolve(pagePass);
  const sorted = routes.toSorted((first, second) => first.url.localeCompare(second.url));
  const publicPorts = ports.filter(({ port }) => openPorts && hasUrl(port, openPorts));
  const portResults = await eachOf(publicPorts, AT_A_TIME, async route => {
    const needsPage = pages.get(urlAt(controlEndpoint, route.port));
    const result = await requestPort({ ...route, needsPage }, cluster, swarm);
    // Keep the result only if the port has responded to HTTP or is meant to. ports.ts reports closed ports.
    return result && (result.status ?? route.isHttp) ? [result] : [];
  });

  return [
    ...(await eachOf(sorted, AT_A_TIME, route =>
      checkUrl(
        { ...route, hasBalancer, findPass, needsPage: pages.get(route.url) },
        address,
        new Date(),
        REQUESTS,
      ),
    )),
    ...portResults.flat(),
  ].map(page => withAssetProblem(page, assets));
}

/** Requests a published port at the control endpoint, or a port with `mode: host` on a node that runs a task. */
function requestPort(route: PortRoute, cluster: Cluster, swarm: SwarmView): Promise<UrlStatus | undefined> {
  const { controlEndpoint } = cluster;
  const published = publishedPorts(swarm, cluster).find(
    ({ service, number, protocol }) =>
      service.Spec.Name === route.service && number === route.port && protocol === "tcp",
  );
  if (!published?.isHostMode) return checkPort(route, controlEndpoint, REQUESTS);

  const site = { controlEndpoint, firstManager: cluster.nodes[0]?.name, nodes: published.nodes };
  return checkHostPort(route, site, REQUESTS);
}

/** Adds what the manager has found about a page's scripts and styles, unless the page itself fails. */
export function withAssetProblem(page: UrlStatus, assets: readonly AssetProblem[]): UrlStatus {
  const problem = assets.find(({ url }) => url === page.url);
  if (!problem || page.status === undefined || page.status >= 400) return page;

  const { mostlyFail, what, todo } = problem;
  return { ...page, problems: [...page.problems, { kind: mostlyFail ? "status" : "setup", what, todo }] };
}

/**
 * Returns the problems found by the URL checks. Some are marked as possibly intentional: a DNS name may point to a CDN, or a
 * certificate may come from a private CA.
 */
export function urlProblems(urls: readonly UrlStatus[]): ReachabilityProblem[] {
  const reported = new Set<string>();
  return urls.flatMap(({ service, problems, certificateExpires }) => {
    const resolvesToCluster = problems.every(({ kind }) => kind !== "dns");
    return unreported(problems, reported).map(({ kind, what, todo }) => ({
      about: service,
      what,
      todo,
      mayBeMeant:
        kind === "dns" ||
        kind === "setup" ||
        (kind === "trust" && (!resolvesToCluster || certificateExpires !== undefined)),
    }));
  });
}

/** Formats the URL checks as a table, with each URL's HTTP status, response time and certificate expiry. */
export function urlTable(urls: readonly UrlStatus[], now: Date): string {
  const expiry = (time?: string) => {
    if (!time) return "";
    const remainingMs = Date.parse(time) - now.getTime();
    return `${time.slice(0, 10)} (${remainingMs > 0 ? `in ${span(remainingMs)}` : "expired"})`;
  };

  const rows = urls.map(({ url, service, status, responseMs, certificateExpires }) => [
    url,
    service,
    String(status ?? "none"),
    responseMs === undefined ? "" : `${responseMs} ms`,
    expiry(certificateExpires),
  ]);
  return table(["URL", "SERVICE", "STATUS", "TIME", "CERTIFICATE EXPIRES"], rows);
}
