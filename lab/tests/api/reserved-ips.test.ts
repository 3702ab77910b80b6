import { type ActionBody, type DropletBody, dropletRequest, type ErrorBody, Lab } from "./helpers";

interface ReservedIpBody {
  readonly ip: string;
  readonly locked: boolean;
  readonly region: { readonly slug: string };
  readonly droplet: DropletBody | null;
}
interface Reserved {
  reserved_ip: ReservedIpBody;
}

describe("reserved IPs", () => {
  const reserve = (lab: Lab, body: object = { region: "fra1" }) =>
    lab.post<Reserved>("/v2/reserved_ips", body);
  const act = (lab: Lab, ip: string, body: object) =>
    lab.post<{ action: ActionBody } & ErrorBody>(`/v2/reserved_ips/${ip}/actions`, body);
  const find = async (lab: Lab, ip: string) =>
    (await lab.get<Reserved>(`/v2/reserved_ips/${ip}`)).body.reserved_ip;

  test("a failed assignment ends as errored and leaves the IP free", async () => {
    const lab = await Lab.start();
    const { id } = await lab.droplet();
    lab.hosts.failure = ({ method }) => (method === "attachAddress" ? new Error("no") : undefined);
    const { ip } = (await reserve(lab)).body.reserved_ip;
    const { body } = await act(lab, ip, { type: "assign", droplet_id: id });
    await lab.settled();
    const action = await lab.get<{ action: ActionBody }>(`/v2/actions/${body.action.id}`);
    expect(action.body.action.status).toBe("errored");
    expect(await find(lab, ip)).toMatchObject({ droplet: null, locked: false });
  });

  test("an action is refused while the droplet boots or the IP moves", async () => {
    const lab = await Lab.start({ behaviour: { actionMs: 100 } });
    const { body } = await lab.post<{ droplet: DropletBody }>("/v2/droplets", dropletRequest());
    const { ip } = (await reserve(lab)).body.reserved_ip;
    const assign = { type: "assign", droplet_id: body.droplet.id };
    expect((await act(lab, ip, assign)).body.message).toBe("Droplet already has a pending event.");
    await lab.settled();
    await act(lab, ip, assign);
    expect((await find(lab, ip)).locked).toBe(true);
    expect((await act(lab, ip, { type: "unassign" })).body.message).toContain("pending event");
    expect((await lab.delete(`/v2/reserved_ips/${ip}`)).status).toBe(422);
  });

  test("an account can have three; a droplet can have one, from its own region", async () => {
    const lab = await Lab.start();
    const here = await lab.droplet();
    const there = await lab.droplet({ region: "nyc3" });
    await lab.reservedIp(here.id);
    const { ip } = (await reserve(lab)).body.reserved_ip;
    const assign = (droplet_id: number) => act(lab, ip, { type: "assign", droplet_id });
    expect((await assign(here.id)).status).toBe(422);
    expect((await assign(there.id)).status).toBe(422);
    expect((await assign(7)).status).toBe(422);
    expect((await act(lab, ip, { type: "assign" })).status).toBe(422);
    expect((await act(lab, ip, { type: "explode" })).status).toBe(422);
    expect((await reserve(lab, {})).status).toBe(422);
    expect((await reserve(lab)).status).toBe(202);
    expect((await reserve(lab)).status).toBe(422);
  });
});
