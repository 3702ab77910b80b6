import {
  type ActionBody,
  type DropletBody,
  dropletRequest,
  type ErrorBody,
  Lab,
  type Pages,
} from "./helpers";

interface Created {
  droplet: DropletBody;
  links: { actions: { id: number; rel: string }[] };
}

describe("droplets", () => {
  test("GPU droplets are listed only with type=gpus, which cannot be combined with a tag", async () => {
    const lab = await Lab.start();
    await lab.droplet({ name: "plain" });
    await lab.droplet({ name: "gpu", size: "gpu-4000adax1-20gb" });
    const names = async (query: string) =>
      (await lab.get<{ droplets: DropletBody[] }>(`/v2/droplets${query}`)).body.droplets.map(
        ({ name }) => name,
      );

    expect([await names(""), await names("?type=gpus")]).toEqual([["plain"], ["gpu"]]);
    expect((await lab.get("/v2/droplets?type=gpus&tag_name=web")).status).toBe(422);
  });

  test("a droplet whose host does not boot is errored, and can be deleted", async () => {
    const lab = await Lab.start();
    lab.hosts.failure = ({ method }) => (method === "create" ? new Error("no image") : undefined);
    const { body } = await lab.post<Created>("/v2/droplets", dropletRequest());
    await lab.settled();
    const { id } = body.droplet;
    expect(await lab.find(id)).toMatchObject({ status: "errored", locked: false });
    const action = await lab.get<{ action: ActionBody }>(`/v2/actions/${body.links.actions[0]?.id}`);
    expect(action.body.action.status).toBe("errored");
    expect(lab.log.join()).toContain("no image");
    await lab.delete(`/v2/droplets/${id}`);
    await lab.settled();
    expect((await lab.get(`/v2/droplets/${id}`)).status).toBe(404);
  });

  test("a host that cannot be removed keeps its droplet, and the next delete tries again", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    lab.hosts.failure = ({ method }) => (method === "remove" ? new Error("busy") : undefined);
    await lab.delete(`/v2/droplets/${id}`);
    await lab.settled();
    expect((await lab.find(id)).status).toBe("active");
    lab.hosts.failure = undefined;
    await lab.delete(`/v2/droplets/${id}`);
    await lab.settled();
    expect((await lab.get(`/v2/droplets/${id}`)).status).toBe(404);
  });

  test("a droplet that is deleted while it boots leaves no host", async () => {
    const lab = await Lab.start();
    const id = await lab.hosts.holding("create", async () => {
      const { body } = await lab.post<Created>("/v2/droplets", dropletRequest());
      await lab.delete(`/v2/droplets/${body.droplet.id}`);
      return body.droplet.id;
    });
    await lab.settled();
    expect(lab.hosts.hosts.size).toBe(0);
    expect((await lab.get(`/v2/droplets/${id}`)).status).toBe(404);
  });
});

describe("many at once", () => {
  test("a request that exceeds the account's limit creates no droplet", async () => {
    const lab = await Lab.start({ behaviour: { dropletLimit: 2 } });
    const request = dropletRequest({ name: undefined, names: ["a", "b", "c"] });
    const { status, body } = await lab.post<ErrorBody>("/v2/droplets", request);
    expect(status).toBe(422);
    expect(body.message).toBe("creating this/these droplet(s) will exceed your droplet limit");
    expect((await lab.get<Pages>("/v2/droplets")).body.meta.total).toBe(0);
  });
});

test.each([
  ["an empty name", { name: "" }],
  ["an invalid hostname", { name: "node_1" }],
  ["a name that ends in a dash", { name: "node-" }],
  ["a name of 256 characters", { name: "a".repeat(256) }],
  ["no name", { name: undefined }],
  ["eleven names", { name: undefined, names: Array.from({ length: 11 }, (_, i) => `n${i}`) }],
  ["user data over 64 KiB", { user_data: "é".repeat(32 * 1024 + 1) }],
  ["an unknown region", { region: "mars1" }],
  ["no region", { region: undefined }],
  ["an unknown size", { size: "huge" }],
  ["an unknown image", { image: "plan9" }],
  ["an unknown key", { ssh_keys: [7] }],
  ["an unknown VPC", { vpc_uuid: "1b0b8a3e-0000-4000-8000-000000000000" }],
  ["a bad tag", { tags: ["a b"] }],
  ["an unknown volume", { volumes: [{ id: "x" }] }],
  ["IPv6 without a public network", { public_networking: false, ipv6: true }],
])("422 for %s", async (_what, more) => {
  const lab = await Lab.start();
  const { status, body } = await lab.post<ErrorBody>("/v2/droplets", dropletRequest(more));
  expect(status).toBe(422);
  expect(body.id).toBe("unprocessable_entity");
  expect((await lab.get<Pages>("/v2/droplets")).body.meta.total).toBe(0);
});

test("a region without the size is refused in DigitalOcean's words", async () => {
  const lab = await Lab.start();
  const request = dropletRequest({ size: "c-2", region: "blr1" });
  const { body } = await lab.post<ErrorBody>("/v2/droplets", request);
  expect(body.message).toBe("Size is not available in this region.");
});

test("the limits themselves are allowed: 64 KiB of user data, 255 characters, null lists", async () => {
  const lab = await Lab.start();
  const request = dropletRequest({
    name: "a".repeat(255),
    user_data: "x".repeat(64 * 1024),
    tags: null,
    ssh_keys: null,
    volumes: null,
  });
  expect((await lab.post("/v2/droplets", request)).status).toBe(202);
});
