import { EventEmitter, once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";

import {
  addressOf,
  type DropletBody,
  dropletRequest,
  type FirewallBody,
  firewallRequest,
  Lab,
} from "./helpers";

interface Answered {
  firewall: FirewallBody;
}

describe("the rules on the hosts", () => {
  const swarm = { protocol: "tcp", ports: "2377", sources: { tags: ["swarm"] } };
  const both = (droplet: DropletBody) =>
    (["public", "private"] as const).map(type => `${addressOf(droplet, type)}/32`);

  async function swarmLab(): Promise<Lab> {
    const lab = await Lab.start();
    await lab.post("/v2/tags", { name: "swarm" });
    await lab.firewall({ inbound_rules: [swarm], tags: ["swarm"] });
    return lab;
  }

  test("a droplet boots with its firewall in force", async () => {
    const lab = await swarmLab();
    const droplet = await lab.droplet({ tags: ["swarm"] });
    const { firewall } = lab.hosts.hosts.get(droplet.id)?.spec ?? {};
    expect(firewall?.rules?.inbound[0]?.ranges).toEqual(both(droplet).sort());
    expect(firewall?.rules?.outbound[0]).toEqual({
      protocol: "tcp",
      ports: "all",
      ranges: ["0.0.0.0/0", "::/0"],
    });
    expect(lab.hosts.called("applyFirewall")).toEqual([]);
  });

  test("members let a new one in while it boots, and forget one that is gone", async () => {
    const lab = await swarmLab();
    const first = await lab.droplet({ tags: ["swarm"] });
    const applied = lab.hosts.called("applyFirewall").length;
    const signal = new EventEmitter();
    const create = lab.hosts.create.bind(lab.hosts);
    lab.hosts.create = async spec => {
      await once(signal, "boot");
      await create(spec);
    };
    const { body } = await lab.post<{ droplet: DropletBody }>(
      "/v2/droplets",
      dropletRequest({ tags: ["swarm"] }),
    );
    while (lab.hosts.called("applyFirewall").length === applied) await nextTurn();
    expect(lab.hosts.hosts.has(body.droplet.id)).toBe(false);
    expect(lab.inbound(first.id)?.["tcp/2377"]).toContain("198.18.0.3/32");
    signal.emit("boot");
    await lab.settled();
    const second = await lab.find(body.droplet.id);
    const everyone = [...both(first), ...both(second)].sort();
    expect(lab.inbound(first.id)?.["tcp/2377"]).toEqual(everyone);
    expect(lab.inbound(second.id)?.["tcp/2377"]).toEqual(everyone);
    await lab.delete(`/v2/droplets/${second.id}`);
    await lab.settled();
    expect(lab.inbound(first.id)?.["tcp/2377"]).toEqual(both(first).sort());
  });

  test("rules that come back while their removal is being applied are applied again", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    const first = await lab.firewall({ droplet_ids: [id] });
    const signal = new EventEmitter();
    const applyFirewall = lab.hosts.applyFirewall.bind(lab.hosts);
    lab.hosts.applyFirewall = async (...args) => {
      lab.hosts.applyFirewall = applyFirewall;
      const resumed = once(signal, "resume");
      signal.emit("begun");
      await resumed;
      await applyFirewall(...args);
    };

    await Promise.all([once(signal, "begun"), lab.delete(`/v2/firewalls/${first.id}`)]);
    const { body } = await lab.post<Answered>("/v2/firewalls", firewallRequest({ droplet_ids: [id] }));
    // The lab compares the rules in the next turn.
    await nextTurn();
    signal.emit("resume");
    await lab.settled();
    expect(lab.inbound(id)).toEqual({ "tcp/22": ["192.0.2.0/24"] });
    expect((await lab.get<Answered>(`/v2/firewalls/${body.firewall.id}`)).body.firewall.status).toBe(
      "succeeded",
    );
  });

  test("a firewall that a host refuses has the status failed, and is applied at the next change", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    lab.hosts.failure = ({ method }) => (method === "applyFirewall" ? new Error("nft: no") : undefined);
    const firewall = await lab.firewall({ droplet_ids: [id] });
    const read = async () => (await lab.get<Answered>(`/v2/firewalls/${firewall.id}`)).body.firewall.status;
    expect(await read()).toBe("failed");
    expect(lab.log.join()).toContain("nft: no");
    lab.hosts.failure = undefined;
    await lab.put(`/v2/firewalls/${firewall.id}`, firewallRequest({ droplet_ids: [id] }));
    await lab.settled();
    expect(await read()).toBe("succeeded");
    expect(lab.inbound(id)).toBeDefined();
  });

  test("a droplet gets a firewall with its tag, and is open again without the tag or the firewall", async () => {
    const lab = await swarmLab();
    const { id } = await lab.droplet();
    const resources = { resources: [{ resource_id: id, resource_type: "droplet" }] };
    expect(lab.inbound(id)).toBeUndefined();
    await lab.post("/v2/tags/swarm/resources", resources);
    await lab.settled();
    expect(Object.keys(lab.inbound(id) ?? {})).toEqual(["tcp/2377"]);
    await lab.delete("/v2/tags/swarm/resources", resources);
    await lab.settled();
    expect(lab.inbound(id)).toBeUndefined();
    const other = await lab.firewall({ name: "other", droplet_ids: [id] });
    expect(lab.inbound(id)).toBeDefined();
    await lab.delete(`/v2/firewalls/${other.id}`);
    await lab.settled();
    expect(lab.inbound(id)).toBeUndefined();
  });

  test("a tag stands for the IPv6 addresses of its droplets, too", async () => {
    const lab = await swarmLab();
    const { id } = await lab.droplet({ tags: ["swarm"] });
    await lab.droplet({ ipv6: true, tags: ["swarm"] });
    expect(lab.inbound(id)?.["tcp/2377"]).toContain("2001:db8:c612::c612:3/128");
  });

  test("a reserved IP counts as its holder's address, wherever it goes", async () => {
    const lab = await swarmLab();
    const one = await lab.droplet({ tags: ["swarm"] });
    const two = await lab.droplet();
    const ip = await lab.reservedIp(one.id);
    const range = `${ip}/32`;
    expect(lab.inbound(one.id)?.["tcp/2377"]).toContain(range);
    const assign = { type: "assign", droplet_id: two.id };
    await lab.post(`/v2/reserved_ips/${ip}/actions`, assign);
    await lab.settled();
    expect(lab.inbound(one.id)?.["tcp/2377"]).not.toContain(range);
  });

  test("a droplet that is off gets the current rules when it is powered on", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    const power = async (type: string) => {
      await lab.post(`/v2/droplets/${id}/actions`, { type });
      await lab.settled();
    };
    await power("power_off");
    await lab.firewall({ droplet_ids: [id] });
    expect(lab.hosts.called("applyFirewall")).toEqual([]);
    await power("power_on");
    expect(lab.inbound(id)).toEqual({ "tcp/22": ["192.0.2.0/24"] });
    expect(lab.hosts.called("applyFirewall")).toEqual([]);
  });
});
