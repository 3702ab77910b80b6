/**
 * Chooses Traefik's image, flags and middlewares for each form of the ingress.
 *
 * A running proxy keeps its image's digest, so each flag here must exist in the oldest Traefik 3.7.
 *
 * These defaults of Traefik stay:
 * - `sanitizePath` removes `//` and `..` from a path. Without it, `/public/../admin` would bypass the login of `/admin`.
 * - `encodedCharacters` allows `%2F` and the like, which package registries and object stores use in their paths.
 * - `writeTimeout` and `responseHeaderTimeout` are off, because they would end downloads, streams and long polling.
 * - `idleTimeout` closes a client's idle connection after 180 s. The load balancer keeps no idle connection to the proxy.
 * - `maxHeaderBytes` (1 MiB) and `maxConcurrentStreams` (250) are above the limits of common servers.
 * - `maxIdleConnsPerHost` (200) limits only the connections that are kept for reuse, not the requests.
 * - TLS needs version 1.2. `sniStrict` is off, so that a deployment can test a route that has no certificate yet.
 * - HTTP/3 is off, because the firewall opens no UDP port for it.
 * - The redirect to HTTPS is permanent, and keeps the request's method.
 * - Only errors are logged, and no usage statistics are sent. The API and the dashboard are off, because they have no login.
 */
import type * as pulumi from "@pulumi/pulumi";

import { INGRESS_LABEL, INGRESS_NETWORK, NAMES_LABEL } from "../../network/ingress";
import { PASS_HEADER } from "../../network/maintenance-page";
import type { LetsEncryptOptions, ProxyImages } from "./args";
import { FORGED_HEADERS } from "./forwarding-headers";
import { CHECK_ADDRESS, CHECK_ENTRY_POINT, checkLabels, checkRouting } from "./health-check";

/** The port on the managers that the load balancer forwards requests to. */
export const BEHIND_BALANCER = 8480;
/**
 * How long a proxy keeps serving requests after it is told to stop. It fails its health check during this time, and the
 * load balancer needs 15 s to notice that.
 */
const DRAIN_SECONDS = 25;
/** Traefik's default for how long a stopping proxy waits for its open requests. It accepts no connection meanwhile. */
const LAST_REQUESTS_SECONDS = 10;
/**
 * The same wait without a load balancer. The next proxy needs the same ports, so all sites are down meanwhile, and a single
 * open stream uses up the whole wait.
 */
const DIRECT_LAST_REQUESTS_SECONDS = 1;
/** The file in which Traefik stores its ACME account and its certificates. */
export const CERTIFICATE_FILE = "/certificates/acme.json";

interface BehindBalancer {
  /** The IP range that is trusted to report the client's address. */
  readonly trusted: string;
  /** The host names that the certificate covers, if they are known. */
  readonly certificateNames?: readonly string[];
  /** LEGACY: whether the health check shares the entry point of the sites. See legacy.ts. */
  readonly sharesEntryPoint?: boolean;
}

export interface Direct extends pulumi.Unwrap<LetsEncryptOptions> {
  /** The name of the first manager. */
  readonly node: string;
}

/**
 * The settings for a proxy behind a load balancer, or for one that is exposed directly. `address` is the public IP address.
 */
export type Form = (BehindBalancer | Direct) & { readonly address: string };

export interface ProxySettings {
  readonly form: Form;
  readonly timeoutSeconds: number;
  readonly accessLog?: boolean;
  /** The user's flags. */
  readonly flags?: readonly string[];
  readonly images?: pulumi.Unwrap<ProxyImages>;
}

const FLAGS = [
  "--providers.swarm.endpoint=unix:///questions/filter",
  "--providers.swarm.exposedByDefault=false",
  `--providers.swarm.network=${INGRESS_NETWORK}`,
  // Poll every second, because Traefik must drop a stopping task from its routes before Docker stops the task, which
  // happens 2 s after the shutdown request.
  "--providers.swarm.refreshSeconds=1",
  "--providers.providersThrottleDuration=100ms",
  "--providers.file.directory=/dynamic",
  // If a node loses power, connections to its tasks hang. After this timeout, Traefik retries the request on another
  // task.
  "--serversTransport.forwardingTimeouts.dialTimeout=2s",
  // If a server closes an idle connection just as Traefik reuses it, a POST request gets a 502. So the proxy must close
  // first. Gunicorn closes after 2 s, and Node.js, Uvicorn and Apache after 5 s.
  "--serversTransport.forwardingTimeouts.idleConnTimeout=1s",
  "--global.checkNewVersion=false",
];
export const MIDDLEWARES = {
  retry: { retry: { attempts: 3 } },
  via: {
    headers: {
      customRequestHeaders: {
        // An empty value removes a header.
        ...Object.fromEntries(FORGED_HEADERS.map(name => [name, ""])),
        // The routers have read this secret by now.
        [PASS_HEADER]: "",
        // Traefik sees only HTTP behind a load balancer.
        "X-Forwarded-Proto": "https",
        "X-Forwarded-Port": "443",
      },
      // After a deployment, `pulumi up` requests each URL, and uses this header to confirm that a Traefik route
      // matched.
      customResponseHeaders: { Via: "1.1 traefik" },
    },
  },
};

/** Returns the names of the entry points that a user's flags may configure. */
export const entryPointsOf = (hasBalancer: boolean): string[] => (hasBalancer ? ["http"] : ["http", "https"]);

