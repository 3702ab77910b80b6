import { type ActionBody, type ErrorBody, Lab } from "./helpers";

describe("actions", () => {
  const act = (lab: Lab, id: number, body: object) =>
    lab.post<{ action: ActionBody } & ErrorBody>(`/v2/droplets/${id}/actions`, body);

  test("an action is refused while another one is in progress", async () => {
    const lab = await Lab.start({ behaviour: { actionMs: 100 } });
    const { id } = await lab.droplet();
    await act(lab, id, { type: "reboot" });
    expect((await lab.find(id)).locked).toBe(true);
    const second = await act(lab, id, { type: "power_off" });
    expect(second.status).toBe(422);
    expect(second.body.message).toBe("Droplet already has a pending event.");
    await lab.settled();
    expect(lab.hosts.called("powerOff")).toEqual([id]);
    expect(lab.hosts.called("powerOn")).toEqual([id]);
  });

  test("a droplet that reboots itself comes back with its reserved IP; one that is off stays so", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    await lab.reservedIp(id);
    const [address] = lab.hosts.hosts.get(id)?.addresses ?? [];
    expect(address).toBeDefined();
    await lab.hosts.powerOff(id);
    lab.api.rebooted(id);
    await lab.settled();
    expect(lab.hosts.hosts.get(id)).toMatchObject({ state: "running", addresses: new Set([address]) });
    await act(lab, id, { type: "power_off" });
    await lab.settled();
    lab.api.rebooted(id);
    await lab.settled();
    expect(lab.hosts.hosts.get(id)?.state).toBe("off");
  });

  test("a droplet that is off can be shut down without an error", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    for (let i = 0; i < 2; i++) {
      expect((await act(lab, id, { type: "shutdown" })).status).toBe(201);
      await lab.settled();
      expect((await lab.find(id)).status).toBe("off");
    }
    expect(lab.hosts.called("powerOff")).toEqual([id]);
  });

  test.each([{ type: "explode" }, { type: "power_on" }, { type: "rename", name: "a_b" }])(
    "422 for %j on a running droplet",
    async body => {
      const lab = await Lab.start();
      const { id } = await lab.droplet();
      expect((await act(lab, id, body)).status).toBe(422);
    },
  );
});
