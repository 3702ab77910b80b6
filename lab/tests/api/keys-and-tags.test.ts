import { type ErrorBody, type FirewallBody, firewallRequest, Lab, publicKey } from "./helpers";

interface Tag {
  tag: { name: string; resources: { count: number; droplets: { count: number } } };
}

describe("SSH keys", () => {
  test("an invalid key is refused, and so is a key that the account has under another name", async () => {
    const lab = await Lab.start();
    await lab.post("/v2/account/keys", { name: "me", public_key: publicKey() });
    const public_key = `${publicKey().trim()} another comment`;
    const twice = await lab.post<ErrorBody>("/v2/account/keys", { name: "you", public_key });
    expect(twice).toMatchObject({
      status: 422,
      body: { message: "SSH Key is already in use on your account" },
    });
    for (const bad of ["", "ssh-ed25519", "ssh-ed25519 AAAA", publicKey().replace("ed25519", "rsa")]) {
      expect((await lab.post("/v2/account/keys", { name: "x", public_key: bad })).status).toBe(422);
    }
  });
});

describe("tags", () => {
  test("creating a tag that exists returns it with its original capitalization", async () => {
    const lab = await Lab.start();
    await lab.post("/v2/tags", { name: "Prod" });
    expect((await lab.post<Tag>("/v2/tags", { name: "prod" })).body.tag.name).toBe("Prod");
    expect((await lab.droplet({ tags: ["PROD", "prod"] })).tags).toEqual(["Prod"]);
    expect((await lab.get<{ tags: object[] }>("/v2/tags")).body.tags).toHaveLength(1);
  });

  test("references to a tag are case-sensitive", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet({ tags: ["Prod"] });
    const resources = { resources: [{ resource_id: id, resource_type: "droplet" }] };
    expect((await lab.get("/v2/tags/Prod")).status).toBe(200);
    expect((await lab.get("/v2/tags/prod")).status).toBe(404);
    expect((await lab.delete("/v2/tags/prod/resources", resources)).status).toBe(404);
    expect((await lab.delete("/v2/tags/prod")).status).toBe(404);
    expect((await lab.post("/v2/firewalls", firewallRequest({ tags: ["prod"] }))).status).toBe(422);
    expect((await lab.post("/v2/firewalls", firewallRequest({ tags: ["Prod"] }))).status).toBe(202);
  });

  test("deleting a tag takes it from droplets, firewalls and rules", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet({ tags: ["a", "b"] });
    const { body } = await lab.post<{ firewall: FirewallBody }>("/v2/firewalls", {
      name: "fw",
      tags: ["a"],
      inbound_rules: [{ protocol: "tcp", ports: "22", sources: { tags: ["a", "b"] } }],
    });
    await lab.delete("/v2/tags/a");
    expect((await lab.find(id)).tags).toEqual(["b"]);
    const { firewall } = (await lab.get<{ firewall: FirewallBody }>(`/v2/firewalls/${body.firewall.id}`))
      .body;
    expect(firewall.tags).toEqual([]);
    expect(firewall.inbound_rules[0]?.sources).toEqual({ tags: ["b"] });
    await lab.settled();
    expect(lab.inbound(id)).toBeUndefined();
  });

  test("names of 255 characters work, in paths too; others are refused", async () => {
    const lab = await Lab.start();
    const name = "a".repeat(255);
    await lab.post("/v2/tags", { name });
    expect((await lab.get(`/v2/tags/${name}`)).status).toBe(200);
    for (const bad of ["", "a b", "a/b", "a.b", "a".repeat(256)]) {
      expect((await lab.post("/v2/tags", { name: bad })).status).toBe(422);
    }
  });
});
