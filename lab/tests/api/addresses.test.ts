/** Tests the order in which droplets and reserved IPs get their addresses. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { addressOf, Lab } from "./helpers";

const both = (droplet: Parameters<typeof addressOf>[0]) => [
  addressOf(droplet, "public"),
  addressOf(droplet, "private")?.replace(/^10\.114\./, ""),
];

async function remove(lab: Lab, id: number): Promise<void> {
  await lab.delete(`/v2/droplets/${id}`);
  await lab.settled();
}

test("a freed address is not reused while unused ones are left", async () => {
  const lab = await Lab.start();
  const first = await lab.droplet();
  expect(both(first)).toEqual(["198.18.0.2", "0.2"]);
  await remove(lab, first.id);
  expect(both(await lab.droplet())).toEqual(["198.18.0.3", "0.3"]);
  const { body } = await lab.get("/lab/addresses?count=2");
  expect(body).toEqual({
    public: ["198.18.0.4", "198.18.0.5"],
    reserved: ["198.18.0.254", "198.18.0.253"],
  });
});

test("if no address is left, the one that was freed first is reused", async () => {
  const lab = await Lab.start({ publicRange: "198.18.0.0/28" });
  const ids: number[] = [];
  for (let i = 0; i < 13; i++) ids.push((await lab.droplet()).id);
  const [one = 0, two = 0] = [ids[4], ids[2]];
  await remove(lab, one);
  await remove(lab, two);
  expect(addressOf(await lab.droplet(), "public")).toBe("198.18.0.6");
  expect(addressOf(await lab.droplet(), "public")).toBe("198.18.0.4");
});

test("a restarted server remembers the order", async () => {
  const directory = mkdtempSync(path.join(tmpdir(), "lab-state-"));
  try {
    const stateFile = path.join(directory, "state.json");
    const before = await Lab.start({ stateFile });
    await remove(before, (await before.droplet()).id);
    await before.api.close();
    const after = await Lab.start({ stateFile });
    expect(both(await after.droplet())).toEqual(["198.18.0.3", "0.3"]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("the addresses of a deleted VPC are forgotten", async () => {
  const directory = mkdtempSync(path.join(tmpdir(), "lab-state-"));
  try {
    const stateFile = path.join(directory, "state.json");
    const lab = await Lab.start({ stateFile });
    await lab.droplet();
    const net = { name: "net", region: "fra1", ip_range: "10.1.0.0/24" };
    const { id } = (await lab.post<{ vpc: { id: string } }>("/v2/vpcs", net)).body.vpc;
    await remove(lab, (await lab.droplet({ vpc_uuid: id })).id);
    const pools = () =>
      (JSON.parse(readFileSync(stateFile, "utf8")) as { pools: { id: string }[] }).pools.map(pool => pool.id);
    expect(pools()).toEqual(["public", id]);
    await lab.delete(`/v2/vpcs/${id}`);
    expect(pools()).toEqual(["public"]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
