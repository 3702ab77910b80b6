/** Tests slow creations and deletions. */
import { waitFor } from "../../engine/wait";
import { addressOf, type DropletBody, dropletRequest, type ErrorBody, Lab, type VpcBody } from "./helpers";

interface Vpc {
  vpc: VpcBody;
}

const listed = async (lab: Lab): Promise<string[]> =>
  (await lab.get<{ droplets: DropletBody[] }>("/v2/droplets")).body.droplets.map(({ name }) => name);

test("a droplet is still listed for a while after it was deleted, and its address is not free", async () => {
  const lab = await Lab.start();
  const droplet = await lab.droplet();
  await lab.post("/lab/behaviour", { removalMs: 60_000 });
  expect((await lab.delete(`/v2/droplets/${droplet.id}`)).status).toBe(204);
  await new Promise(resolve => setTimeout(resolve, 50));
  expect(lab.hosts.hosts.size).toBe(0);
  expect(await lab.find(droplet.id)).toMatchObject({ status: "active" });
  expect(await listed(lab)).toEqual(["node-1"]);
  await lab.post("/lab/behaviour", { removalMs: 0, reuseAddresses: true });
  const second = (await lab.post<{ droplet: DropletBody }>("/v2/droplets", dropletRequest())).body.droplet;
  expect((await lab.delete<ErrorBody>(`/v2/vpcs/${droplet.vpc_uuid}`)).status).toBe(403);
  await lab.delete("/lab/behaviour");
  await lab.settled();
  expect((await lab.get(`/v2/droplets/${droplet.id}`)).status).toBe(404);
  expect(addressOf(await lab.find(second.id), "public")).not.toBe(addressOf(droplet, "public"));
});

test("new droplets take the configured creation times in turn", async () => {
  const lab = await Lab.start({ behaviour: { creationMs: [3_600_000, 0] } });
  const create = async (name: string) =>
    (await lab.post<{ droplet: DropletBody }>("/v2/droplets", dropletRequest({ name }))).body.droplet;
  const [slow, quick] = [await create("slow"), await create("quick")];
  await waitFor({ what: "the quick one", timeoutMs: 10_000, intervalMs: 10 }, async () =>
    (await lab.find(quick.id)).status === "active" ? true : undefined,
  );
  expect((await lab.find(slow.id)).status).toBe("new");
  expect([...lab.hosts.hosts.keys()]).toEqual([quick.id]);
  await lab.delete("/lab/behaviour");
});

test("a server that is told to end does not wait for slow deletions", async () => {
  const lab = await Lab.start({ behaviour: { removalMs: 3_600_000 } });
  const { id } = await lab.droplet();
  await lab.delete(`/v2/droplets/${id}`);
  await lab.api.close();
});

test("a VPC still counts its members for a while after they are deleted", async () => {
  const lab = await Lab.start({ behaviour: { membersMs: 3_600_000 } });
  await lab.droplet();
  const { id } = (await lab.post<Vpc>("/v2/vpcs", { name: "net", region: "fra1" })).body.vpc;
  const droplet = await lab.droplet({ vpc_uuid: id });
  await lab.delete(`/v2/droplets/${droplet.id}`);
  await lab.settled();
  const answer = await lab.delete<ErrorBody>(`/v2/vpcs/${id}`);
  expect(answer).toMatchObject({ status: 403, body: { message: "Can not delete VPC with members" } });
  await lab.post("/lab/behaviour", { membersMs: 0 });
  expect((await lab.delete(`/v2/vpcs/${id}`)).status).toBe(204);
});

test("a change of the behaviour is validated, and the new settings are returned", async () => {
  const lab = await Lab.start();
  expect((await lab.post("/lab/behaviour", { slowly: true })).status).toBe(422);
  expect((await lab.post("/lab/behaviour", { removalMs: -1 })).status).toBe(422);
  const { body } = await lab.post("/lab/behaviour", { responseMs: 1 });
  expect(body).toMatchObject({ responseMs: 1, removalMs: 0, reuseAddresses: false });
});
