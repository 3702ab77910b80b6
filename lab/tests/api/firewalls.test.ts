import { type ErrorBody, firewallRequest, Lab, SSH_RULE } from "./helpers";

describe("firewalls", () => {
  test("ports are returned as the provider expects them", async () => {
    const lab = await Lab.start();
    const sources = { addresses: ["0.0.0.0/0"] };
    const sent = ["all", "0", "22", "1-65535", "8000-9000"].map(ports => ({
      protocol: "udp",
      ports,
      sources,
    }));
    const { inbound_rules } = await lab.firewall({
      inbound_rules: sent,
    });
    expect(inbound_rules.map(rule => rule.ports)).toEqual(["0", "0", "22", "1-65535", "8000-9000"]);
  });

  test("icmp needs no ports, and those that are sent come back", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    const sources = { addresses: ["0.0.0.0/0"] };
    const sent = [undefined, "", "all", "1-65535"].map(ports => ({ protocol: "icmp", ports, sources }));
    const { inbound_rules } = await lab.firewall({ inbound_rules: sent, droplet_ids: [id] });
    expect(inbound_rules.map(rule => rule.ports)).toEqual(["0", "0", "0", "1-65535"]);
    expect(Object.keys(lab.inbound(id) ?? {})).toEqual(["icmp/all", "icmp/1-65535"]);
  });

  test("a rule's action comes back, and a deny rule reaches the host as a deny rule", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    const sent = [SSH_RULE, { ...SSH_RULE, action: "allow" }, { ...SSH_RULE, action: "deny" }];
    expect((await lab.firewall({ inbound_rules: sent, droplet_ids: [id] })).inbound_rules).toEqual(sent);
    const applied = lab.hosts.hosts.get(id)?.firewall.rules?.inbound;
    expect(applied?.map(({ isDeny }) => isDeny)).toEqual([undefined, undefined, true]);
  });

  test("a firewall cannot have the name of another one, but can keep its own", async () => {
    const lab = await Lab.start();
    const { id } = await lab.firewall();
    const twice = await lab.post<ErrorBody>("/v2/firewalls", firewallRequest());
    expect(twice).toMatchObject({ status: 409, body: { id: "conflict", message: "duplicate name" } });
    expect((await lab.put(`/v2/firewalls/${id}`, firewallRequest())).status).toBe(200);
  });

  const rule = (more: object) => ({ inbound_rules: [{ ...SSH_RULE, ...more }] });
  test.each([
    ["a bad name", { name: "a_b" }],
    ["no rules", { inbound_rules: [], outbound_rules: null }],
    ["ESP, which swarm's encrypted overlays need", rule({ protocol: "esp" })],
    ["an unknown action", rule({ action: "reject" })],
    ["no ports", rule({ ports: undefined })],
    ["ports in the wrong order", rule({ ports: "9-8" })],
    ["a port that is too high", rule({ ports: "65536" })],
    ["a list of ports", rule({ ports: "22,80" })],
    ["a bad address", rule({ sources: { addresses: ["10.0.0.300"] } })],
    ["no sources", rule({ sources: {} })],
    ["missing sources", rule({ sources: undefined })],
    ["an unknown tag", { tags: ["nobody"] }],
    ["an unknown tag in a rule", rule({ sources: { tags: ["nobody"] } })],
    ["an unknown droplet", { droplet_ids: [7] }],
    ["an unknown droplet in a rule", rule({ sources: { droplet_ids: [7] } })],
    ["an unknown load balancer", rule({ sources: { load_balancer_uids: ["x"] } })],
    ["a Kubernetes cluster, of which there are none", rule({ sources: { kubernetes_ids: ["x"] } })],
    ["bad ports of icmp", rule({ protocol: "icmp", ports: "many" })],
    ["51 rules", { inbound_rules: Array.from({ length: 50 }, () => SSH_RULE) }],
    ["1001 sources", rule({ sources: { addresses: Array.from({ length: 1001 }, () => "192.0.2.1") } })],
  ])("422 for %s", async (_what, more) => {
    const lab = await Lab.start();
    expect((await lab.post("/v2/firewalls", firewallRequest(more))).status).toBe(422);
  });

  test("a firewall can name at most 10 droplets and 5 tags", async () => {
    const lab = await Lab.start();
    const ids: number[] = [];
    for (let i = 0; i < 11; i++) ids.push((await lab.droplet({ tags: [`t${i % 6}`] })).id);
    const tags = Array.from({ length: 6 }, (_, i) => `t${i}`);
    expect((await lab.post("/v2/firewalls", firewallRequest({ droplet_ids: ids }))).status).toBe(422);
    expect((await lab.post("/v2/firewalls", firewallRequest({ tags }))).status).toBe(422);
    const most = firewallRequest({ droplet_ids: ids.slice(1), tags: tags.slice(1) });
    expect((await lab.post("/v2/firewalls", most)).status).toBe(202);
  });
});
