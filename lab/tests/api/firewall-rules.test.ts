import { type FirewallView, type Member, resolveFirewalls } from "../../api/firewall-rules";
import type { FirewallRule, RuleTarget } from "../../api/records";

const member = (id: number, tags: string[], ...addresses: string[]): Member => ({ id, tags, addresses });
const tcp = (ports: string, target: RuleTarget): FirewallRule => ({ protocol: "tcp", ports, target });
const firewall = (id: string, more: Partial<FirewallView>): FirewallView => ({
  id,
  dropletIds: [],
  tags: [],
  inbound: [],
  outbound: [],
  ...more,
});

const manager = member(1, ["swarm", "manager"], "198.18.0.2", "10.0.0.2");
const worker = member(2, ["swarm"], "198.18.0.3", "10.0.0.3");
const stranger = member(3, [], "198.18.0.4", "10.0.0.4");
const all = [manager, worker, stranger];

const inboundOf = (firewalls: FirewallView[], id: number, members = all) =>
  resolveFirewalls(firewalls, members).get(id)?.firewall.rules?.inbound;

test("a firewall without inbound rules lets nothing in", () => {
  expect(inboundOf([firewall("a", { tags: ["swarm"] })], worker.id)).toEqual([]);
});

test("a droplet stands for all its addresses, a reserved IP included, and one that is gone for none", () => {
  const holder = member(2, ["swarm"], "198.18.0.3", "10.0.0.3", "198.18.0.254");
  const target = { droplet_ids: [2, 99] };
  const rules = inboundOf([firewall("a", { dropletIds: [1], inbound: [tcp("22", target)] })], 1, [
    manager,
    holder,
  ]);
  expect(rules?.[0]?.ranges).toEqual(["10.0.0.3/32", "198.18.0.254/32", "198.18.0.3/32"]);
});

test("IPv4 and IPv6 addresses become ranges, without duplicates", () => {
  const addresses = ["192.0.2.7", "0.0.0.0/0", "::/0", "2001:db8::1", "192.0.2.7/32"];
  const rules = inboundOf([firewall("a", { dropletIds: [1], inbound: [tcp("0", { addresses })] })], 1);
  expect(rules).toEqual([
    { protocol: "tcp", ports: "all", ranges: ["0.0.0.0/0", "192.0.2.7/32", "2001:db8::1/128", "::/0"] },
  ]);
});

test("several firewalls add up", () => {
  const rules = inboundOf(
    [
      firewall("a", { tags: ["swarm"], inbound: [tcp("22", { addresses: ["192.0.2.1"] })] }),
      firewall("b", { dropletIds: [1], inbound: [tcp("80", { addresses: ["0.0.0.0/0"] })] }),
    ],
    manager.id,
  );
  expect(rules?.map(rule => rule.ports)).toEqual(["22", "80"]);
});