/** Returns Traefik's flags for the entry point that serves the sites. */
const entryPointFlags = (entryPoint: string, port: number, timeoutSeconds: number): string[] =>
  [
    `address=:${port}`,
    "asDefault=true",
    "http.middlewares=via@file,retry@file",
    // Traefik never forwards a `;` in a query. By default it sends `&`, which splits the value. `%3B` keeps the value.
    "http.encodeQuerySemicolons=true",
    `transport.respondingTimeouts.readTimeout=${timeoutSeconds}s`,
  ].map(flag => `--entryPoints.${entryPoint}.${flag}`);

/** The parts of Traefik's service definition that depend on whether there is a load balancer. */
interface TraefikSettings {
  readonly flags: readonly string[];
  readonly ports: readonly number[];
  readonly labels: Readonly<Record<string, string>>;
  /** The `tcp` section of the dynamic configuration. */
  readonly tcp?: object;
  /** The longest time that Traefik may need to stop. */
  readonly graceSeconds: number;
}

/** Returns Traefik's settings for serving plain HTTP behind a load balancer. */
function behindBalancer(
  { trusted, certificateNames, sharesEntryPoint }: BehindBalancer,
  timeoutSeconds: number,
): TraefikSettings {
  const drain = `transport.lifeCycle.requestAcceptGraceTimeout=${DRAIN_SECONDS}s`;
  const checkFlags = [`address=${CHECK_ADDRESS}`, "http.tls=true", drain].map(
    flag => `--entryPoints.${CHECK_ENTRY_POINT}.${flag}`,
  );

  return {
    flags: [
      ...entryPointFlags("http", BEHIND_BALANCER, timeoutSeconds),
      `--entryPoints.http.proxyProtocol.trustedIPs=${trusted}`,
      // Also trust the load balancer's `X-Forwarded-For` header. LEGACY: a load balancer created by an older version of this
      // package sends that header until it is switched to the PROXY protocol.
      `--entryPoints.http.forwardedHeaders.trustedIPs=${trusted}`,
      `--entryPoints.http.${drain}`,
      "--ping.manualRouting=true",
      ...(sharesEntryPoint ? [] : checkFlags),
    ],
    ports: [BEHIND_BALANCER],
    labels: {
      [INGRESS_LABEL]: "loadBalancer",
      ...(certificateNames && { [NAMES_LABEL]: certificateNames.join(" ") }),
      ...checkLabels(!sharesEntryPoint),
    },
    tcp: sharesEntryPoint ? undefined : checkRouting(trusted),
    graceSeconds: DRAIN_SECONDS + LAST_REQUESTS_SECONDS,
  };
}

/** Returns Traefik's settings for a cluster without a load balancer, where Traefik obtains the certificates itself. */
function withoutBalancer({ email, server }: Direct, timeoutSeconds: number): TraefikSettings {
  const acme = Object.entries({
    storage: CERTIFICATE_FILE,
    "httpChallenge.entryPoint": "http",
    // The default, RSA 4096, costs several times as much CPU time for each new connection.
    keyType: "EC256",
    email,
    caServer: server,
  });

  return {
    flags: [
      "--entryPoints.http.address=:80",
      "--entryPoints.http.http.redirections.entryPoint.to=https",
      ...entryPointFlags("https", 443, timeoutSeconds),
      "--entryPoints.https.http.tls.certResolver=acme",
      ...entryPointsOf(false).map(
        name => `--entryPoints.${name}.transport.lifeCycle.graceTimeOut=${DIRECT_LAST_REQUESTS_SECONDS}s`,
      ),
      ...acme.flatMap(([key, value]) => (value ? `--certificatesResolvers.acme.acme.${key}=${value}` : [])),
    ],
    ports: [80, 443],
    labels: { [INGRESS_LABEL]: "direct" },
    // This leaves room for a user's flag that restores Traefik's default.
    graceSeconds: LAST_REQUESTS_SECONDS,
  };
}

/**
 * Joins the flags that set the same list of middlewares or trusted addresses, so that a user's flag adds to the proxy's own
 * list. For a repeated flag Traefik takes the last value, although version 3.7.1 still joins lists.
 */
function joinLists(flags: readonly string[]): string[] {
  const joined = new Map<string | number, string>();
  for (const [position, flag] of flags.entries()) {
    const [, list, values] = /^(--[^=]+\.(?:middlewares|trustedips))=(.*)/i.exec(flag) ?? [];
    const key = list?.toLowerCase() ?? position;
    if (!joined.has(key)) joined.set(key, flag);
    else if (values) joined.set(key, `${joined.get(key)},${values}`);
  }
  return [...joined.values()];
}

/** Returns the parts of Traefik's service definition that configure Traefik itself. */
export function traefikSettings({
  form,
  timeoutSeconds,
  accessLog,
  flags = [],
  images,
}: ProxySettings): TraefikSettings & { readonly image: string } {
  const settings =
    "node" in form ? withoutBalancer(form, timeoutSeconds) : behindBalancer(form, timeoutSeconds);
  return {
    ...settings,
    image: images?.traefik ?? "traefik:v3.7",
    flags: joinLists([...FLAGS, ...settings.flags, ...(accessLog ? ["--accessLog=true"] : []), ...flags]),
  };
}
