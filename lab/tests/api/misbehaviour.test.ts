/** Tests the switches that make the lab lag and fail as DigitalOcean's API is reported to. */
import { type ActionBody, addressOf, type DropletBody, dropletRequest, Lab, publicKey } from "./helpers";

interface Reserved {
  reserved_ip: { ip: string; droplet: DropletBody | null };
}

const HOUR = 3_600_000;

async function labWith(behaviour: object): Promise<Lab> {
  const lab = await Lab.start();
  expect((await lab.post("/lab/behaviour", behaviour)).status).toBe(200);
  return lab;
}

async function reserve(lab: Lab): Promise<string> {
  const { body } = await lab.post<Reserved>("/v2/reserved_ips", { region: "fra1" });
  return `/v2/reserved_ips/${body.reserved_ip.ip}`;
}

test("a new reserved IP is neither found nor listed at first", async () => {
  const lab = await labWith({ reservedIpLagMs: HOUR });
  const path = await reserve(lab);
  expect((await lab.get(path)).status).toBe(404);
  expect((await lab.get("/v2/reserved_ips")).body).toMatchObject({ reserved_ips: [] });

  await lab.delete("/lab/behaviour");
  expect((await lab.get(path)).status).toBe(200);
});

test("a lag ends by itself", async () => {
  const lab = await labWith({ reservedIpLagMs: 1 });
  const path = await reserve(lab);
  await new Promise(resolve => setTimeout(resolve, 20));
  expect((await lab.get(path)).status).toBe(200);
});

test("a droplet is active before it has addresses", async () => {
  const lab = await labWith({ addressLagMs: HOUR });
  const droplet = await lab.droplet();
  expect(droplet).toMatchObject({ status: "active", networks: { v4: [] } });

  await lab.delete("/lab/behaviour");
  expect(addressOf(await lab.find(droplet.id), "public")).toBe("198.18.0.2");
});

test("a droplet is accepted, and then vanishes", async () => {
  const lab = await labWith({ dropletsVanish: true });
  const { status, body } = await lab.post<{ droplet: DropletBody }>("/v2/droplets", dropletRequest());
  expect([status, body.droplet.status]).toEqual([202, "new"]);

  await lab.settled();
  expect((await lab.get(`/v2/droplets/${body.droplet.id}`)).status).toBe(404);
  expect(lab.hosts.hosts.size).toBe(0);
});

test("assignments go wrong in the listed ways, and then work", async () => {
  const lab = await labWith({ assignmentFailures: ["refused", "errored", "action-missing", "stale-read"] });
  const { id } = await lab.droplet();
  const path = await reserve(lab);
  const assign = async () => {
    const request = { type: "assign", droplet_id: id };
    const { status, body } = await lab.post<{ action?: ActionBody }>(`${path}/actions`, request);
    await lab.settled();
    const read = await lab.get<{ action?: ActionBody }>(`${path}/actions/${body.action?.id}`);
    return [status, read.body.action?.status, (await lab.get<Reserved>(path)).body.reserved_ip.droplet?.id];
  };
  const unassign = async () => {
    await lab.post(`${path}/actions`, { type: "unassign" });
    await lab.settled();
  };

  expect(await assign()).toEqual([422, undefined, undefined]);
  expect(await assign()).toEqual([201, "errored", undefined]);
  expect(await assign()).toEqual([201, undefined, id]);
  await unassign();
  expect(await assign()).toEqual([201, "completed", undefined]);
  // The assignment has taken effect despite the stale read, so it cannot be repeated.
  expect(await assign()).toEqual([422, undefined, id]);
  await unassign();
  expect(await assign()).toEqual([201, "completed", id]);
});

