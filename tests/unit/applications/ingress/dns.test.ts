import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster, SwarmIngress, type SwarmIngressArgs, SwarmStack } from "../../../../components";
import { zoneOf } from "../../../../components/applications/ingress/dns";
import * as served from "../../../../components/applications/ingress/served-hosts";
import * as state from "../../../../components/last-state/read";
import { waitForProgram } from "../../../../components/testing";
import { CLUSTER, ONE_NODE } from "../../helpers/cluster";
import { type Recording, startRecording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

type Args = Partial<SwarmIngressArgs>;

const ADDRESS = "198.51.100.1";

function shop(cluster: SwarmCluster["access"], hosts: string[]): SwarmStack {
  const web = { image: "nginx", "x-ports": hosts.map(host => `${host}:80`) };
  return new SwarmStack("shop", { cluster, compose: JSON.stringify({ services: { web } }) });
}

/** Runs an ingress without a load balancer, and a stack that serves the host names. */
async function up(args: Args, hosts: string[], last?: Recording): Promise<Recording> {
  const world = await startRecording({ answers: last && after(last) });
  await waitForProgram(() => {
    const cluster = new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE }).access;
    const defaults = { cluster, domain: "example.org", loadBalancer: false };
    const { access } = new SwarmIngress("ingress", { ...defaults, ...args });
    return shop(access, hosts);
  });
  return world;
}

const recordsIn = ({ resources }: Recording) =>
  resources
    .filter(({ type }) => type.endsWith(":DnsRecord"))
    .sort((one, other) => one.name.localeCompare(other.name));
const namesIn = (world: Recording) =>
  recordsIn(world)
    .map(({ inputs }) => String(inputs.name))
    .sort();

afterEach(() => jest.restoreAllMocks());

describe("a record that the arguments no longer ask for", () => {
  const before = { domains: ["eu.example.org"] };

  test.each<[string, Args, string[], string[]]>([
    ["its own name", {}, ["eu.example.org/api"], ["*", "@", "eu"]],
    ["a name below its wildcard", {}, ["a.b.eu.example.org"], ["*", "*.eu", "@"]],
    ["only other names", {}, ["example.org", "neu.example.org"], ["*", "@"]],
    ["a name that now has a record of its own", { records: ["shop"] }, ["shop.example.org"], ["shop"]],
    ["a name below a closer wildcard", { records: ["*.eu"] }, ["shop.eu.example.org"], ["*.eu"]],
    ["a name, and `records` is empty", { records: [] }, ["example.org", "a.example.org"], ["*", "@"]],
  ])("while a stack serves %s", async (_, args, hosts, names) => {
    const next = await up(args, hosts, await up(before, hosts));
    expect(namesIn(next)).toEqual(names);
    for (const record of recordsIn(next))
      expect([record.inputs.value, record.retainOnDelete]).toEqual([ADDRESS, false]);
    expect(next.warnings).toEqual([]);
  });

  test("is deleted by the first update that starts without a stack for its name", async () => {
    const kept = await up({}, ["eu.example.org"], await up(before, ["eu.example.org"]));
    const moved = await up({}, ["example.org"], kept);
    expect(namesIn(moved)).toEqual(["*", "@", "eu"]);
    expect(namesIn(await up({}, ["example.org"], moved))).toEqual(["*", "@"]);
  });

  test("follows the ingress to a new address", async () => {
    const hosts = ["eu.example.org"];
    const next = await up({ loadBalancer: true }, hosts, await up(before, hosts));
    expect(next.get("ingress-eu.example.org").inputs.value).toBe("198.51.100.9");
  });

  test.each<[string, served.ServedHosts, string[]]>([
    ["a stack of another project serves its name", { hosts: ["*.example.org"] }, ["*", "@", "eu"]],
    ["the manager does not answer", { hosts: [], failure: "timeout" }, ["*", "*.eu", "@", "eu"]],
  ])("stays if %s", async (_, answer, names) => {
    const last = await up(before, []);
    jest.spyOn(served, "servedHosts").mockResolvedValue(answer);
    expect(namesIn(await up({}, [], last))).toEqual(names);
  });
});

test("the ingress cannot be removed with its records while a stack has `x-ports`", async () => {
  const last = await up({}, ["example.org"]);
  const withoutIngress = async (hosts: string[]) => {
    await startRecording({ answers: after(last) });
    await waitForProgram(() => shop(new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE }).access, hosts));
  };
  await expect(withoutIngress(["example.org"])).rejects.toThrow(/has no ingress.*remove `x-ports`/);
  await withoutIngress([]);
});

