/**
 * Configures how the proxy answers the load balancer's health check.
 *
 * An entry point's middlewares and redirections apply to all of its routers, so a user's allow list would refuse the check.
 * A TCP router therefore passes the load balancer's own connections to an entry point without such rules. Only those
 * connections have an address in the VPC: for a visitor, the PROXY protocol reports the visitor's public address.
 *
 * The check keeps the sites' port. The firewall and the load balancer thus suit every version of the proxy, also in the
 * middle of its update or rollback.
 */

/** The path of the load balancer's health check. */
export const CHECK_PATH = "/.well-known/ingress-ping";
export const CHECK_ENTRY_POINT = "balancer-check";
/** The address of that entry point, inside the proxy's container. */
export const CHECK_ADDRESS = "127.0.0.1:8479";
/** Outranks the routers in users' labels. It is the highest round number that JSON keeps exact. */
const PRIORITY = 9e15;

/**
 * Returns the labels with the route of the health check. That route is defined in labels, like the routes of all other
 * services. The check therefore passes only after Traefik has loaded the services' routes.
 */
export function checkLabels(hasOwnEntryPoint: boolean): Record<string, string> {
  return {
    "traefik.enable": "true",
    "traefik.http.routers.ping.rule": `Path(\`${CHECK_PATH}\`)`,
    "traefik.http.routers.ping.priority": hasOwnEntryPoint ? String(PRIORITY) : "1000000",
    "traefik.http.routers.ping.service": "ping@internal",
    // switch.ts requests the path as a visitor.
    ...(hasOwnEntryPoint && { "traefik.http.routers.ping.entryPoints": `http,${CHECK_ENTRY_POINT}` }),
    // Traefik requires a port for every Swarm service. No traffic is sent to this one.
    "traefik.http.services.ping.loadBalancer.server.port": "80",
  };
}

/**
 * Returns the `tcp` section of Traefik's dynamic configuration, which leads the health check to its entry point.
 *
 * A load balancer may end each check by resetting the connection. Traefik logs an error for that unless it forwards with TLS.
 */
export function checkRouting(vpcRange: string): object {
  const router = {
    entryPoints: ["http"],
    rule: `ClientIP(\`${vpcRange}\`)`,
    priority: PRIORITY,
    service: CHECK_ENTRY_POINT,
  };
  const loadBalancer = {
    servers: [{ address: CHECK_ADDRESS, tls: true }],
    serversTransport: CHECK_ENTRY_POINT,
  };
  return {
    routers: { [CHECK_ENTRY_POINT]: router },
    services: { [CHECK_ENTRY_POINT]: { loadBalancer } },
    // The entry point has Traefik's default certificate.
    serversTransports: { [CHECK_ENTRY_POINT]: { tls: { insecureSkipVerify: true } } },
  };
}