test("a reserved IP cannot be released just after its droplet is gone", async () => {
  const lab = await labWith({ releaseLagMs: HOUR });
  const { id } = await lab.droplet();
  const path = `/v2/reserved_ips/${await lab.reservedIp(id)}`;
  await lab.delete(`/v2/droplets/${id}`);
  await lab.settled();
  expect((await lab.delete(path)).status).toBe(422);

  await lab.delete("/lab/behaviour");
  expect((await lab.delete(path)).status).toBe(204);
});

test("a request takes effect and still gets an error", async () => {
  const lab = await Lab.start();
  await lab.post("/lab/faults", { method: "*", path: "^/v2/droplets", status: 504, executed: true });
  const answer = await lab.post("/v2/droplets", dropletRequest());
  expect(answer).toMatchObject({ status: 504, body: { id: "gateway_timeout" } });
  expect((await lab.get("/v2/droplets")).body).toMatchObject({ droplets: [{ name: "node-1" }] });
});

test("a load balancer fails to start, and can be deleted", async () => {
  const lab = await labWith({ balancersFail: true });
  const rule = { entry_protocol: "http", entry_port: 80, target_protocol: "http", target_port: 80 };
  const request = { name: "web", region: "fra1", forwarding_rules: [rule] };
  const { body } = await lab.post<{ load_balancer: { id: string } }>("/v2/load_balancers", request);
  await lab.settled();

  const path = `/v2/load_balancers/${body.load_balancer.id}`;
  expect((await lab.get(path)).body).toMatchObject({ load_balancer: { status: "errored", ip: "" } });
  expect((await lab.delete(path)).status).toBe(204);
});

test("every second read misses a new SSH key", async () => {
  const lab = await labWith({ keyLagMs: HOUR });
  const request = { name: "key", public_key: publicKey() };
  const { body } = await lab.post<{ ssh_key: { id: number } }>("/v2/account/keys", request);
  const read = async () => (await lab.get(`/v2/account/keys/${body.ssh_key.id}`)).status;
  expect([await read(), await read(), await read()]).toEqual([200, 404, 200]);
});

test.each(["keyLagMs", "newKeyLagMs"])("with %s, a droplet with a new SSH key is refused", async setting => {
  const lab = await labWith({ [setting]: HOUR });
  const { body } = await lab.post<{ ssh_key: { id: number } }>("/v2/account/keys", {
    name: "key",
    public_key: publicKey(),
  });
  const droplet = { name: "web", region: "fra1", size: "s-1vcpu-1gb", image: "ubuntu-24-04-x64" };

  expect(await lab.post("/v2/droplets", { ...droplet, ssh_keys: [body.ssh_key.id] })).toMatchObject({
    status: 422,
    body: { message: expect.stringContaining("invalid key identifiers") as string },
  });
  expect((await lab.post("/v2/droplets", droplet)).status).toBe(202);
});

test("a new tag, VPC or volume is refused in the request for another resource", async () => {
  const lab = await labWith({ newResourceLagMs: HOUR });
  await lab.post("/v2/tags", { name: "web" });
  const vpc = await lab.post<{ vpc: { id: string } }>("/v2/vpcs", { name: "own", region: "fra1" });
  const volume = await lab.post<{ volume: { id: string } }>("/v2/volumes", {
    name: "data",
    region: "fra1",
    size_gigabytes: 1,
  });

  const droplet = { name: "web", region: "fra1", size: "s-1vcpu-1gb", image: "ubuntu-24-04-x64" };
  const rule = { protocol: "tcp", ports: "22", sources: { tags: ["web"] } };
  const responses = [
    await lab.post("/v2/firewalls", { name: "web", inbound_rules: [rule] }),
    await lab.post("/v2/droplets", { ...droplet, vpc_uuid: vpc.body.vpc.id }),
    await lab.post("/v2/droplets", { ...droplet, volumes: [volume.body.volume.id] }),
  ];
  expect(responses).toMatchObject([
    { status: 422, body: { message: "tag web does not exist" } },
    { status: 422, body: { message: expect.stringContaining("invalid VPC") as string } },
    { status: 404 },
  ]);
});
