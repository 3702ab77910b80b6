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

test("TCP is forwarded unchanged, with the PROXY protocol if that is turned on", () => {
  const tcp = lines({
    forwarding: [{ mode: "tcp", port: 443, targetPort: 443 }],
    check: { ...BALANCER.check, path: undefined },
    proxyProtocol: true,
    redirectToHttps: true,
  });
  expect(tcp.filter(line => /^(option|http-request)/.test(line))).toEqual([]);
  expect(tcp.filter(line => line.endsWith("send-proxy check-send-proxy"))).toHaveLength(2);
});
