/**
 * Generates the proxy's compose file: Traefik, and an HAProxy that filters Traefik's requests to the Docker API.
 *
 * Proxies never share certificates. Either the load balancer holds the certificates, or there is a single proxy.
 */
import { ADDRESS_LABEL, CERTIFICATE_VOLUME, INGRESS_NETWORK, RETRY_LABEL } from "../../network/ingress";
import { MIDDLEWARES, type ProxySettings, traefikSettings } from "./traefik";

/** The pause between updating one proxy and the next. It lets the load balancer start using the updated proxy first. */
const UPDATE_DELAY_SECONDS = 10;

/**
 * A Docker API filter that selects the services with Traefik's label. Percent signs are doubled to escape them in
 * HAProxy's configuration.
 */
const TRAEFIK_LABEL_FILTER = encodeURIComponent('{"label":["traefik.enable"]}').replaceAll("%", "%%");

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

/** Returns the contents of the proxy's compose file. */
export function proxyFile(settings: ProxySettings): string {
  const { form, images } = settings;
  const { image, flags, ports, labels, tcp, graceSeconds } = traefikSettings(settings);
  const authority = "node" in form && form.serverCertificate;
  // The first manager's timer reads this label, and has the default: see nodes-program/src/certificates.
  const retryLabel = "node" in form && form.retrySeconds && { [RETRY_LABEL]: String(form.retrySeconds) };
  const constraint =
    "node" in form ? `node.labels.digitalocean-swarm.node == ${form.node}` : "node.role == manager";

  // The data-loss check counts the proxy as an agent, so its volumes never block the removal of a node. The first manager's
  // successor gets the certificates from swarm/membership/certificates.ts.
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
        image,
        command: flags,
        configs: [
          { source: "middlewares", target: "/dynamic/middlewares.yaml" },
          ...(authority ? ["authority.pem"] : []),
        ],
        volumes: [
          "questions:/questions:ro",
          ...("node" in form ? [`${CERTIFICATE_VOLUME}:/certificates`] : []),
        ],
        // Publish in host mode, because the routing mesh would hide the client's address.
        ports: ports.map(port => ({ target: port, published: port, mode: "host" })),
        networks: ["web"],
        stop_grace_period,
        deploy: {
          ...deploy,
          labels: { ...labels, ...retryLabel, [ADDRESS_LABEL]: form.address },
          update_config: { delay: `${UPDATE_DELAY_SECONDS}s` },
          rollback_config: { delay: `${UPDATE_DELAY_SECONDS}s` },
        },
        ...(authority && { environment: { LEGO_CA_CERTIFICATES: "/authority.pem" } }),
      },
    },
    configs: {
      filter: { content: haproxyConfig(graceSeconds) },
      middlewares: { content: JSON.stringify({ http: { middlewares: MIDDLEWARES }, tcp }) },
      ...(authority && { "authority.pem": { content: authority } }),
    },
    networks: { web: { name: INGRESS_NETWORK }, filter: { internal: true } },
    volumes: { questions: {}, [CERTIFICATE_VOLUME]: {} },
  };
  return JSON.stringify(file).replaceAll("$", "$$$$");
}