test("after a change to `dns: elsewhere`, the records stay as they are, and Pulumi never deletes them", async () => {
  const first = await up({}, ["example.org"]);
  const released = await up({ dns: "elsewhere" }, ["example.org"], first);
  const balanced = { dns: "elsewhere", loadBalancer: true, certificate: "mine" } as const;
  const switched = await up(balanced, ["example.org"], released);
  const later = await up(balanced, ["example.org"], switched);

  for (const world of [released, switched, later])
    expect(recordsIn(world)).toMatchObject(
      recordsIn(first).map(({ name, inputs }) => ({ name, inputs, retainOnDelete: true })),
    );
  expect(later.warnings).toEqual([]);

  const back = await up({}, ["example.org"], released);
  expect(recordsIn(back).map(({ retainOnDelete }) => retainOnDelete)).toEqual([false, false]);
});

test("released records leave the program, so that a refresh cannot restore them", async () => {
  const released = await up({ dns: "elsewhere" }, [], await up({}, []));
  expect(recordsIn(released).map(({ ignoreChanges }) => ignoreChanges)).toEqual([
    ["value", "ttl"],
    ["value", "ttl"],
  ]);

  const retained = Object.keys(released.state).filter(urn => urn.includes(":DnsRecord::"));
  jest.spyOn(state, "retainedUrns").mockResolvedValue(retained);
  expect(namesIn(await up({ dns: "elsewhere" }, [], released))).toEqual([]);
});

test.each<[Args, RegExp]>([
  [{ domains: ["customer.test"] }, /domains\[0\]: .* leave this name out .* still gets a certificate/],
  [{ domains: ["customer.test"], loadBalancer: true }, /leave this name out .* `certificate` of your own/],
  [{ domain: "example.com" }, /domain: .* set `dns: elsewhere`/],
])("a domain in another provider's DNS is refused: %j", async (args, advice) => {
  await expect(up(args, [])).rejects.toThrow(advice);
});

describe("an existing record", () => {
  const record = (changes?: object) => ({ id: 7, name: "www", type: "A", value: ADDRESS, ...changes });

  async function check(records: object[], outputs = {}) {
    const answers = { getRecords: () => ({ records }), readStackResourceOutputs: () => ({ outputs }) };
    await startRecording({ answers });
    const parent = new pulumi.ComponentResource("test:index:Parent", "parent");
    const wanted = {
      domain: "example.org",
      path: "domain",
      names: ["www.example.org"],
      adviceIfElsewhere: "",
    };
    return zoneOf({ errorPrefix: "", ingress: "ingress", parent }, wanted, Promise.resolve(ADDRESS));
  }

  test("with the ingress's address is adopted", async () => {
    const { adopted } = await check([record(), record({ id: 8, type: "MX" })]);
    expect(adopted).toEqual({ "www.example.org": 7 });
  });

  test.each([
    ["has another address", [record({ value: "192.0.2.9" })]],
    ["is a CNAME", [record({ type: "CNAME" })]],
    ["has a second address", [record(), record({ id: 8, value: "192.0.2.9" })]],
  ])("is refused if it %s", async (_, records) => {
    await expect(check(records)).rejects.toThrow(/www.example.org already has a DNS record\./);
  });

  test("is refused if it belongs to another resource, such as the ingress before a rename", async () => {
    const urn = "urn:pulumi:test::shop::digitalocean:index/dnsRecord:DnsRecord::old-www.example.org";
    await expect(check([record()], { [urn]: { outputs: { id: "7" } } })).rejects.toThrow(/give it an alias/);
  });
});

test("a service serves the names in its `x-ports` and in its own Traefik rules", () => {
  const labels = {
    "digitalocean-swarm.routes": "shop.example.org/api *.example.net",
    "traefik.http.routers.mine.rule": 'Host(`Blog.example.org`) || Host("docs.example.org")',
    note: "Host(`other.example.org`)",
  };
  expect(served.hostsIn(labels)).toEqual([
    "shop.example.org",
    "*.example.net",
    "blog.example.org",
    "docs.example.org",
  ]);
});

test("the service that answers with 503 serves no name, because it keeps the rules of a removed stack", () => {
  const labels = {
    "digitalocean-swarm.unavailable": "true",
    "traefik.http.routers.blog.rule": "Host(`blog.example.net`)",
  };
  expect(served.hostsIn(labels)).toEqual([]);
});
