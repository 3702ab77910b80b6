/** Writes the compose file of the proxy: Traefik, and beside it an HAProxy that filters its requests to the Docker API. */
import type * as pulumi from "@pulumi/pulumi";

import { ADDRESS_LABEL, INGRESS_LABEL, INGRESS_NETWORK } from "../network/ingress";
import type { LetsEncryptOptions, ProxyImages } from "./args";

/** The port of the managers to which the load balancer sends requests. */
export const BEHIND_BALANCER = 8480;
/** The path that the load balancer asks for. */
export const CHECK_PATH = "/.well-known/ingress-ping";
/** How long a proxy that is to stop serves on, while the load balancer's checks fail. They need 15 s. */
const LEAVING_SECONDS = 25;
const LAST_REQUESTS_SECONDS = 10;
/** How long the load balancer needs to find a new proxy, before the next one stops. */
const ARRIVING_SECONDS = 10;

/** The engine's filter for services with Traefik's label, as a query. In HAProxy's configuration a percent sign is doubled. */
const LABELED = encodeURIComponent('{"label":["traefik.enable"]}').replaceAll("%", "%%");

interface BehindBalancer {
  /** The addresses that may tell the client's address. */
  readonly trusted: string;
  /** The names of the certificate, if they are known. */
  readonly certificateNames?: readonly string[];
}

interface Direct extends pulumi.Unwrap<LetsEncryptOptions> {
  /** The name of the first manager. */
  readonly node: string;
}

/** The settings of one of the two forms. `address` is the public one. */
export type Form = (BehindBalancer | Direct) & { readonly address: string };

export interface ProxySettings {
  readonly form: Form;
  readonly timeoutSeconds: number;
  readonly accessLog?: boolean;
  readonly images?: pulumi.Unwrap<ProxyImages>;
}

/**
 * The engine's socket is root on the swarm. Even its answers to these questions have every service's environment, so only the Traefik
 * of the same node gets them, through a volume. HAProxy outlives a Traefik that stops, which has to follow the tasks until its end.
 *
 * If the swarm loses its leader between two questions, Traefik reads each error as "this service has no tasks", and drops its route. So
 * HAProxy passes on no error of the engine, but asks again each second. Traefik waits, and serves the routes that it knows.
 *
 * Each second, Traefik asks for the tasks of every service that it is shown, and for the node of each task. So HAProxy shows it only the
 * services with its label, and caches the nodes, of which it needs only the address. It also caches the version, for which the engine
 * starts other programs.
 */
