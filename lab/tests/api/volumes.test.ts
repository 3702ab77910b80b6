import { setTimeout as sleep } from "node:timers/promises";

import { dropletRequest, type ErrorBody, Lab, type VolumeBody } from "./helpers";

interface Answered extends ErrorBody {
  readonly volume: VolumeBody;
}

const create = (lab: Lab, more: object = {}) =>
  lab.post<Answered>("/v2/volumes", { name: "data", region: "fra1", size_gigabytes: 10, ...more });
const find = async (lab: Lab, id: string) => (await lab.get<Answered>(`/v2/volumes/${id}`)).body.volume;

describe("volumes", () => {
  test.each([
    { name: "Data" },
    { name: "1data" },
    { name: "a_b" },
    { name: "a".repeat(65) },
    { size_gigabytes: 0 },
    { size_gigabytes: 16_385 },
    { size_gigabytes: 1.5 },
    { region: "nowhere" },
    { filesystem_type: "btrfs" },
    { filesystem_label: "alone" },
    { filesystem_type: "xfs", filesystem_label: "thirteen-long" },
    { filesystem_type: "ext4", filesystem_label: "seventeen-letters" },
    { snapshot_id: "746c6152-2fa2-11ed-92d3-27aaa54e4988" },
    { tags: ["a b"] },
  ])("422 for %j, and nothing is made", async more => {
    const lab = await Lab.start();
    expect((await create(lab, more)).status).toBe(422);
    expect(lab.hosts.calls.filter(({ method }) => method === "createVolume")).toEqual([]);
  });

  test("a name is unique in a region, even if two volumes are created together", async () => {
    const lab = await Lab.start();
    const overlap = lab.hosts.holding("createVolume", () => sleep(20));
    const both = await Promise.all([create(lab), create(lab)]);
    await overlap;
    expect(both.map(({ status }) => status).sort()).toEqual([201, 409]);
    expect(both.find(({ status }) => status === 409)?.body).toMatchObject({ id: "conflict" });
  });

  test("the account limits their number, and the region their total size", async () => {
    const lab = await Lab.start({ limits: { volumeLimit: 2 } });
    expect((await lab.get("/v2/account")).body).toMatchObject({ account: { volume_limit: 2 } });
    await create(lab, { size_gigabytes: 16_000 });
    const full = await create(lab, { name: "b", size_gigabytes: 385 });
    expect([full.status, full.body.message]).toEqual([403, "volume/snapshot capacity limit exceeded"]);
    expect((await create(lab, { name: "b", size_gigabytes: 384 })).status).toBe(201);
    expect((await create(lab, { name: "c", region: "nyc3" })).status).toBe(403);
  });

  test("a volume that the hosts cannot make leaves no record", async () => {
    const lab = await Lab.start();
    lab.hosts.failure = ({ method }) => (method === "createVolume" ? new Error("disk full") : undefined);
    expect((await create(lab)).status).toBe(500);
    lab.hosts.failure = undefined;
    expect((await create(lab)).status).toBe(201);
  });
});

describe("volumes of a new droplet", () => {
  test("are its own from its first moment, and free again when it is gone", async () => {
    const lab = await Lab.start({ behaviour: { removalMs: 60_000 } });
    const { volume } = (await create(lab, { filesystem_type: "ext4" })).body;
    const droplet = await lab.droplet({ volumes: [{ id: volume.id }] });
    expect(droplet.volume_ids).toEqual([volume.id]);
    expect((await find(lab, volume.id)).droplet_ids).toEqual([droplet.id]);
    expect(lab.hosts.hosts.get(droplet.id)?.spec.volumes).toEqual([
      { id: volume.id, name: "data", mount: "ext4" },
    ]);

    await lab.delete(`/v2/droplets/${droplet.id}`);
    const early = await lab.delete<ErrorBody>(`/v2/volumes/${volume.id}`);
    expect([early.status, early.body.message]).toEqual([
      409,
      "A volume that's attached to a Droplet cannot be deleted. Please detach it first before deleting.",
    ]);
    await lab.delete("/lab/behaviour");
    await lab.settled();
    expect((await find(lab, volume.id)).droplet_ids).toEqual([]);
    // Only the first droplet mounts the file system automatically. The next one has to mount it by hand.
    const next = await lab.droplet({ volumes: [volume.id] });
    expect(lab.hosts.hosts.get(next.id)?.spec.volumes).toEqual([{ id: volume.id, name: "data" }]);
  });

  test("must exist, be free and be in its region, and cannot go to several droplets", async () => {
    const lab = await Lab.start();
    const { volume } = (await create(lab)).body;
    const there = (await create(lab, { region: "nyc3" })).body.volume;
    const taken = (await create(lab, { name: "taken" })).body.volume;
    await lab.droplet({ volumes: [taken.id] });
    for (const more of [
      { volumes: [taken.id] },
      { volumes: [there.id] },
      { volumes: ["746c6152-2fa2-11ed-92d3-27aaa54e4988"] },
      { volumes: [volume.id], name: undefined, names: ["a", "b"] },
    ]) {
      const { status, body } = await lab.post<ErrorBody>("/v2/droplets", dropletRequest(more));
      expect([status, body.message]).toEqual([422, "Invalid volume allocations"]);
    }
    expect((await find(lab, volume.id)).droplet_ids).toEqual([]);
  });
});
