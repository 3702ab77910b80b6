import { Lab } from "./helpers";

interface Balancer {
  readonly id: string;
  readonly status: string;
  readonly ip: string;
  readonly vpc_uuid: string;
  readonly droplet_ids: number[];
  readonly health_check: object;
}

const HTTP = { entry_protocol: "http", entry_port: 80, target_protocol: "http", target_port: 8080 };
const TLS = {
  entry_protocol: "https",
  entry_port: 443,
  target_protocol: "https",
  target_port: 443,
  tls_passthrough: true,
};
const ENDED = { entry_protocol: "https", entry_port: 443, target_protocol: "http", target_port: 80 };

/** Returns the body that the DigitalOcean provider sends to create a load balancer. */
const request = (more: object = {}) => ({
  name: "web",
  region: "fra1",
  algorithm: "round_robin",
  size_unit: 1,
  forwarding_rules: [HTTP],
  ...more,
});

async function create(lab: Lab, more: object = {}): Promise<Balancer> {
  const { body } = await lab.post<{ load_balancer: Balancer }>("/v2/load_balancers", request(more));
  await lab.settled();
  return body.load_balancer;
}
const find = async (lab: Lab, { id }: Balancer) =>
  (await lab.get<{ load_balancer: Balancer }>(`/v2/load_balancers/${id}`)).body.load_balancer;
/** Returns the settings that were last applied to the simulated host of the lab's only load balancer. */
const appliedSettings = (lab: Lab) =>
  [...lab.hosts.hosts.values()].find(({ balancer }) => balancer)?.balancer;
const privateOf = (lab: Lab, id: number) => lab.hosts.hosts.get(id)?.spec.privateInterface.address;

test("a load balancer whose machine does not boot is errored, and can be deleted", async () => {
  const lab = await Lab.start();
  lab.hosts.failure = ({ method }) => (method === "create" ? new Error("no room") : undefined);
  const made = await create(lab);
  expect((await find(lab, made)).status).toBe("errored");
  expect(lab.log).toContain("load balancer web failed to start: no room");
  expect((await lab.delete(`/v2/load_balancers/${made.id}`)).status).toBe(204);
});

test("a load balancer follows the droplets that have its tag, in its own VPC", async () => {
  const lab = await Lab.start();
  await lab.post("/v2/tags", { name: "web" });
  const first = await lab.droplet({ tags: ["web"] });
  await lab.droplet({ name: "elsewhere", region: "nyc3", tags: ["web"] });
  await lab.droplet({ name: "other", tags: ["db"] });
  await create(lab, { tag: "web" });
  expect(appliedSettings(lab)?.targets).toEqual([privateOf(lab, first.id)]);

  const second = await lab.droplet({ name: "second", tags: ["web"] });
  expect(appliedSettings(lab)?.targets).toEqual([privateOf(lab, first.id), privateOf(lab, second.id)]);
  await lab.delete(`/v2/droplets/${first.id}`);
  await lab.settled();
  expect(appliedSettings(lab)?.targets).toEqual([privateOf(lab, second.id)]);
  const calls = lab.hosts.called("balance").length;
  await lab.droplet({ name: "third" });
  expect(lab.hosts.called("balance")).toHaveLength(calls);
});

test("a load balancer terminates TLS with a certificate, which cannot be deleted meanwhile", async () => {
  const lab = await Lab.start();
  const wanted = { name: "web", type: "lets_encrypt", dns_names: ["www.example.org"] };
  expect((await lab.post("/v2/certificates", wanted)).status).toBe(422);
  await lab.post("/v2/domains", { name: "example.org" });
  await lab.post("/lab/behaviour", { certificateMs: 0 });
  const { body } = await lab.post<{ certificate: { id: string; state: string } }>("/v2/certificates", wanted);
  const { id, state } = body.certificate;
  expect(state).toBe("verified");
  expect((await lab.post("/v2/certificates", wanted)).status).toBe(422);
  expect((await lab.get("/v2/certificates?name=web")).body).toMatchObject({ certificates: [{ id }] });
  expect((await lab.get("/v2/certificates?name=other")).body).toMatchObject({ certificates: [] });

  const balancer = await create(lab, { forwarding_rules: [{ ...ENDED, certificate_id: id }] });
  expect(appliedSettings(lab)?.forwarding).toEqual([
    { mode: "http", port: 443, targetPort: 80, tlsFor: wanted.dns_names },
  ]);
  expect((await lab.delete(`/v2/certificates/${id}`)).status).toBe(403);
  await lab.delete(`/v2/load_balancers/${balancer.id}`);
  expect((await lab.delete(`/v2/certificates/${id}`)).status).toBe(204);
  expect((await lab.get(`/v2/certificates/${id}`)).status).toBe(404);
});

