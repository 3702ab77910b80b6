import { dropletRequest, type ErrorBody, Lab, type VpcBody } from "./helpers";

interface Vpc {
  vpc: VpcBody;
}

const vpcRequest = (more: object = {}) => ({
  name: "net",
  region: "fra1",
  ip_range: "10.140.0.0/20",
  ...more,
});
const list = async (lab: Lab) => (await lab.get<{ vpcs: VpcBody[] }>("/v2/vpcs")).body.vpcs;

test("the first VPC of a region is its default, and can never be deleted", async () => {
  const lab = await Lab.start();
  const { body } = await lab.post<Vpc>("/v2/vpcs", vpcRequest());
  expect(body.vpc.default).toBe(true);
  const answer = await lab.delete<ErrorBody>(`/v2/vpcs/${body.vpc.id}`);
  expect(answer).toMatchObject({
    status: 403,
    body: { id: "forbidden", message: "Can not delete default VPCs" },
  });
  const second = await lab.post<Vpc>("/v2/vpcs", vpcRequest({ name: "b", ip_range: "10.141.0.0/20" }));
  expect(second.body.vpc.default).toBe(false);
  expect((await lab.post<Vpc>("/v2/vpcs", { name: "far", region: "nyc3" })).body.vpc.default).toBe(true);
  // A droplet that specifies no VPC is placed in the region's default VPC.
  expect((await lab.droplet()).vpc_uuid).toBe(body.vpc.id);
});

test("if the usual range of a default VPC is in use, it gets another", async () => {
  const lab = await Lab.start();
  await lab.post("/v2/vpcs", { name: "mine", region: "nyc3", ip_range: "10.114.0.0/16" });
  await lab.droplet();
  const found = (await list(lab)).find(vpc => vpc.name === "default-fra1");
  expect(found).toMatchObject({ default: true });
  expect(found?.ip_range).not.toBe("10.114.0.0/20");
});

test("two VPCs that are created together without a range get different ranges", async () => {
  const lab = await Lab.start();
  const answers = await Promise.all(
    ["a", "b"].map(name => lab.post<Vpc>("/v2/vpcs", { name, region: "fra1" })),
  );
  const ranges = answers.map(({ body }) => body.vpc.ip_range);
  expect(new Set(ranges).size).toBe(2);
  for (const range of ranges) expect(range).toMatch(/^10\.\d+\.\d+\.0\/20$/);
});

test.each([
  ["a public range", { ip_range: "203.0.113.0/24" }],
  ["more than /16", { ip_range: "10.0.0.0/15" }],
  ["less than /28", { ip_range: "10.0.0.0/29" }],
  ["bits after the prefix", { ip_range: "10.0.0.1/24" }],
  ["no range at all", { ip_range: "ten" }],
  ["a range that DigitalOcean reserves", { ip_range: "10.244.8.0/24" }],
  ["an overlap", { ip_range: "10.140.4.0/24" }],
  ["an unknown region", { region: "mars1" }],
  ["a bad name", { name: "a b" }],
  ["a long description", { description: "x".repeat(256) }],
])("422 for %s", async (_what, more) => {
  const lab = await Lab.start();
  await lab.post("/v2/vpcs", vpcRequest({ name: "first" }));
  const { status } = await lab.post("/v2/vpcs", vpcRequest({ ip_range: "10.120.0.0/16", ...more }));
  expect(status).toBe(422);
  expect(lab.hosts.networks.size).toBe(1);
});

test("a VPC cannot be created or renamed with the name of another one", async () => {
  const lab = await Lab.start();
  await lab.post("/v2/vpcs", vpcRequest());
  expect((await lab.post("/v2/vpcs", vpcRequest({ ip_range: "10.120.0.0/16" }))).status).toBe(422);
  const { body } = await lab.post<Vpc>("/v2/vpcs", vpcRequest({ name: "b", ip_range: "10.120.0.0/16" }));
  expect((await lab.put(`/v2/vpcs/${body.vpc.id}`, { name: "net" })).status).toBe(422);
  expect((await lab.put(`/v2/vpcs/${body.vpc.id}`, { name: "b" })).status).toBe(200);
});

test("a full VPC, and one of another region, take no droplet", async () => {
  const lab = await Lab.start();
  const { id } = (await lab.post<Vpc>("/v2/vpcs", vpcRequest({ ip_range: "10.1.0.0/28" }))).body.vpc;
  expect((await lab.post("/v2/droplets", dropletRequest({ vpc_uuid: id, region: "nyc3" }))).status).toBe(422);
  for (let i = 0; i < 13; i++) await lab.droplet({ vpc_uuid: id });
  expect((await lab.post("/v2/droplets", dropletRequest({ vpc_uuid: id }))).status).toBe(422);
});
