/** A deployment whose image a node cannot pull, and the rollback of services that share a database's image. */
import { addNode, swarmWith } from "../../helpers/data-host";
import type { FakeHost } from "../../helpers/fake-host";
import type { Fate } from "../../helpers/fake-services";
import { deploy } from "../../helpers/fake-stacks";

const imagesOf = ({ engine }: FakeHost, ...keys: string[]) =>
  keys.map(key => engine.specs.all.get(`shop_${key}`)?.Spec.TaskTemplate.ContainerSpec.Image);

describe("if one node cannot pull", () => {
  const api = { image: "api:1", ports: ["8000:80"] };

  async function release(services: object) {
    const host = swarmWith();
    const { specs, changes } = host.engine;
    expect(await deploy(host, { services: { api } })).toMatchObject({ code: 0 });
    specs.rejecting.add("web-1");
    specs.rejection = "any text";
    changes.length = 0;
    return { ...(await deploy(host, { services })), changes };
  }

  test.each([
    ["a new image", { api: { ...api, image: "api:2" } }],
    ["a new variable", { api: { ...api, environment: { V: 2 } } }],
    ["another service that takes its port", { renamed: api }],
  ])("a service is not stopped for %s", async (_, services) => {
    const { code, stderr, changes } = await release(services);
    expect(stderr).toMatch(/could not be pulled on web-1.*: any text/);
    expect([code, changes.filter(change => change.includes("shop_api"))]).toEqual([1, []]);
  });

  test.each([
    ["starts first", { image: "api:2", deploy: { update_config: { order: "start-first" } } }],
    ["is only scaled", { deploy: { replicas: 2 } }],
  ])("a service that %s waits for no pull", async (_, change) => {
    const { code, stderr } = await release({ api: { ...api, ...change } });
    expect(stderr).not.toContain("pulls the image");
    expect(code).toBe(0);
  });
});

test("a release needs no image on a node that is down", async () => {
  const host = swarmWith();
  expect(await deploy(host, { services: { api: { image: "api:1" } } })).toMatchObject({ code: 0 });

  addNode(host, "web-1", { State: "down" }).engine.specs.rejecting.add("web-1");
  expect(await deploy(host, { services: { api: { image: "api:2" } } })).toMatchObject({ code: 0 });
  expect(imagesOf(host, "api")).toEqual(["api:2"]);
});

test("a service is not stopped if its only node is paused", async () => {
  const host = swarmWith();
  const placement = { constraints: ["node.hostname==host-web-1"] };
  const release = (image: string) => deploy(host, { services: { api: { image, deploy: { placement } } } });
  expect(await release("api:1")).toMatchObject({ code: 0 });

  addNode(host, "web-1", { Availability: "pause" });
  expect((await release("api:2")).stderr).toContain("was not stopped, because there is no suitable node");
  expect(imagesOf(host, "api")).toEqual(["api:1"]);
});

test.each<[string, string[], string[]]>([
  ["another service fails", ["web web:2"], ["db:2", "db:2", "db:2"]],
  ["the client fails", ["client db:2"], ["db:2", "db:1", "db:2"]],
  ["the database fails", ["db db:2"], ["db:1", "db:1", "db:1"]],
  ["both versions of the database fail", ["db db:1", "db db:2"], ["db:2", "db:2", "db:2"]],
])("the images of a database, its client and its job, if %s", async (_, failing, images) => {
  const file = (version: number) => ({
    services: {
      db: { image: `db:${version}`, command: "db", volumes: ["rows:/data"] },
      client: { image: `db:${version}`, command: "client" },
      web: { image: `web:${version}`, command: "web", depends_on: ["db"] },
    },
    jobs: { dump: { image: `db:${version}`, depends_on: ["web"], triggers: { manual: true } } },
    volumes: { rows: null },
  });
  const host = swarmWith().write("units/digitalocean-swarm-minute.timer", "");
  expect(await deploy(host, file(1))).toMatchObject({ code: 0 });

  host.engine.when(/^POST .services.shop_db.update/, () => {
    host.engine.specs.fateOf = ({ ContainerSpec: { Args = [], Image } }): Fate =>
      failing.includes([...Args, Image].join(" ")) ? "fails" : "runs";
  });
  expect((await deploy(host, file(2))).stderr).toContain("the deployment failed");
  expect(imagesOf(host, "db", "client", "dump")).toEqual(images);
});