const filter = (graceSeconds: number): string => `global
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
  http-request set-query filters=${LABELED} if { path_end /services }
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
  // Docker stops a task 2 s after it was told to, and by then Traefik has to know.
  "--providers.swarm.refreshSeconds=1",
  "--providers.providersThrottleDuration=100ms",
  "--providers.file.directory=/dynamic",
  // A task on a node that has lost its power takes no connection. The request then goes to another one.
  "--serversTransport.forwardingTimeouts.dialTimeout=2s",
  "--global.checkNewVersion=false",
];
const MIDDLEWARES = {
  retry: { retry: { attempts: 3 } },
  via: {
    headers: {
      // Traefik replaces a client's `X-Forwarded-*`, but not its `Forwarded`. Behind a load balancer it sees only HTTP.
      customRequestHeaders: { Forwarded: "", "X-Forwarded-Proto": "https", "X-Forwarded-Port": "443" },
      // The checks of URLs tell by this that a route has matched.
      customResponseHeaders: { Via: "1.1 traefik" },
    },
  },
};
const serving = (entryPoint: string, port: number, timeoutSeconds: number): string[] =>
  [
    `address=:${port}`,
    "asDefault=true",
    "http.middlewares=via@file,retry@file",
    `transport.respondingTimeouts.readTimeout=${timeoutSeconds}s`,
  ].map(flag => `--entryPoints.${entryPoint}.${flag}`);

/** What a form adds to Traefik's service. */
interface Part {
  readonly flags: readonly string[];
  readonly ports: readonly number[];
  readonly labels: Readonly<Record<string, string>>;
  readonly graceSeconds: number;
  readonly service?: object;
}

function behindBalancer({ trusted, certificateNames }: BehindBalancer, timeoutSeconds: number): Part {
  return {
    flags: [
      ...serving("http", BEHIND_BALANCER, timeoutSeconds),
      `--entryPoints.http.proxyProtocol.trustedIPs=${trusted}`,
      // For the load balancer of an earlier version, until it sends the PROXY protocol.
      `--entryPoints.http.forwardedHeaders.trustedIPs=${trusted}`,
      `--entryPoints.http.transport.lifeCycle.requestAcceptGraceTimeout=${LEAVING_SECONDS}s`,
      "--ping.manualRouting=true",
    ],
    ports: [BEHIND_BALANCER],
    labels: {
      [INGRESS_LABEL]: "loadBalancer",
      ...(certificateNames && { [`${INGRESS_LABEL}.names`]: certificateNames.join(" ") }),
      // A route like those of the services: the load balancer finds it only when Traefik knows them.
      "traefik.enable": "true",
      "traefik.http.routers.ping.rule": `Path(\`${CHECK_PATH}\`)`,
      "traefik.http.routers.ping.priority": "1000000",
      "traefik.http.routers.ping.service": "ping@internal",
      // A swarm's service needs a port. Nothing is sent there.
      "traefik.http.services.ping.loadBalancer.server.port": "80",
    },
    graceSeconds: LEAVING_SECONDS + LAST_REQUESTS_SECONDS,
  };
}

function direct(
  { email, server, serverCertificate, retrySeconds = 720 }: Direct,
  timeoutSeconds: number,
): Part {
  const acme = Object.entries({
    storage: "/certificates/acme.json",
    "httpChallenge.entryPoint": "http",
    email,
    caServer: server,
  });
  // Traefik asks again for a certificate only when its configuration changes.
  const retry = `while sleep ${retrySeconds}; do echo "http: {middlewares: {at-$(date +%s): {compress: {}}}}" >/dynamic/retry.yaml; done`;
  return {
    flags: [
      "--entryPoints.http.address=:80",
      "--entryPoints.http.http.redirections.entryPoint.to=https",
      ...serving("https", 443, timeoutSeconds),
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

/** Returns the text of the compose file. */
export function proxyFile({ form, timeoutSeconds, accessLog, images }: ProxySettings): string {
  const { flags, ports, labels, graceSeconds, service } =
    "node" in form ? direct(form, timeoutSeconds) : behindBalancer(form, timeoutSeconds);
  const authority = "node" in form && form.serverCertificate;
  const where =
    "node" in form ? `node.labels.digitalocean-swarm.node == ${form.node}` : "node.role == manager";
  // The volumes of a global service are no data: they hold no node.
  const deploy = { mode: "global", placement: { constraints: [where] } };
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
        // The routing mesh would hide the client's address.
        ports: ports.map(port => ({ target: port, published: port, mode: "host" })),
        networks: ["web"],
        stop_grace_period,
        deploy: {
          ...deploy,
          labels: { ...labels, [ADDRESS_LABEL]: form.address },
          update_config: { delay: `${ARRIVING_SECONDS}s` },
          rollback_config: { delay: `${ARRIVING_SECONDS}s` },
        },
        ...service,
      },
    },
    configs: {
      filter: { content: filter(graceSeconds) },
      middlewares: { content: JSON.stringify({ http: { middlewares: MIDDLEWARES } }) },
      ...(authority && { "authority.pem": { content: authority } }),
    },
    networks: { web: { name: INGRESS_NETWORK }, filter: { internal: true } },
    volumes: { questions: {}, certificates: {} },
  };
  return JSON.stringify(file).replaceAll("$", "$$$$");
}
