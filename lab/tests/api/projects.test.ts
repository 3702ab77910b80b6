import { type ErrorBody, Lab } from "./helpers";

interface Resources extends ErrorBody {
  readonly resources: { urn: string; status: string }[];
}

async function projectIn(lab: Lab): Promise<string> {
  const request = { name: "prod", purpose: "Web Application" };
  return (await lab.post<{ project: { id: string } }>("/v2/projects", request)).body.project.id;
}

const assign = (lab: Lab, id: string, ...resources: string[]) =>
  lab.post<Resources>(`/v2/projects/${id}/resources`, { resources });
const urnsIn = async (lab: Lab, id: string) =>
  (await lab.get<Resources>(`/v2/projects/${id}/resources`)).body.resources.map(({ urn }) => urn);
const reserve = async (lab: Lab, request: object) =>
  (await lab.post<{ reserved_ip: { ip: string; project_id: string } }>("/v2/reserved_ips", request)).body
    .reserved_ip;

test("a project cannot be deleted while it has resources, or just after they moved, or if it is the default", async () => {
  const lab = await Lab.start({ behaviour: { membersMs: 3_600_000 } });
  const id = await projectIn(lab);
  const urn = `do:droplet:${(await lab.droplet()).id}`;
  await assign(lab, id, urn);
  const busy = await lab.delete<ErrorBody>(`/v2/projects/${id}`);
  expect([busy.status, busy.body.id, busy.body.message]).toEqual([
    412,
    "precondition_failed",
    "cannot delete a project with resources. move or remove the resources first",
  ]);
  await assign(lab, "default", urn);
  expect((await lab.delete(`/v2/projects/${id}`)).status).toBe(412);
  await lab.post("/lab/behaviour", { membersMs: 0 });
  expect((await lab.delete(`/v2/projects/${id}`)).status).toBe(204);
  expect((await lab.delete("/v2/projects/default")).status).toBe(412);
});

describe("a project's resources", () => {
  test("a reserved IP is a floating IP to projects, and goes with its droplet", async () => {
    const lab = await Lab.start();
    const id = await projectIn(lab);
    const { ip } = await reserve(lab, { region: "fra1" });
    expect((await assign(lab, id, `do:reservedip:${ip}`)).body.resources).toMatchObject([
      { urn: `do:floatingip:${ip}`, status: "assigned" },
    ]);
    expect(await urnsIn(lab, id)).toEqual([`do:floatingip:${ip}`]);
    const droplet = await lab.droplet();
    await lab.post(`/v2/reserved_ips/${ip}/actions`, { type: "assign", droplet_id: droplet.id });
    await lab.settled();
    expect(await urnsIn(lab, id)).toEqual([]);
    for (const urn of [`do:reservedip:${ip}`, `do:floatingip:${ip}`]) {
      const stuck = await assign(lab, id, `do:droplet:${droplet.id}`, urn);
      expect([stuck.status, stuck.body.message]).toEqual([
        412,
        "Cannot move a Reserved IP with an associated Droplet. Move the Droplet instead",
      ]);
    }
    expect(await urnsIn(lab, id)).toEqual([]);
    await assign(lab, id, `do:droplet:${droplet.id}`);
    expect(await urnsIn(lab, id)).toEqual([`do:droplet:${droplet.id}`, `do:floatingip:${ip}`]);
  });

  test("an unknown kind of resource, an unknown project and an empty list are refused", async () => {
    const lab = await Lab.start();
    for (const urn of ["do:vpc:1", "droplet:1", "do:droplet:"]) {
      const { status, body } = await assign(lab, "default", urn);
      expect([status, body.message]).toEqual([
        400,
        expect.stringContaining("resource types must be one of the following: AppPlatformApp Bucket"),
      ]);
    }
    expect((await assign(lab, "none", "do:droplet:1")).status).toBe(404);
    expect((await lab.post("/v2/projects/default/resources", { resources: [] })).status).toBe(422);
  });
});

test("a project is listed in the status, and keeps the account from being reset", async () => {
  const lab = await Lab.start();
  await projectIn(lab);
  const { projects } = (await lab.get<{ projects: object[] }>("/lab/status")).body;
  expect(projects).toMatchObject([{ default: true }, { name: "prod", default: false }]);
  const emptied = await lab.delete<ErrorBody>("/lab/seed");
  expect([emptied.status, emptied.body.message]).toEqual([409, expect.stringContaining("project prod")]);
});
