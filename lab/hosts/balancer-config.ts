/** Writes HAProxy's configuration for a load balancer. */
import { createHash } from "node:crypto";

import type { HostBalancer } from "./hosts";

/** Returns the name of the file that holds the certificate and the key for these DNS names. */
export const certificateFile = (names: readonly string[]): string =>
  `${createHash("sha256").update(names.join()).digest("hex").slice(0, 16)}.pem`;

/**
 * Renders HAProxy's configuration. Values are not escaped, because the API has validated them, including the health check's
 * path, which is the only free text.
 */
export function renderBalancer(balancer: HostBalancer): string {
  const { idleSeconds, leastConnections, forwarding } = balancer;
  return [
    "global",
    "  maxconn 1000",
    "  stats socket /run/haproxy/admin.sock level admin",
    "  server-state-file /var/lib/haproxy/servers",
    "defaults",
    "  load-server-state-from-file global",
    // The load balancer does not retry failed requests.
    "  retries 0",
    "  timeout connect 5s",
    `  timeout client ${idleSeconds}s`,
    `  timeout server ${idleSeconds}s`,
    `  balance ${leastConnections ? "leastconn" : "roundrobin"}`,
    ...forwarding.flatMap(rule => ["", ...renderRule(balancer, rule)]),
    "",
  ].join("\n");
}

function renderRule(
  { targets, check, proxyProtocol, keepAlive, redirectToHttps }: HostBalancer,
  { mode, port, targetPort, tlsFor }: HostBalancer["forwarding"][number],
): string[] {
  const times = `inter ${check.intervalSeconds}s rise ${check.healthy} fall ${check.unhealthy}`;
  const proxy = proxyProtocol ? " send-proxy check-send-proxy" : "";
  return [
    `listen port-${port}`,
    `  bind :${port}${tlsFor === undefined ? "" : ` ssl crt /opt/lab/${certificateFile(tlsFor)}`}`,
    `  mode ${mode}`,
    ...(mode === "http"
      ? [
          "  option forwardfor",
          ...(keepAlive ? [] : ["  option http-server-close"]),
          `  http-request set-header X-Forwarded-Proto ${tlsFor === undefined ? "http" : "https"}`,
          `  http-request set-header X-Forwarded-Port ${port}`,
          ...(redirectToHttps && tlsFor === undefined
            ? ["  http-request redirect scheme https code 307"]
            : []),
        ]
      : []),
    ...(check.path === undefined ? [] : [`  option httpchk GET ${check.path}`]),
    `  timeout check ${check.timeoutSeconds}s`,
    ...targets.map(
      address => `  server ${address} ${address}:${targetPort} check port ${check.port} ${times}${proxy}`,
    ),
  ];
}
