import { Resolver } from "node:dns/promises";

import { NameServer } from "../../names/server";
import { Lab } from "./helpers";

interface Answered {
  readonly domain_record: { readonly id: number; readonly data: string; readonly ttl: number };
}

const servers: NameServer[] = [];
afterEach(() => servers.splice(0).forEach(server => server.close()));

/** Makes a client of the lab's name server. */
async function resolver(lab: Lab): Promise<Resolver> {
  const server = new NameServer(lab.api.lookUp);
  servers.push(server);
  const port = await server.listen("127.0.0.1", 0);
  const asking = new Resolver();
  asking.setServers([`127.0.0.1:${port}`]);
  return asking;
}

const records = "/v2/domains/example.org/records";
async function domain(): Promise<Lab> {
  const lab = await Lab.start();
  expect((await lab.post("/v2/domains", { name: "Example.org" })).status).toBe(201);
  return lab;
}

test("a domain comes, is listed, and goes with its records", async () => {
  const lab = await domain();
  const there = { name: "example.org", ttl: 1800, zone_file: null };
  expect((await lab.get("/v2/domains/example.org")).body).toEqual({ domain: there });
  expect((await lab.get("/v2/domains")).body).toMatchObject({ domains: [there] });
  expect((await lab.post("/v2/domains", { name: "example.org" })).status).toBe(422);
  expect((await lab.delete("/v2/domains/example.org")).status).toBe(204);
  expect((await lab.get(records)).status).toBe(404);
});

test("its records are answered, and as they are changed", async () => {
  const lab = await domain();
  const ask = await resolver(lab);
  const add = async (type: string, name: string, data: string) =>
    (await lab.post<Answered>(records, { type, name, data })).body.domain_record;
  const { id } = await add("A", "@", "198.18.0.7");
  await add("AAAA", "@", "2001:db8::7");
  await add("TXT", "@", "a text with spaces");
  await add("A", "*", "198.18.0.8");
  expect((await add("CNAME", "www", "example.org.")).data).toBe("example.org");

  expect(await ask.resolve4("example.org")).toEqual(["198.18.0.7"]);
  expect(await ask.resolve6("EXAMPLE.org")).toEqual(["2001:db8::7"]);
  expect(await ask.resolveTxt("example.org")).toEqual([["a text with spaces"]]);
  expect(await ask.resolve4("www.example.org")).toEqual(["198.18.0.7"]);
  expect(await ask.resolveCname("www.example.org")).toEqual(["example.org"]);
  expect(await ask.resolve4("shop.example.org")).toEqual(["198.18.0.8"]);

  expect((await lab.put(`${records}/${id}`, { name: "@", data: "198.18.0.9", ttl: 60 })).status).toBe(200);
  expect(await ask.resolve4("example.org", { ttl: true })).toEqual([{ address: "198.18.0.9", ttl: 60 }]);
  expect((await lab.delete(`${records}/${id}`)).status).toBe(204);
  await expect(ask.resolve4("example.org")).rejects.toThrow("ENODATA");
});

test("a name that is not in the account is refused at once", async () => {
  const ask = await resolver(await domain());
  await expect(ask.resolve4("registry-1.docker.io")).rejects.toThrow("ENOTFOUND");
  await expect(ask.resolve4("www.example.org")).rejects.toThrow("ENOTFOUND");
  await expect(ask.resolve4("notexample.org")).rejects.toThrow("ENOTFOUND");
});

test("names that lead to each other end", async () => {
  const lab = await domain();
  await lab.post(records, { type: "CNAME", name: "a", data: "b.example.org." });
  await lab.post(records, { type: "CNAME", name: "b", data: "a.example.org." });
  expect(await (await resolver(lab)).resolve4("a.example.org")).toEqual([]);
});

test.each([
  ["an address that is none", { type: "A", name: "@", data: "example.org" }],
  ["an IPv4 address in AAAA", { type: "AAAA", name: "@", data: "198.18.0.7" }],
  ["a name without its dot", { type: "CNAME", name: "www", data: "example.org" }],
  ["a CNAME beside others", { type: "CNAME", name: "taken", data: "example.org." }],
  ["a type that the lab does not answer", { type: "MX", name: "@", data: "mail.example.org." }],
  ["a name that is none", { type: "A", name: "a b", data: "198.18.0.7" }],
  ["no data", { type: "TXT", name: "@" }],
  ["a life that is too short", { type: "TXT", name: "@", data: "x", ttl: 5 }],
])("422 for %s", async (_what, body) => {
  const lab = await domain();
  await lab.post(records, { type: "A", name: "taken", data: "198.18.0.7" });
  expect((await lab.post(records, body)).status).toBe(422);
});