test.each([
  ["pending", { certificateMs: 3_600_000 }, ["example.org"]],
  ["error", { certificateMs: 0, certificatesFail: true }, ["example.org"]],
  ["error", { certificateMs: 0 }, ["www.example.org", "*.example.org"]],
])("no load balancer gets a certificate in the state %s: %j, %j", async (state, behaviour, dns_names) => {
  const lab = await Lab.start();
  await lab.post("/v2/domains", { name: "example.org" });
  await lab.post("/lab/behaviour", behaviour);
  const wanted = { name: "web", type: "lets_encrypt", dns_names };
  const { body } = await lab.post<{ certificate: { id: string } }>("/v2/certificates", wanted);
  expect(body.certificate).toMatchObject({ state });
  const forwarding_rules = [{ ...ENDED, certificate_id: body.certificate.id }];
  const answer = await lab.post("/v2/load_balancers", { name: "web", region: "fra1", forwarding_rules });
  expect(answer).toMatchObject({ status: 422, body: { message: "the certificate is not verified" } });
});

test("a domain with other name servers gets no certificate", async () => {
  const lab = await Lab.start();
  await lab.post("/v2/domains", { name: "example.org" });
  expect(lab.api.lookUp("example.org", "NS")?.[0]?.data).toBe("ns1.digitalocean.com");
  await lab.post("/lab/behaviour", { undelegated: ["example.org"] });
  expect(lab.api.lookUp("example.org", "NS")?.[0]?.data).toBe("ns1.registrar.example");
  const wanted = { name: "web", type: "lets_encrypt", dns_names: ["www.example.org"] };
  expect((await lab.post("/v2/certificates", wanted)).status).toBe(422);
});

test.each([
  ["no rules", { forwarding_rules: [] }],
  ["a port twice", { forwarding_rules: [HTTP, HTTP] }],
  ["a certificate that does not exist", { forwarding_rules: [{ ...ENDED, certificate_id: "x" }] }],
  ["a certificate without TLS", { forwarding_rules: [{ ...HTTP, certificate_id: "x" }] }],
  ["https without one", { forwarding_rules: [{ ...TLS, tls_passthrough: false }] }],
  ["another protocol to the droplet", { forwarding_rules: [{ ...HTTP, target_protocol: "tcp" }] }],
  ["a redirection without a rule for HTTPS", { redirect_http_to_https: true }],
  ["a tag that does not exist", { tag: "nobody" }],
  ["a droplet that does not exist", { droplet_ids: [7] }],
  ["a path that could end the line", { health_check: { path: "/ \n  server x" } }],
  ["an unknown region", { region: "mars1" }],
  ["an unknown VPC", { vpc_uuid: "x" }],
  ["sticky sessions", { sticky_sessions: { type: "cookies" } }],
  ["a firewall of its own", { firewall: { deny: ["cidr:0.0.0.0/0"] } }],
])("422 for %s", async (_what, more) => {
  const lab = await Lab.start();
  expect((await lab.post("/v2/load_balancers", request(more))).status).toBe(422);
  expect(lab.hosts.called("create")).toEqual([]);
});

test("422 for a name that is taken, and for another region", async () => {
  const lab = await Lab.start();
  const { id } = await create(lab);
  expect((await lab.post("/v2/load_balancers", request())).status).toBe(422);
  expect((await lab.put(`/v2/load_balancers/${id}`, request({ region: "nyc3" }))).status).toBe(422);
});

test("a load balancer is changed in place; a droplet that is deleted leaves its list", async () => {
  const lab = await Lab.start();
  const { id } = await lab.droplet();
  const made = await create(lab, { droplet_ids: [id] });
  const more = { droplet_ids: [id], forwarding_rules: [HTTP, TLS], redirect_http_to_https: true };
  const changed = await lab.put(`/v2/load_balancers/${made.id}`, request(more));
  expect(changed.status).toBe(200);
  await lab.settled();
  expect(appliedSettings(lab)).toMatchObject({
    forwarding: [
      { mode: "http", port: 80, targetPort: 8080 },
      { mode: "tcp", port: 443, targetPort: 443 },
    ],
    redirectToHttps: true,
  });
  await lab.delete(`/v2/droplets/${id}`);
  await lab.settled();
  expect((await find(lab, made)).droplet_ids).toEqual([]);
  expect(appliedSettings(lab)?.targets).toEqual([]);
});
