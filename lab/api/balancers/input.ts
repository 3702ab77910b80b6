/**
 * Parses and validates the load balancer settings in API requests. The lab rejects some settings that DigitalOcean accepts,
 * because the simulated load balancers do not support them.
 */
import { type Static, Type } from "@fastify/type-provider-typebox";

import { unprocessable } from "../errors";
import { readDropletIds } from "../firewall-input";
import type { Store } from "../store";
import { requireTags } from "../tagging";
import { type BalancerContent, type ForwardingRule, type HealthCheck, stateOf } from "./record";

const Port = Type.Integer({ minimum: 1, maximum: 65535 });
const Protocol = Type.Enum(["http", "https", "tcp"]);
const Rule = Type.Object({
  entry_protocol: Protocol,
  entry_port: Port,
  target_protocol: Protocol,
  target_port: Port,
  certificate_id: Type.Optional(Type.String()),
  tls_passthrough: Type.Optional(Type.Boolean()),
});
const Check = Type.Object({
  protocol: Type.Optional(Type.Enum(["http", "tcp"])),
  port: Type.Optional(Port),
  path: Type.Optional(Type.String({ pattern: "^(/[\\x21-\\x7e]*)?$" })),
  check_interval_seconds: Type.Optional(Type.Integer({ minimum: 3, maximum: 300 })),
  response_timeout_seconds: Type.Optional(Type.Integer({ minimum: 3, maximum: 300 })),
  healthy_threshold: Type.Optional(Type.Integer({ minimum: 2, maximum: 10 })),
  unhealthy_threshold: Type.Optional(Type.Integer({ minimum: 2, maximum: 10 })),
});

/** The schema of a request body that creates or replaces a load balancer. */
export const BalancerBody = Type.Object({
  name: Type.String({ pattern: "^[a-zA-Z0-9][a-zA-Z0-9.-]*$", maxLength: 255 }),
  region: Type.Optional(Type.String()),
  vpc_uuid: Type.Optional(Type.String()),
  project_id: Type.Optional(Type.String()),
  forwarding_rules: Type.Array(Rule, { minItems: 1 }),
  health_check: Type.Optional(Type.Union([Check, Type.Null()])),
  algorithm: Type.Optional(Type.Enum(["", "round_robin", "least_connections"])),
  size_unit: Type.Optional(Type.Integer({ minimum: 1, maximum: 100 })),
  size: Type.Optional(Type.String()),
  tag: Type.Optional(Type.String()),
  droplet_ids: Type.Optional(Type.Union([Type.Array(Type.Integer()), Type.Null()])),
  redirect_http_to_https: Type.Optional(Type.Boolean()),
  enable_proxy_protocol: Type.Optional(Type.Boolean()),
  enable_backend_keepalive: Type.Optional(Type.Boolean()),
  disable_lets_encrypt_dns_records: Type.Optional(Type.Union([Type.Boolean(), Type.Null()])),
  http_idle_timeout_seconds: Type.Optional(Type.Integer({ minimum: 30, maximum: 600 })),
  sticky_sessions: Type.Optional(
    Type.Union([Type.Object({ type: Type.Optional(Type.Enum(["", "none"])) }), Type.Null()]),
  ),
  type: Type.Optional(Type.Enum(["", "REGIONAL"])),
  network: Type.Optional(Type.Enum(["", "EXTERNAL"])),
  firewall: Type.Optional(
    Type.Union([
      Type.Object({
        allow: Type.Optional(Type.Union([Type.Array(Type.String(), { maxItems: 0 }), Type.Null()])),
        deny: Type.Optional(Type.Union([Type.Array(Type.String(), { maxItems: 0 }), Type.Null()])),
      }),
      Type.Null(),
    ]),
  ),
});

/**
 * Returns the string, or `undefined` if it is empty: the DigitalOcean provider sends an empty string for a setting that is
 * not set.
 */
export const nonEmpty = (text?: string): string | undefined => (text === "" ? undefined : text);

/**
 * Validates a request body and returns the load balancer's settings, with defaults applied.
 * @throws 422 if the body is invalid, names a tag, droplet or certificate that does not exist, or uses a feature that the
 * lab does not support.
 */
export function readBalancer(store: Store, body: Static<typeof BalancerBody>): BalancerContent {
  const rules = body.forwarding_rules.map(rule => readRule(store, rule));
  const ports = rules.map(rule => rule.entry_port);
  if (new Set(ports).size < ports.length) throw unprocessable("entry ports must be unique");
  const ids = body.droplet_ids ?? [];
  const { tag = "" } = body;
  if (tag !== "" && ids.length > 0) throw unprocessable("either droplet_ids or tag can be specified");
  if (body.redirect_http_to_https === true && !rules.some(rule => rule.entry_protocol === "https"))
    throw unprocessable("redirect_http_to_https needs a rule for https");
  return {
    name: body.name,
    forwarding_rules: rules,
    health_check: readCheck(body.health_check ?? {}, rules[0]),
    algorithm: body.algorithm === "least_connections" ? "least_connections" : "round_robin",
    size_unit: body.size_unit ?? 1,
    tag: tag === "" ? "" : (requireTags(store, [tag])[0] ?? ""),
    droplet_ids: readDropletIds(store, ids),
    redirect_http_to_https: body.redirect_http_to_https ?? false,
    enable_proxy_protocol: body.enable_proxy_protocol ?? false,
    enable_backend_keepalive: body.enable_backend_keepalive ?? false,
    disable_lets_encrypt_dns_records: body.disable_lets_encrypt_dns_records ?? false,
    http_idle_timeout_seconds: body.http_idle_timeout_seconds ?? 60,
  };
}

function readRule(store: Store, sent: Static<typeof Rule>): ForwardingRule {
  const { entry_protocol, target_protocol, tls_passthrough = false, certificate_id = "" } = sent;
  const endsTls = certificate_id !== "";
  if ((entry_protocol === "https") !== (tls_passthrough || endsTls) || (tls_passthrough && endsTls))
    throw unprocessable(
      "https rules need either a certificate or tls_passthrough; other protocols accept neither",
    );
  const certificate = store.certificates.get(certificate_id);
  if (endsTls && certificate === undefined) throw unprocessable("the certificate does not exist");
  if (certificate && stateOf(certificate) !== "verified")
    throw unprocessable("the certificate is not verified");
  if (target_protocol !== (endsTls ? "http" : entry_protocol))
    throw unprocessable(
      "In the lab, target_protocol must equal entry_protocol, or be http if the rule has a certificate.",
    );
  return { ...sent, certificate_id, tls_passthrough };
}

/** Fills in a health check's defaults: the target port of the first forwarding rule, and DigitalOcean's default timings. */
function readCheck(sent: Static<typeof Check>, first?: ForwardingRule): HealthCheck {
  const protocol = sent.protocol ?? (first?.entry_protocol === "http" ? "http" : "tcp");
  return {
    protocol,
    port: sent.port ?? first?.target_port ?? 80,
    path: protocol === "http" ? (nonEmpty(sent.path) ?? "/") : "",
    check_interval_seconds: sent.check_interval_seconds ?? 10,
    response_timeout_seconds: sent.response_timeout_seconds ?? 5,
    healthy_threshold: sent.healthy_threshold ?? 5,
    unhealthy_threshold: sent.unhealthy_threshold ?? 3,
  };
}
