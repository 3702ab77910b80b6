/** Tests the seeded resources, which simulate resources that another user of the account has created. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { NoHosts } from "../../hosts/none";
import { firewallRequest, Lab } from "./helpers";

interface Seed {
  readonly seeded: number;
  readonly touched: string[];
}

const touched = async (lab: Lab) => (await lab.get<Seed>("/lab/seed")).body.touched;
const idOf = async (lab: Lab, kind: string, name: string) => {
  const { body } = await lab.get<Record<string, { id: string | number; name: string }[]>>(`/v2/${kind}`);
  return Object.values(body)[0]?.find(thing => thing.name === name)?.id;
};
async function seeded(options: Parameters<typeof Lab.start>[0] = {}): Promise<Lab> {
  const lab = await Lab.start(options);
  await lab.post("/lab/seed", {});
  return lab;
}

test("neither a second seed nor a restart changes the seeded things", async () => {
  const directory = mkdtempSync(path.join(tmpdir(), "lab-state-"));
  try {
    const options = { stateFile: path.join(directory, "state.json"), hosts: new NoHosts() };
    const before = await seeded(options);
    const count = async (lab: Lab) => (await lab.get<Seed>("/lab/seed")).body.seeded;
    const all = async (lab: Lab) =>
      Promise.all(["vpcs", "droplets", "firewalls"].map(async kind => (await lab.get(`/v2/${kind}`)).body));
    const [first, things] = [await count(before), await all(before)];
    expect((await before.post("/lab/seed", {})).status).toBe(201);
    expect([await count(before), await all(before)]).toEqual([first, things]);
    await before.api.close();
    const after = await Lab.start(options);
    await after.settled();
    expect([await count(after), await all(after)]).toEqual([first, things]);
    expect(await touched(after)).toEqual([]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test.each<[string, (lab: Lab) => Promise<unknown>, string[]]>([
  [
    "a droplet is deleted",
    async lab => lab.delete(`/v2/droplets/${await idOf(lab, "droplets", "wiki")}`),
    ["droplet wiki was deleted"],
  ],
  [
    "a droplet is renamed",
    async lab =>
      lab.post(`/v2/droplets/${await idOf(lab, "droplets", "wiki")}/actions`, { type: "rename", name: "x" }),
    ["droplet wiki was changed: name"],
  ],
  [
    "another firewall applies to a droplet",
    async lab => lab.post("/v2/firewalls", firewallRequest({ tags: ["production"] })),
    ["droplet wiki was changed: appliedFirewalls"],
  ],
  [
    "a key is deleted",
    async lab => lab.delete(`/v2/account/keys/${await idOf(lab, "account/keys", "ci")}`),
    ["SSH key ci was deleted"],
  ],
  [
    "a tag is deleted",
    lab => lab.delete("/v2/tags/wiki"),
    [
      "tag wiki was deleted",
      "droplet wiki was changed: tags, appliedFirewalls",
      "firewall wiki was changed: tags",
    ],
  ],
  [
    "another VPC becomes the default",
    async lab => lab.put(`/v2/vpcs/${await idOf(lab, "vpcs", "staging")}`, { default: true }),
    ["VPC default-fra1 was changed: isDefault", "VPC staging was changed: isDefault"],
  ],
])("the lab notices and restores a seeded thing if %s", async (_what, act, expected) => {
  const lab = await seeded();
  await act(lab);
  await lab.settled();
  expect(await touched(lab)).toEqual(expected);
  await lab.post("/lab/seed", {});
  const { firewalls } = (await lab.get<{ firewalls: { id: string; name: string }[] }>("/v2/firewalls")).body;
  for (const { id, name } of firewalls) if (name === "fw") await lab.delete(`/v2/firewalls/${id}`);
  expect(await touched(lab)).toEqual([]);
});

test("the account can be reset, unless it has resources that were not seeded", async () => {
  const lab = await seeded();
  const { id } = await lab.droplet({ tags: ["mine"] });
  await lab.post("/v2/reserved_ips", { region: "fra1" });
  const refused = await lab.delete<{ message: string }>("/lab/seed");
  expect(refused.status).toBe(409);
  expect(refused.body.message).toContain("tag mine, droplet node-1, reserved IP 198.18.0.254");
  await lab.delete(`/v2/droplets/${id}`);
  await lab.delete("/v2/tags/mine");
  await lab.delete("/v2/reserved_ips/198.18.0.254");
  await lab.settled();
  expect((await lab.delete("/lab/seed")).status).toBe(204);
  expect((await lab.get<{ vpcs: object[] }>("/v2/vpcs")).body.vpcs).toEqual([]);
  expect(lab.hosts.networks.size).toBe(0);
  await lab.post("/lab/seed", {});
  expect((await lab.get<{ vpcs: object[] }>("/v2/vpcs")).body.vpcs).toHaveLength(3);
});
