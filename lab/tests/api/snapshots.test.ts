import { dropletRequest, type ErrorBody, Lab } from "./helpers";

interface Snapshots {
  snapshots: { id: number; name: string; regions: string[]; min_disk_size: number }[];
}

test("a snapshot can be used only in its region, and on a disk that is large enough", async () => {
  const lab = await Lab.start();
  const { id } = await lab.droplet({ size: "s-1vcpu-2gb" });
  await lab.post(`/v2/droplets/${id}/actions`, { type: "snapshot", name: "ready" });
  await lab.settled();
  const [image] = (await lab.get<Snapshots>(`/v2/droplets/${id}/snapshots`)).body.snapshots;
  for (const [wrong, message] of [
    [{ size: "s-1vcpu-1gb" }, "This image needs a larger disk"],
    [{ region: "nyc3" }, "not available in this region"],
  ] as const) {
    const request = dropletRequest({ size: "s-1vcpu-2gb", image: image?.id, ...wrong });
    const { status, body } = await lab.post<ErrorBody>("/v2/droplets", request);
    expect([status, body.message]).toEqual([422, expect.stringContaining(message)]);
  }
});
