/**
 * Generates the proxy's compose file: Traefik, and an HAProxy that filters Traefik's requests to the Docker API.
 *
 * Proxies never share certificates. Either the load balancer holds the certificates, or there is a single proxy.
 */
import type * as pulumi from "@pulumi/pulumi";

import { ADDRESS_LABEL, INGRESS_LABEL, INGRESS_NETWORK } from "../network/ingress";
import type { LetsEncryptOptions, ProxyImages } from "./args";

/** The port on the managers that the load balancer forwards requests to. */
export const BEHIND_BALANCER = 8480;
/** The path of the load balancer's health check. */
export const CHECK_PATH = "/.well-known/ingress-ping";
/**
 * How long a proxy keeps serving requests after it is told to stop. It fails its health check during this time, and the
 * load balancer needs 15 s to notice that.
 */
const DRAIN_SECONDS = 25;
const LAST_REQUESTS_SECONDS = 10;
/** The pause between updating one proxy and the next. It lets the load balancer start using the updated proxy first. */
const UPDATE_DELAY_SECONDS = 10;
/** The default of `letsEncrypt.retrySeconds`. */
export const RETRY_SECONDS = 720;

/**
 * A Docker API filter that selects the services with Traefik's label. Percent signs are doubled to escape them in
 * HAProxy's configuration.
 */
const TRAEFIK_LABEL_FILTER = encodeURIComponent('{"label":["traefik.enable"]}').replaceAll("%", "%%");

interface BehindBalancer {
  /** The IP range that is trusted to report the client's address. */
  readonly trusted: string;
  /** The host names that the certificate covers, if they are known. */
  readonly certificateNames?: readonly string[];
}

interface Direct extends pulumi.Unwrap<LetsEncryptOptions> {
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
  readonly images?: pulumi.Unwrap<ProxyImages>;
}

/**
 * Returns the configuration of the HAProxy that filters Traefik's requests to the Docker API.
 *
 * The Docker socket gives root access to the swarm. Even the allowed read-only responses contain every service's
 * environment, so only the Traefik on the same node can reach the filter, through a socket in a volume. On shutdown, HAProxy
 * keeps running longer than Traefik, which must track tasks until it exits.
 *
 * If the swarm loses its leader between two requests, Traefik interprets each error as "this service has no tasks" and drops
 * the route. So HAProxy never forwards a server error from the engine, and retries every second instead. Meanwhile Traefik
 * waits, and serves the routes that it already knows.
 *
 * Every second, Traefik requests the tasks of every service that it sees, and the node of each task. To limit the load,
 * HAProxy lists only services with Traefik's label, and caches the responses about nodes, from which Traefik reads only
 * the address. HAProxy also caches `/version`, because the engine starts other programs to answer it.
 */
const haproxyConfig = (graceSeconds: number): string => `global
  grace ${graceSeconds}s
  hard-stop-after ${graceSeconds + 2}s
  maxconn 100
defaults
  mode http
  timeout connect 5s
  timeout client 1m
  timeout server 1m
cache answers
  total-max-size 16
  max-age 60
listen engine
  bind /questions/filter mode 600
  http-request deny unless { method GET HEAD } { path_reg ^(/v[0-9.]+)?/(_ping|version|services|tasks|networks|nodes/[a-z0-9]+)$ }
  http-request set-query filters=${TRAEFIK_LABEL_FILTER} if { path_end /services }
  http-request set-var(txn.cached) bool(true) if { path_reg /(version|nodes/[a-z0-9]+)$ }
  http-request cache-use answers if { var(txn.cached) -m found }
  http-response set-header Cache-Control max-age=60 if { var(txn.cached) -m found }
  http-response cache-store answers if { var(txn.cached) -m found }
  tcp-response inspect-delay 1s
  tcp-response content accept if { status lt 500 } || WAIT_END
  retry-on all-retryable-errors
  retries 1000000
  server engine /var/run/docker.sock
`;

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
  "--global.checkNewVersion=false",
];
const MIDDLEWARES = {
  retry: { retry: { attempts: 3 } },
  via: {
    headers: {
      // Clear `Forwarded`, because a client could forge it: Traefik overwrites only the `X-Forwarded-*` headers. Set
      // the protocol and port to HTTPS explicitly, because Traefik sees only HTTP behind a load balancer.
      customRequestHeaders: { Forwarded: "", "X-Forwarded-Proto": "https", "X-Forwarded-Port": "443" },
      // After a deployment, `pulumi up` requests each URL, and uses this header to confirm that a Traefik route
      // matched.
      customResponseHeaders: { Via: "1.1 traefik" },
    },
  },
};
/** Returns Traefik's flags for the entry point that serves the sites. */
const entryPointFlags = (entryPoint: string, port: number, timeoutSeconds: number): string[] =>
  [
    `address=:${port}`,
    "asDefault=true",
    "http.middlewares=via@file,retry@file",
    `transport.respondingTimeouts.readTimeout=${timeoutSeconds}s`,
  ].map(flag => `--entryPoints.${entryPoint}.${flag}`);

/** The parts of Traefik's service definition that depend on whether there is a load balancer. */
interface TraefikSettings {
  readonly flags: readonly string[];
  readonly ports: readonly number[];
  readonly labels: Readonly<Record<string, string>>;
  readonly graceSeconds: number;
  readonly service?: object;
}

