/**
 * Checks a service's public URL (from `x-ports`, or a published port) by requesting it from this machine, as a visitor
 * would. Both `pulumi up` and the `status` command use this check.
 */
import * as assert from "node:assert/strict";
import { type IncomingHttpHeaders, type OutgoingHttpHeaders, request as plainRequest } from "node:http";
import { request } from "node:https";
import { checkServerIdentity, TLSSocket } from "node:tls";

import { certificateAdvice } from "./certificate-advice";
import { isMaintenancePage, PASS_HEADER } from "./maintenance-page";
import { lookUp } from "./name-lookup";
import { urlAt } from "./ports";
import {
  type Exchange,
  exchange,
  NO_PAGE,
  type Page,
  REQUEST_MS,
  sample,
  SHORT_MS,
  type Visit,
} from "./visit";

const DAY_MS = 86_400_000;
/**
 * A certificate that expires in fewer days than this is reported as a problem. DigitalOcean and Traefik renew
 * certificates 30 days before expiry, so its renewal must be failing.
 */
const MIN_VALID_DAYS = 14;
const HOST_WIDE_KINDS: readonly UrlProblem["kind"][] = ["dns", "trust", "expiry"];

/** A URL, and the service that must respond to it. */
export interface Route {
  readonly url: string;
  readonly service: string;
  /**
   * The values that the response header `X-Route-Id` may have; each identifies a service that may respond at this URL.
   * LEGACY: empty for a service that an earlier version of this package deployed.
   */
  readonly ids: readonly string[];
  /** Whether the service's label allows a 5xx status at this URL. */
  readonly allows5xx?: boolean;
  readonly allows4xx?: boolean;
  /** Set if a release has seen a page here: whether 400, 403 or 404 is an error now, or a warning. */
  readonly needsPage?: boolean;
  /** Whether the deployment has found it failing, and has accepted that, as it was already failing before. */
  readonly mayFail?: boolean;
  /** The form of the ingress, if it is known. It decides the advice for a certificate. */
  readonly hasBalancer?: boolean;
  /** Returns the secret that gets a request past a maintenance page. It is called only if such a page responds. */
  readonly findPass?: () => Promise<string | undefined>;
}

/** A published port of a cluster without an ingress. */
export interface PortRoute extends Pick<Route, "service" | "allows5xx" | "allows4xx" | "needsPage"> {
  readonly port: number;
  /** Whether the port has spoken HTTP before. Otherwise it may have another protocol. */
  readonly isHttp?: boolean;
}

/** A reason why a URL does not work for visitors. */
export interface UrlProblem {
  /**
   * `answer`: the request did not reach the service. `connection`: no response arrived, possibly because of this
   * machine's network. `dns`: the hostname does not point to the ingress. `trust`: the certificate is not valid for
   * visitors. `expiry`: the certificate was not renewed in time. `status`: the service responded with a server error.
   * `setup`: the response is typical of an application that is not set up for its URL, but an API may respond so. Or a
   * maintenance page hides the application.
   */
  readonly kind: "answer" | "connection" | "dns" | "trust" | "expiry" | "status" | "setup";
  /** `what` describes the problem, and `todo` the fix. Each is a sentence without a full stop. */
  readonly what: string;
  readonly todo: string;
}

/** The result of a request. */
export interface UrlStatus {
  readonly url: string;
  readonly service: string;
  /** The HTTP status code before any redirect. Absent if there was no response. */
  readonly status?: number;
  /** The median time from the handshakes' end to the response's headers. Absent if there was no response. */
  readonly responseMs?: number;
  /** The certificate's expiry time in ISO format. Absent unless the certificate covers the URL's hostname. */
  readonly certificateExpires?: string;
  readonly problems: readonly UrlProblem[];
}

interface HttpResult extends Exchange {
  readonly expires: Date;
  readonly isForHost: boolean;
  /** Why this machine does not trust the certificate. */
  readonly distrust?: string;
}

/**
 * Checks the HTTP response, the certificate and the DNS records of a URL.
 * @param address - The public address of the ingress, with a port unless the port is 443. If omitted, the hostname is
 * resolved by DNS.
 * @param requests - How many requests to send at most, as only some of the service's tasks may be broken.
 */
