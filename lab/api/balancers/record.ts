/** The lab's records of load balancers and their certificates. */
import type { Assignment } from "../records";

/** A rule that forwards a port of the load balancer to a port of the droplets. */
export interface ForwardingRule {
  readonly entry_protocol: "http" | "https" | "tcp";
  readonly entry_port: number;
  readonly target_protocol: "http" | "https" | "tcp";
  readonly target_port: number;
  /** The id of the certificate that the load balancer uses to terminate TLS; empty if this rule does not terminate TLS. */
  readonly certificate_id: string;
  readonly tls_passthrough: boolean;
}

/** The health check that a load balancer runs against its droplets. Times are in seconds. */
export interface HealthCheck {
  readonly protocol: "http" | "tcp";
  readonly port: number;
  readonly path: string;
  readonly check_interval_seconds: number;
  readonly response_timeout_seconds: number;
  readonly healthy_threshold: number;
  readonly unhealthy_threshold: number;
}

/** The load balancer settings that a request can set, named as in DigitalOcean's API. */
export interface BalancerContent {
  readonly name: string;
  readonly forwarding_rules: readonly ForwardingRule[];
  readonly health_check: HealthCheck;
  readonly algorithm: "round_robin" | "least_connections";
  readonly size_unit: number;
  /** The tag of the droplets behind the load balancer; empty if `droplet_ids` names them. */
  readonly tag: string;
  readonly droplet_ids: readonly number[];
  readonly redirect_http_to_https: boolean;
  readonly enable_proxy_protocol: boolean;
  readonly enable_backend_keepalive: boolean;
  readonly disable_lets_encrypt_dns_records: boolean;
  readonly http_idle_timeout_seconds: number;
}

/** A certificate for load balancers. No private key is stored here: the lab generates one for each load balancer. */
export interface CertificateRecord {
  readonly id: string;
  readonly name: string;
  /** The DNS names that the certificate is valid for. */
  readonly domains: readonly string[];
  /** The time at which the certificate stops being `pending`, in milliseconds since the epoch. */
  readonly issuedAt: number;
  hasFailed: boolean;
  readonly createdAt: string;
}

export interface LoadBalancerRecord {
  readonly id: string;
  /** A copy of `content.name`. */
  name: string;
  content: BalancerContent;
  readonly region: string;
  readonly vpcId: string;
  readonly publicAddress: string;
  /** The address from which the load balancer sends requests to droplets. */
  readonly privateAddress: string;
  status: "new" | "active" | "errored";
  /** The id of the machine that runs the load balancer. Absent for the dummy load balancer that `seed.ts` creates. */
  readonly hostId?: number;
  readonly createdAt: string;
  project?: Assignment;
}

export function stateOf({ issuedAt, hasFailed }: CertificateRecord): "pending" | "verified" | "error" {
  if (Date.now() < issuedAt) return "pending";
  return hasFailed ? "error" : "verified";
}