/** Returns Traefik's settings for serving plain HTTP behind a load balancer. */
function behindBalancer(
  { trusted, certificateNames }: BehindBalancer,
  timeoutSeconds: number,
): TraefikSettings {
  return {
    flags: [
      ...entryPointFlags("http", BEHIND_BALANCER, timeoutSeconds),
      `--entryPoints.http.proxyProtocol.trustedIPs=${trusted}`,
      // Also trust the load balancer's `X-Forwarded-For` header. A load balancer created by an older version of this
      // package sends that header until it is switched to the PROXY protocol.
      `--entryPoints.http.forwardedHeaders.trustedIPs=${trusted}`,
      `--entryPoints.http.transport.lifeCycle.requestAcceptGraceTimeout=${DRAIN_SECONDS}s`,
      "--ping.manualRouting=true",
    ],
    ports: [BEHIND_BALANCER],
    labels: {
      [INGRESS_LABEL]: "loadBalancer",
      ...(certificateNames && { [`${INGRESS_LABEL}.names`]: certificateNames.join(" ") }),
      // The route for the load balancer's health check is defined in labels, like the routes of all other services. The
      // check therefore passes only after Traefik has loaded the services' routes.
      "traefik.enable": "true",
      "traefik.http.routers.ping.rule": `Path(\`${CHECK_PATH}\`)`,
      "traefik.http.routers.ping.priority": "1000000",
      "traefik.http.routers.ping.service": "ping@internal",
      // Traefik requires a port for every Swarm service. No traffic is sent to this one.
      "traefik.http.services.ping.loadBalancer.server.port": "80",
    },
    graceSeconds: DRAIN_SECONDS + LAST_REQUESTS_SECONDS,
  };
}

/** Returns Traefik's settings for a cluster without a load balancer, where Traefik obtains the certificates itself. */
function withoutBalancer(
  { email, server, serverCertificate, retrySeconds = RETRY_SECONDS }: Direct,
  timeoutSeconds: number,
): TraefikSettings {
  const acme = Object.entries({
    storage: "/certificates/acme.json",
    "httpChallenge.entryPoint": "http",
    email,
    caServer: server,
  });

  // Traefik retries a failed certificate request only when its configuration changes, so this loop triggers retries by
  // regularly rewriting a dummy middleware.
  const retry = `while sleep ${retrySeconds}; do echo "http: {middlewares: {at-$(date +%s): {compress: {}}}}" >/dynamic/retry.yaml; done`;
  return {
    flags: [
      "--entryPoints.http.address=:80",
      "--entryPoints.http.http.redirections.entryPoint.to=https",
      ...entryPointFlags("https", 443, timeoutSeconds),
      "--entryPoints.https.http.tls.certResolver=acme",
      ...acme.flatMap(([key, value]) => (value ? `--certificatesResolvers.acme.acme.${key}=${value}` : [])),
    ],
    ports: [80, 443],
    labels: { [INGRESS_LABEL]: "direct" },
    graceSeconds: LAST_REQUESTS_SECONDS,
    service: {
      entrypoint: ["sh", "-c", `${retry} & exec traefik "$@"`, "sh"],
      environment: serverCertificate ? { LEGO_CA_CERTIFICATES: "/authority.pem" } : {},
    },
  };
}

/** Returns the contents of the proxy's compose file. */
export function proxyFile({ form, timeoutSeconds, accessLog, images }: ProxySettings): string {
  const { flags, ports, labels, graceSeconds, service } =
    "node" in form ? withoutBalancer(form, timeoutSeconds) : behindBalancer(form, timeoutSeconds);
  const authority = "node" in form && form.serverCertificate;
  const constraint =
    "node" in form ? `node.labels.digitalocean-swarm.node == ${form.node}` : "node.role == manager";

  // The data-loss check counts the proxy as an agent, so its volumes never block the removal of a node.
  const deploy = { mode: "global", placement: { constraints: [constraint] } };
  const stop_grace_period = `${graceSeconds + 5}s`;
  const file = {
    services: {
      filter: {
        image: images?.haproxy ?? "haproxy:3.0-alpine",
        entrypoint: ["haproxy", "-W", "-db", "-f", "/filter.cfg"],
        user: "root",
        configs: [{ source: "filter", target: "/filter.cfg" }],
        volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro", "questions:/questions"],
        networks: ["filter"],
        stop_signal: "SIGUSR1",
        stop_grace_period,
        deploy,
      },
      traefik: {
        image: images?.traefik ?? "traefik:v3.7",
        command: [...FLAGS, ...flags, ...(accessLog ? ["--accessLog=true"] : [])],
        configs: [
          { source: "middlewares", target: "/dynamic/middlewares.yaml" },
          ...(authority ? ["authority.pem"] : []),
        ],
        volumes: ["questions:/questions:ro", ...("node" in form ? ["certificates:/certificates"] : [])],
        // Publish in host mode, because the routing mesh would hide the client's address.
        ports: ports.map(port => ({ target: port, published: port, mode: "host" })),
        networks: ["web"],
        stop_grace_period,
        deploy: {
          ...deploy,
          labels: { ...labels, [ADDRESS_LABEL]: form.address },
          update_config: { delay: `${UPDATE_DELAY_SECONDS}s` },
          rollback_config: { delay: `${UPDATE_DELAY_SECONDS}s` },
        },
        ...service,
      },
    },
    configs: {
      filter: { content: haproxyConfig(graceSeconds) },
      middlewares: { content: JSON.stringify({ http: { middlewares: MIDDLEWARES } }) },
      ...(authority && { "authority.pem": { content: authority } }),
    },
    networks: { web: { name: INGRESS_NETWORK }, filter: { internal: true } },
    volumes: { questions: {}, certificates: {} },
  };
  return JSON.stringify(file).replaceAll("$", "$$$$");
}