export async function checkUrl(
  route: Route,
  address?: string,
  now = new Date(),
  requests = 2,
): Promise<UrlStatus> {
  const { url, service } = route;

  // For a wildcard domain, request an arbitrary subdomain.
  const start = new URL(url.replace("*", "ingress-check"));
  const { hostname } = start;

  const send = async (path: string, headers: OutgoingHttpHeaders) => {
    const result = await httpsGet(hostname, path, address, headers);
    const pass = isMaintenancePage(result.response) && (await route.findPass?.());
    return pass && !result.distrust
      ? httpsGet(hostname, path, address, { ...headers, [PASS_HEADER]: pass })
      : result;
  };

  const [result, recordProblems] = await Promise.all([
    sample(start, requests, send).catch((error: unknown) => reasonOf(error)),
    address ? dnsProblems(hostname, address.replace(/:\d+$/, "")) : [],
  ]);

  // A string is the reason why the request failed.
  if (typeof result === "string") {
    const what = `${url} does not respond to this machine${address ? ` at ${address}` : ""} (${result})`;
    const todo = "Check that this machine may connect to port 443, and that the ingress proxy is running";
    return { url, service, problems: [{ kind: "connection", what, todo }, ...recordProblems] };
  }

  return {
    url,
    service,
    status: result.response.statusCode,
    responseMs: result.responseMs,
    ...(result.isForHost && { certificateExpires: result.expires.toISOString() }),
    problems: [
      ...responseProblems(route, result),
      ...recordProblems,
      ...certificateProblems(hostname, result, now, route.hasBalancer),
    ],
  };
}

/**
 * Requests a service's published port at `address` up to `requests` times, and returns the HTTP status and any
 * problems. Returns `undefined` if the port may use another protocol: it has never answered in HTTP, and does not
 * refuse the connection.
 */
export async function checkPort(
  route: PortRoute,
  address: string,
  requests = 2,
): Promise<UrlStatus | undefined> {
  const { port, service } = route;
  const url = urlAt(address, port);
  let { isHttp } = route;

  const send = (path: string, headers: OutgoingHttpHeaders) => {
    const signal = AbortSignal.timeout(isHttp ? REQUEST_MS : SHORT_MS);
    // Browsers accept headers that Node.js refuses by default, such as those of a CGI script that ends its lines with LF.
    const options = {
      path,
      headers,
      rejectUnauthorized: false,
      insecureHTTPParser: true,
      agent: false,
      signal,
    };

    return exchange((url.startsWith("https") ? request : plainRequest)(url, options), () => {
      isHttp = true;
      return {};
    });
  };

  try {
    const { response, responseMs, page } = await sample(new URL(url), requests, send);
    return {
      url,
      service,
      status: response.statusCode,
      responseMs,
      problems: statusProblems({ ...route, url }, page, String(port)),
    };
  } catch (error) {
    if (!isHttp && reasonOf(error) !== "ECONNREFUSED") return undefined;
    const what = `${url} does not respond to this machine (${reasonOf(error)})`;
    return {
      url,
      service,
      problems: [{ kind: "connection", what, todo: `\`digitalocean-swarm logs ${service}\` may show why` }],
    };
  }
}

/**
 * Returns the problems without the DNS and certificate problems that were already reported for another URL
 * of the same host.
 *
 * @param reported - The descriptions of the reported problems. This function adds the problems that it
 * returns.
 */
export function unreported(problems: readonly UrlProblem[], reported: Set<string>): UrlProblem[] {
  const newProblems = problems.filter(
    ({ kind, what }) => !HOST_WIDE_KINDS.includes(kind) || !reported.has(what),
  );
  for (const { what } of newProblems) reported.add(what);
  return newProblems;
}

/**
 * Returns whether the proxy responds to an HTTPS request without a server error, whatever the server's certificate. A
 * user's login or allow list may refuse the request.
 */
export function isProxyUp(host: string, path: string, address: string): Promise<boolean> {
  return httpsGet(host, path, address).then(
    ({ response: { statusCode = 0, headers } }) => statusCode < 500 && isRouted(headers),
    () => false,
  );
}

/** Returns whether a router of the proxy has matched a request. */
const isRouted = ({ via }: IncomingHttpHeaders): boolean => via?.includes("traefik") ?? false;

/**
 * Sends an HTTPS GET request for `host` to `address`. Returns the response, the certificate's expiry date, whether
 * the certificate covers the host, and any reason to distrust it. The request is sent even if the certificate is
 * invalid, unless it has the pass of a maintenance page.
 */
