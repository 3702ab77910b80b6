import { renderBalancer } from "../../hosts/balancer-config";
import type { HostBalancer } from "../../hosts/hosts";

const BALANCER: HostBalancer = {
  forwarding: [{ mode: "http", port: 80, targetPort: 8080 }],
  targets: ["10.114.0.2", "10.114.0.3"],
  leastConnections: false,
  redirectToHttps: false,
  proxyProtocol: false,
  keepAlive: false,
  idleSeconds: 60,
  check: { path: "/health", port: 9000, intervalSeconds: 10, timeoutSeconds: 5, healthy: 5, unhealthy: 3 },
};
const lines = (more: Partial<HostBalancer>) =>
  renderBalancer({ ...BALANCER, ...more })
    .split("\n")
    .map(line => line.trim());

test("each droplet is a server, on the port of the rule, and is checked on that of the check", () => {
  const servers = lines({}).filter(line => line.startsWith("server "));
  expect(servers).toEqual(
    BALANCER.targets.map(
      address => `server ${address} ${address}:8080 check port 9000 inter 10s rise 5 fall 3`,
    ),
  );
  expect(lines({})).toEqual(expect.arrayContaining(["mode http", "option httpchk GET /health"]));
});

test("HTTPS is ended with a certificate for the names, and is not sent to itself", () => {
  const tls = lines({
    forwarding: [{ mode: "http", port: 443, targetPort: 80, tlsFor: ["a.example.org", "b.example.org"] }],
    redirectToHttps: true,
  });
  expect(tls).toEqual(
    expect.arrayContaining([
      "bind :443 ssl crt /opt/lab/a.example.org+b.example.org.pem",
      "http-request set-header X-Forwarded-Proto https",
    ]),
  );
  expect(tls.filter(line => line.includes("redirect"))).toEqual([]);
});

test("TCP passes as it is, with the client's address before it if that is asked for", () => {
  const tcp = lines({
    forwarding: [{ mode: "tcp", port: 443, targetPort: 443 }],
    check: { ...BALANCER.check, path: undefined },
    proxyProtocol: true,
    redirectToHttps: true,
  });
  expect(tcp.filter(line => /^(option|http-request)/.test(line))).toEqual([]);
  expect(tcp.filter(line => line.endsWith("send-proxy check-send-proxy"))).toHaveLength(2);
});
