import type { AddressInfo } from "node:net";

import { Api } from "../../commands/common/api";
import type { Config } from "../../commands/pulumi/config";
import type { StateResource } from "../../commands/pulumi/state";
import { findOrphans } from "../../commands/verbs/orphans/find";
import { orphansText } from "../../commands/verbs/orphans/orphans";
import { ownerOf } from "../../commands/verbs/orphans/owner";
import { Lab } from "../../lab/tests/api/helpers";

const TAG = "swarm-aaaaaaa";
const OTHER_TAG = "swarm-bbbbbbb";
const CLUSTER = "digitalocean-swarm:index:SwarmCluster";
const INGRESS = "digitalocean-swarm:index:SwarmIngress";
const TAG_TYPE = "digitalocean:index/tag:Tag";
const CONFIG: Config = {
  project: "shop",
  entries: {
    "shop:managers": { value: { count: 1 }, secret: false },
    "shop:region": { value: "fra1", secret: false },
    "spot:region": { value: "us-east-1", secret: false },
  },
};

const resource = (types: string, name: string, more: Partial<StateResource> = {}): StateResource => ({
  urn: `urn:pulumi:dev::shop::${types}::${name}`,
  type: types.split("$").at(-1) ?? "",
  ...more,
});
const stateWith = (...ids: readonly (string | number)[]) => [
  resource(CLUSTER, "swarm"),
  resource(INGRESS, "ingress"),
  resource(`${CLUSTER}$digitalocean-swarm:index:Network$${TAG_TYPE}`, "swarm", { outputs: { name: TAG } }),
  // A pool's tag, which other people's droplets have too.
  resource(`${CLUSTER}$${TAG_TYPE}`, "swarm-tag.everybody", { outputs: { name: "everybody" } }),
  ...ids.map(id => resource("any", "any", { id: String(id) })),
];

let lab: Lab;
let api: Api;
beforeEach(async () => {
  lab = await Lab.start();
  await lab.api.app.listen({ host: "127.0.0.1", port: 0 });
  api = new Api("token", `http://127.0.0.1:${(lab.api.app.server.address() as AddressInfo).port}`);
  for (const name of [TAG, OTHER_TAG]) await lab.post("/v2/tags", { name });
});

const volume = async (name: string) =>
  (await api.make<{ id: string }>("volumes", { name, region: "fra1", size_gigabytes: 1 }, "volume")).id;
const reservedIp = async (region: string) =>
  (await api.make<{ ip: string }>("reserved_ips", { region }, "reserved_ip")).ip;
async function balancer(name: string, tag: string): Promise<string> {
  const rule = { entry_protocol: "http", entry_port: 80, target_protocol: "http", target_port: 80 };
  const request = { name, tag, region: "fra1", forwarding_rules: [rule] };
  return (await api.make<{ id: string }>("load_balancers", request, "load_balancer")).id;
}

async function search(state: readonly StateResource[], config = CONFIG) {
  const found = await findOrphans(api, ownerOf(state, config));
  const [ours, possiblyOurs] = [found.ours, found.possiblyOurs].map(list => list.map(({ name }) => name));
  return { ours, possiblyOurs, text: orphansText(found, api) };
}

/** Creates a second cluster with the default name. */
async function createNamesake(): Promise<void> {
  const volumes = [await volume("swarm-db-0-data-2222222")];
  const { id } = await lab.droplet({ name: "swarm-db-0-2222222", tags: [OTHER_TAG, "everybody"], volumes });
  await lab.reservedIp(id);
  await balancer("ingress-2222222", OTHER_TAG);
}

test("only the cluster's tag proves that a resource is ours, and only such a resource gets a command", async () => {
  await createNamesake();
  const known = await lab.droplet({ name: "swarm-manager-0-1111111", tags: [TAG] });
  const lost = await lab.droplet({ name: "swarm-gpu-0-1111111", tags: [TAG], size: "gpu-4000adax1-20gb" });
  const lostBalancer = await balancer("ingress-1111111", TAG);
  await balancer("the-users-own", TAG);
  await volume("swarm-db-0-data-1111111");
  await volume("photos");
  const address = await reservedIp("fra1");
  await reservedIp("nyc3");

  const { ours, possiblyOurs, text } = await search(
    stateWith(known.id, await volume("swarm-db-1-data-1111111")),
  );
  expect(ours).toEqual(["swarm-gpu-0-1111111", "ingress-1111111"]);
  expect(possiblyOurs).toEqual(["swarm-db-0-data-1111111", "the-users-own", address]);
  expect(text.match(/(?<=curl -X DELETE .*\/v2\/).*/g)).toEqual([
    `droplets/${lost.id}`,
    `load_balancers/${lostBalancer}`,
  ]);
});

test.each([
  ["this package's program", CONFIG],
  [
    "a program that names the cluster in its code",
    { project: "shop", entries: { "other:managers": { value: { count: 1 }, secret: false } } },
  ],
])(
  "after the destroy of %s, leftovers are possibly ours, and a namesake is not listed",
  async (_, config) => {
    await createNamesake();
    expect((await search([], config)).text).toMatch(/has no cluster.*\nNo droplet, volume/);

    const volumes = [await volume("swarm-db-0-data-1111111")];
    await lab.droplet({ name: "swarm-db-0-1111111", tags: ["everybody"], volumes });
    await lab.droplet({ name: "swarm-notes" });
    await balancer("ingress-1111111", TAG);
    const address = await reservedIp("fra1");

    const { ours, possiblyOurs, text } = await search([], config);
    expect(ours).toEqual([]);
    expect(possiblyOurs).toEqual([
      "swarm-db-0-1111111",
      "swarm-db-0-data-1111111",
      "ingress-1111111",
      address,
    ]);
    expect(text).not.toContain("DELETE");
  },
);

test("the load balancer of another Pulumi stack's ingress on the same cluster gets no command", async () => {
  await balancer("ingress-1111111", TAG);
  const { ours, possiblyOurs } = await search(stateWith().filter(({ type }) => type !== INGRESS));
  expect([ours, possiblyOurs]).toEqual([[], ["ingress-1111111"]]);
});

test("a resource whose deletion is pending, and a reserved IP that the stack reads, are no orphans", async () => {
  const { id } = await lab.droplet({ name: "swarm-manager-0-1111111", tags: [TAG] });
  const state = [
    ...stateWith(),
    resource("any", "old", { id: String(id), delete: true }),
    resource("any", "address", { id: await reservedIp("fra1"), external: true }),
  ];
  expect((await search(state)).text).toMatch(/^The stack knows every droplet.*\nNo droplet, volume/);
});

test("a list that the token may not read is reported as not checked", async () => {
  await lab.post("/lab/faults", { method: "GET", path: "^/v2/volumes", status: 403 });
  const { text } = await search(stateWith());
  expect(text).toMatch(/Not checked: DigitalOcean refused to list volumes: 403/);
  expect(text).not.toContain("No droplet, volume");
});