function httpsGet(
  host: string,
  path: string,
  address = host,
  extraHeaders: OutgoingHttpHeaders = {},
): Promise<HttpResult> {
  const options = {
    servername: host,
    headers: { ...extraHeaders, host },
    rejectUnauthorized: PASS_HEADER in extraHeaders,
    agent: false,
  };
  const signal = AbortSignal.timeout(REQUEST_MS);
  return exchange(request(`https://${address}${path}`, { ...options, signal }), ({ socket }) => {
    assert.ok(socket instanceof TLSSocket);
    const certificate = socket.getPeerCertificate();
    return {
      expires: new Date(certificate.valid_to),
      isForHost: checkServerIdentity(host, certificate) === undefined,
      distrust: socket.authorized ? undefined : String(socket.authorizationError),
    };
  });
}

function reasonOf(error: unknown): string {
  const { name, code, message } = error as NodeJS.ErrnoException;
  return name === "AbortError" ? `no response within ${REQUEST_MS / 1000} s` : (code ?? message);
}

/**
 * Returns at most one problem with a URL's response: the request missed the proxy (Traefik) or the service, the proxy
 * reported an error, or the page after any redirects has a bad status.
 */
function responseProblems(route: Route, { response, page }: Visit<HttpResult>): UrlProblem[] {
  const { url, service, ids, allows5xx } = route;
  const { statusCode = 0, headers } = response;
  const problem = (what: string, todo: string): UrlProblem[] => [
    { kind: "answer", what: `${url} ${what}`, todo },
  ];
  const noRouteAdvice = `The proxy has a route only while the service has a healthy task. \`digitalocean-swarm logs ${service}\` may show why it has none. If it has one, look for invalid labels in \`digitalocean-swarm logs traefik\``;
  if (!isRouted(headers))
    return problem(
      `responds with ${statusCode}, and the request does not reach ${service}`,
      statusCode === 404
        ? noRouteAdvice
        : "Check that the ingress proxy is running and passes the load balancer's health check",
    );

  if (isMaintenancePage(page)) {
    const what = `${url} shows a maintenance page, so this machine has not checked ${service}`;
    const todo =
      "Checks get past the page only with a certificate that this machine trusts, and with SSH access";
    return [{ kind: "setup", what, todo }];
  }

  // The proxy sets this header to identify the service that it chose. `ids` lists the expected values.
  const id = headers["x-route-id"];
  if (id === "unavailable")
    return problem(
      `responds with ${statusCode}, because the proxy has no route to ${service}`,
      noRouteAdvice,
    );

  // An entry point's middlewares respond before a router has set the ID.
  const isIntercepted = id === undefined && ids.length > 0 && isRefusal(statusCode);
  const isRedirected = isIntercepted && (page.isLoop || page.headers["x-route-id"] !== undefined);
  if (isIntercepted && !isRedirected && isRefusal(page.status)) {
    const what = `${url} ${page.symptom} before the request reaches ${service}, so this machine has not checked ${service}`;
    const todo =
      "That is expected if `ingress.flags` has a login or an allow list for all sites. Otherwise another router takes the requests: narrow its rule";
    return [{ kind: "setup", what, todo }];
  }
  if (id === undefined ? ids.length > 0 && !isRedirected : !ids.includes(String(id)))
    return problem(
      `reaches a service other than ${service}`,
      `Check with \`digitalocean-swarm status\` that ${service} has a task: while it is scaled to 0, the next matching route gets its requests. If ${service} has a task, narrow the rule of the other service's router`,
    );

  // Traefik's own 502 and 504 have only the status text.
  const gatewayErrorLength = { 502: "11", 504: "15" }[statusCode];
  if (
    gatewayErrorLength &&
    !headers.server &&
    (headers["content-length"] ?? gatewayErrorLength) === gatewayErrorLength
  )
    return problem(
      `responds with ${statusCode}, because ${service} does not respond to the proxy`,
      `\`digitalocean-swarm logs ${service}\` may show why. Also check the port in the service's \`x-ports\``,
    );
  if (gatewayErrorLength && !allows5xx)
    return problem(
      `responds with ${statusCode}, which usually means that ${service} does not reach its backend`,
      "`digitalocean-swarm logs` with the backend's name may show why",
    );

  if (isProxyError(page) && !allows5xx) {
    const todo =
      "The response seems to come from the proxy itself: `digitalocean-swarm logs traefik` may show why";
    return [{ kind: "status", what: `${url} ${page.symptom}`, todo }];
  }

  return statusProblems(route, page, url.replace("https://", ""));
}

