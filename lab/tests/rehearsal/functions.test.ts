import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { ApiClient } from "../../client";
import { functions } from "../../rehearsal/functions";

const GET_VPC = "digitalocean:index/getVpc:getVpc";
const GET_KEYS = "digitalocean:index/getSshKeys:getSshKeys";
const GET_TAG = "digitalocean:index/getTag:getTag";
const VPCS = [
  { id: "a", name: "net-a", region: "fra1", ip_range: "10.1.0.0/16", default: false },
  { id: "b", name: "net-b", region: "nyc3", ip_range: "10.2.0.0/16", default: true },
  { id: "c", name: "net-c", region: "fra1", ip_range: "10.3.0.0/16", default: true },
];
const KEYS = [
  { id: 1, name: "one", fingerprint: "aa:bb", public_key: "ssh-ed25519 A" },
  { id: 2, name: "two", fingerprint: "cc:dd", public_key: "ssh-ed25519 B" },
];

/** The account's resources, by their paths. */
const ONES: Readonly<Record<string, object>> = {
  "/v2/vpcs/a": { vpc: VPCS[0] },
  "/v2/tags/swarm": { tag: { name: "swarm", resources: { count: 3, droplets: { count: 2 } } } },
};
const LISTS: Readonly<Record<string, readonly [key: string, list: readonly object[]]>> = {
  "/v2/vpcs": ["vpcs", VPCS],
  "/v2/account/keys": ["ssh_keys", KEYS],
};

describe("functions", () => {
  const server = createServer((request, response) => {
    const url = new URL(request.url ?? "", "http://here");
    const answer = ONES[url.pathname] ?? pageOf(url);
    response.statusCode = answer ? 200 : 404;
    response.end(JSON.stringify(answer ?? { id: "not_found", message: "there is no such thing" }));
  });
  let call: ReturnType<typeof functions>;
  beforeAll(async () => {
    await new Promise<void>(resolve => server.listen(0, "127.0.0.1", resolve));
    call = functions(new ApiClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, "token"));
  });
  afterAll(() => server.close());

  test("getVpc finds one by its id, and the default one of a region", async () => {
    expect(await call[GET_VPC]?.({ id: "a" })).toEqual({
      id: "a",
      name: "net-a",
      region: "fra1",
      ipRange: "10.1.0.0/16",
      default: false,
    });
    expect(await call[GET_VPC]?.({ region: "fra1" })).toMatchObject({ id: "c", default: true });
    await expect(call[GET_VPC]?.({ region: "ams3" })).rejects.toThrow(
      "Error retrieving VPC: unable to find default VPC in ams3 region",
    );
  });

  test("getSshKeys finds keys by what is filtered for", async () => {
    const two = { sshKeys: [{ id: 2, name: "two", fingerprint: "cc:dd", publicKey: "ssh-ed25519 B" }] };
    expect(await call[GET_KEYS]?.({ filters: [{ key: "id", values: ["2"] }] })).toEqual(two);
    expect(await call[GET_KEYS]?.({ filters: [{ key: "fingerprint", values: ["cc:dd"] }] })).toEqual(two);
    expect(await call[GET_KEYS]?.({ filters: [{ key: "id", values: ["3"] }] })).toEqual({ sshKeys: [] });
    expect((await call[GET_KEYS]?.({}))?.sshKeys).toHaveLength(2);
  });

  test("getTag counts droplets, and fails if there is no such tag", async () => {
    expect(await call[GET_TAG]?.({ name: "swarm" })).toEqual({ dropletsCount: 2 });
    await expect(call[GET_TAG]?.({ name: "other" })).rejects.toThrow("404");
  });
});

/** Returns a page with only one item, so that the caller has to follow the pages. */
function pageOf({ pathname, searchParams }: URL): object | undefined {
  const [key, list] = LISTS[pathname] ?? [];
  if (key === undefined || list === undefined) return undefined;
  const page = Number(searchParams.get("page"));
  const pages = page < list.length ? { next: "http://elsewhere" } : {};
  return { [key]: list.slice(page - 1, page), links: { pages } };
}
