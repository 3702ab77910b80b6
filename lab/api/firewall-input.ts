/** Parses and validates the firewall settings in API requests, using DigitalOcean's schemas and limits. */
import { type Static, Type } from "@fastify/type-provider-typebox";

import { isAddressOrRange } from "./addresses";
import { ApiError, unprocessable } from "./errors";
import type { FirewallRecord, FirewallRule, RuleTarget } from "./records";
import type { Store } from "./store";
import { requireTags } from "./tagging";

/** DigitalOcean's published limits for one firewall. `entries` are the sources or destinations of one rule. */
const FIREWALL_LIMITS = { droplets: 10, tags: 5, rules: 50, entries: 1000 } as const;

/** Returns the schema of a list that the DigitalOcean provider may also send as `null`. */
function listOf<Item extends Parameters<typeof Type.Array>[0]>(item: Item) {
  return Type.Optional(Type.Union([Type.Array(item), Type.Null()]));
}

const Peers = Type.Object({
  addresses: listOf(Type.String()),
  droplet_ids: listOf(Type.Integer()),
  load_balancer_uids: listOf(Type.String()),
  kubernetes_ids: listOf(Type.String()),
  tags: listOf(Type.String()),
});
const base = {
  action: Type.Optional(Type.String()),
  protocol: Type.String(),
  ports: Type.Optional(Type.String()),
};
const Inbound = Type.Object({ ...base, sources: Peers });
const Outbound = Type.Object({ ...base, destinations: Peers });

/** The schema of the firewall rules in a request body. */
const RulesBody = Type.Object({
  inbound_rules: listOf(Inbound),
  outbound_rules: listOf(Outbound),
});

/** The schema of a request body that creates or replaces a firewall. */
export const FirewallBody = Type.Object({
  // DigitalOcean's documentation has this pattern, which needs at least two characters.
  name: Type.String({ pattern: "^[a-zA-Z0-9][a-zA-Z0-9.-]+$", maxLength: 255 }),
  ...RulesBody.properties,
  droplet_ids: listOf(Type.Integer()),
  tags: listOf(Type.String()),
});

/** The properties of a firewall that a request can change. */
export type FirewallContent = Pick<FirewallRecord, "name" | "inbound" | "outbound" | "dropletIds" | "tags">;

/** A firewall's inbound and outbound rules. */
export type Rules = Pick<FirewallRecord, "inbound" | "outbound">;

/**
 * Validates a request body and returns the firewall's settings.
 * @param self - The firewall that is being replaced, if any.
 * @throws 409 if the name is taken; 422 if a rule is invalid, a limit is exceeded, or a droplet or tag does not exist.
 */
export function readFirewall(
  store: Store,
  body: Static<typeof FirewallBody>,
  self?: FirewallRecord,
): FirewallContent {
  if (store.firewalls.all().some(other => other.name === body.name && other !== self)) {
    throw new ApiError(409, "duplicate name");
  }
  const content: FirewallContent = {
    name: body.name,
    ...readRules(store, body),
    dropletIds: readDropletIds(store, body.droplet_ids ?? []),
    tags: requireTags(store, body.tags ?? []),
  };
  checkLimits(content);
  return content;
}

/** Parses the inbound and outbound rules of a request. @throws 422 if a rule is invalid. */
function readRules(store: Store, body: Static<typeof RulesBody>): Rules {
  return {
    inbound: (body.inbound_rules ?? []).map(rule => readRule(store, rule, rule.sources)),
    outbound: (body.outbound_rules ?? []).map(rule => readRule(store, rule, rule.destinations)),
  };
}

/** Returns the ids without duplicates. @throws 422 if a droplet does not exist. */
export function readDropletIds(store: Store, ids: readonly number[]): number[] {
  const missing = ids.find(id => store.droplets.get(id) === undefined);
  if (missing !== undefined) throw unprocessable(`droplet ${missing} does not exist`);
  return [...new Set(ids)];
}

/** Checks a firewall's size. @throws 422 if it has no rules, or exceeds one of DigitalOcean's limits. */
function checkLimits(content: FirewallContent): void {
  const rules = [...content.inbound, ...content.outbound];
  if (rules.length === 0) throw unprocessable("at least one rule must be specified");
  checkCount("rules", rules.length, FIREWALL_LIMITS.rules);
  checkCount("droplets", content.dropletIds.length, FIREWALL_LIMITS.droplets);
  checkCount("tags", content.tags.length, FIREWALL_LIMITS.tags);
  for (const { target } of rules) {
    checkCount("entries in a rule", countEntries(target), FIREWALL_LIMITS.entries);
  }
}

function checkCount(what: string, count: number, limit: number): void {
  if (count > limit) throw unprocessable(`a firewall can have at most ${limit} ${what}, but has ${count}`);
}

function countEntries(target: RuleTarget): number {
  return Object.values(target as Record<string, unknown[]>).reduce((sum, list) => sum + list.length, 0);
}

function readRule(
  store: Store,
  rule: { action?: string; protocol: string; ports?: string },
  target: Static<typeof Peers>,
): FirewallRule {
  const { action, protocol } = rule;
  if (action !== undefined && action !== "allow" && action !== "deny") {
    throw unprocessable(`invalid action ${action}: allow and deny are allowed`);
  }
  if (protocol !== "tcp" && protocol !== "udp" && protocol !== "icmp") {
    throw unprocessable(`invalid protocol ${protocol}: tcp, udp and icmp are allowed`);
  }
  const { ports: sent = "" } = rule;
  // ICMP has no ports, so `ports` is optional for it. Ports that are sent anyway are returned in the response.
  const ports = protocol === "icmp" && sent === "" ? "0" : readPorts(sent);
  return { action, protocol, ports, target: readTarget(store, target) };
}

/** Normalizes a rule's ports. Requests may use `"0"` or `"all"` for all ports; responses always use `"0"`. */
function readPorts(text: string): string {
  if (text === "all" || text === "0") return "0";
  const [, low, high] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
  const first = Number(low);
  const last = high === undefined ? first : Number(high);
  if (!(first >= 1 && first <= last && last <= 65535)) throw unprocessable(`invalid ports: "${text}"`);
  return text;
}

/**
 * Reads a rule's sources or destinations. Empty lists are left out, because the DigitalOcean provider would see `[]` as a
 * change.
 */
function readTarget(store: Store, sent: Static<typeof Peers>): RuleTarget {
  const target: RuleTarget = {};
  if (sent.addresses?.length) {
    const invalid = sent.addresses.find(address => !isAddressOrRange(address));
    if (invalid !== undefined) throw unprocessable(`invalid address: "${invalid}"`);
    target.addresses = sent.addresses;
  }
  if (sent.droplet_ids?.length) target.droplet_ids = readDropletIds(store, sent.droplet_ids);
  if (sent.load_balancer_uids?.length) {
    const missing = sent.load_balancer_uids.find(id => store.loadBalancers.get(id) === undefined);
    if (missing !== undefined) throw unprocessable(`load balancer ${missing} does not exist`);
    target.load_balancer_uids = [...new Set(sent.load_balancer_uids)];
  }
  if (sent.kubernetes_ids?.length) throw unprocessable("The lab has no Kubernetes clusters.");
  if (sent.tags?.length) target.tags = requireTags(store, sent.tags);
  if (countEntries(target) === 0) throw unprocessable("a rule must have at least one source or destination");
  return target;
}