/**
 * Returns whether a login, an allow list or a redirect may respond with a status. An allow list may have any status of
 * this range, but Traefik responds with 418 if a redirection has nowhere to go.
 */
const isRefusal = (status: number): boolean => status >= 300 && status < 500 && status !== 418;

/**
 * Returns whether a 500 response comes from Traefik, which sends only the status text, without a content
 * type.
 */
function isProxyError({ status, headers }: Page): boolean {
  return status === 500 && headers["content-length"] === "21" && !headers.server && !headers["content-type"];
}

/**
 * Returns the problem that a page's final HTTP status or a redirect loop indicates, unless the service's
 * labels allow that status.
 *
 * @param name - How the labels `allow-4xx` and `allow-5xx` refer to this URL.
 */
function statusProblems(
  { url, service, allows5xx, allows4xx, needsPage }: Omit<Route, "ids">,
  { status, isLoop, symptom }: Page,
  name: string,
): UrlProblem[] {
  const what = `${url} ${symptom}`;
  const logs = `\`digitalocean-swarm logs ${service}\` may show why`;
  const allowStatusAdvice = (statuses: string) =>
    `If this status is intended, add \`digitalocean-swarm.allow-${statuses}: "${name}"\` to the service's \`deploy.labels\``;

  // `needsPage` is set if the URL showed a page before. A 400, 403 or 404 is then an error (true) or a warning
  // (false).
  if (NO_PAGE.includes(status) && needsPage !== undefined)
    return [
      {
        kind: needsPage ? "status" : "setup",
        what: `${what}, but it showed a page before`,
        todo: `${logs}. ${allowStatusAdvice("4xx")}`,
      },
    ];
  if (status === 400 && !allows4xx) {
    const { hostname } = new URL(url.replace("*", "ingress-check"));
    const todo = `Unless that is intended, add ${hostname} to the application's allowed hosts, such as Django's ALLOWED_HOSTS`;
    return [{ kind: "setup", what, todo }];
  }
  if (allows5xx || (status < 500 && !isLoop)) return [];

  const todo = isLoop
    ? "The application probably treats the request as plain HTTP: configure the application to trust the header X-Forwarded-Proto, or turn off its redirect to HTTPS"
    : `${logs}, and \`digitalocean-swarm restart ${service}\` replaces its tasks. ${allowStatusAdvice("5xx")}`;
  return [{ kind: "status", what, todo }];
}

/** Returns a problem unless the hostname's DNS records point to `address`, and to no other address. */
async function dnsProblems(host: string, address: string): Promise<UrlProblem[]> {
  const problem = (what: string, todo: string): UrlProblem[] => [{ kind: "dns", what, todo }];
  let records: string[];
  try {
    records = (await Promise.all([lookUp(host, "A"), lookUp(host, "AAAA")])).flat();
  } catch (error) {
    return problem(`${host} could not be looked up (${reasonOf(error)})`, "Check the domain's name servers");
  }

  const others = records.filter(record => record !== address);
  const todo = `Set its A record to ${address}${others.length > 0 ? ", and delete its other records" : ""}. A change can take some minutes`;
  if (others.length > 0) return problem(`${host} points to ${others.join(", ")}, not to the ingress`, todo);
  return records.length === 0 ? problem(`${host} has no DNS record yet`, todo) : [];
}

/** Returns a problem if the server's certificate is for another host, expires soon, or is not trusted. */
function certificateProblems(
  host: string,
  result: HttpResult,
  now: Date,
  hasBalancer?: boolean,
): UrlProblem[] {
  const { expires, isForHost, distrust } = result;
  if (!isForHost) {
    const todo = certificateAdvice("missing", hasBalancer);
    return [{ kind: "trust", what: `${host} has no certificate yet`, todo }];
  }

  if (expires.getTime() - now.getTime() < MIN_VALID_DAYS * DAY_MS) {
    const what = `the certificate of ${host} ${expires < now ? "has expired" : "expires"} on ${expires.toISOString().slice(0, 10)}`;
    const todo = certificateAdvice("expiring", hasBalancer);
    return [{ kind: "expiry", what, todo }];
  }

  const todo =
    "If a private certificate authority issued the certificate, set NODE_EXTRA_CA_CERTS to that authority's certificate file";
  const what = `this machine does not trust the certificate of ${host} (${distrust})`;
  return distrust ? [{ kind: "trust", what, todo }] : [];
}
