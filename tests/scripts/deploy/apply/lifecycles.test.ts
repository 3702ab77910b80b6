/** The rules for lifecycles that take effect while a plan is applied. nodes-program/tests has those of the planner. */
import { records, swarmWith } from "../../helpers/data-host";
import type { FakeHost } from "../../helpers/fake-host";
import type { Fate } from "../../helpers/fake-services";
import { deploy } from "../../helpers/fake-stacks";

const after = (other: string, condition: string) => ({ depends_on: { [other]: { condition } } });
const HEALTHY = { healthcheck: { test: "check" } };

const imageOf = ({ engine }: FakeHost, key: string) =>
  engine.specs.all.get(`shop_${key}`)?.Spec.TaskTemplate.ContainerSpec.Image;
const startsOf = ({ engine }: FakeHost, key: string) =>
  engine.specs.events.filter(event => event === `shop_${key} starts`).length;

/** Gives the tasks of some images a fate. All others run. */
function setFates({ engine }: FakeHost, fates: Readonly<Record<string, Fate>>): void {
  engine.specs.fateOf = ({ ContainerSpec }) => fates[ContainerSpec.Image] ?? "runs";
}

test.each<[string, object]>([
  ["without `restart`", {}],
  ["with `restart: on-failure`", { restart: "on-failure" }],
  ["that inherits a health check", { ...HEALTHY, restart: "no" }],
])("a new service %s that exits with 0 runs once, and again only if it changes", async (_, more) => {
  const host = swarmWith();
  const file = (image: string) => ({ services: { seed: { image, command: "true", ...more } } });
  for (const [image, starts] of [
    ["seed:1", 1],
    ["seed:1", 1],
    ["seed:2", 2],
    ["seed:2", 2],
  ] as const) {
    const { code, stderr } = await deploy(host, file(image));
    expect([code, stderr.includes("warning"), startsOf(host, "seed")]).toEqual([0, false, starts]);
  }
});

test.each<[string, object, string]>([
  ["`restart`", { restart: "on-failure" }, "has exited 5 times"],
  [
    "a restart policy",
    { deploy: { restart_policy: { condition: "none" } } },
    "has failed, and will not be restarted",
  ],
])("a server that exits with 0 fails the deployment, whatever %s says", async (_, more, reason) => {
  const services = { web: { image: "web:1", command: "true", ports: ["80:80"], ...more } };
  expect((await deploy(swarmWith(), { services })).stderr).toContain(
    `shop_web ${reason}: it is a server, and its command exits with status 0`,
  );
});

test("a worker that has been running fails the deployment if its new version exits with 0", async () => {
  const host = swarmWith();
  setFates(host, { "worker:2": "ends" });
  await deploy(host, { services: { worker: { image: "worker:1" } } });
  expect(await deploy(host, { services: { worker: { image: "worker:2" } } })).toMatchObject({ code: 1 });
  expect(imageOf(host, "worker")).toBe("worker:1");
});

describe.each<[string, string, (version: number) => object]>([
  [
    "a step",
    "web-pre-start-1",
    version => ({
      web: {
        image: `web:${version}`,
        pre_start: [{ image: `migrate:${version}` }],
        ...after("db", "service_healthy"),
      },
    }),
  ],
  [
    "an awaited migration",
    "migrate",
    version => ({
      migrate: { image: `migrate:${version}`, ...after("db", "service_healthy") },
      web: { image: `web:${version}`, ...after("migrate", "service_completed_successfully") },
    }),
  ],
])("%s that outlasts the timeout", (_, key, services) => {
  const file = (version: number) => ({
    services: { db: { image: "db:1", environment: { V: version }, ...HEALTHY }, ...services(version) },
  });
  const timedOut = async () => {
    const host = swarmWith();
    setFates(host, { "migrate:1": "ends" });
    await deploy(host, file(1));
    expect((await deploy(host, file(2))).stderr).toMatch(
      new RegExp(`shop_${key} has not finished after 60 s[^]*'docker service rm shop_${key}'`),
    );
    expect([host.engine.specs.placesOf(`shop_${key}`).length, startsOf(host, "db")]).toEqual([1, 2]);
    return host;
  };

  test.each<[Fate, number, string]>([
    ["ends", 0, "web:2"],
    ["fails", 1, "web:1"],
  ])(
    "is left running with its database, and the next deployment takes its result: it %s",
    async (fate, code, web) => {
      const host = await timedOut();
      setFates(host, { "migrate:2": fate });
      expect(await deploy(host, file(2))).toMatchObject({ code });
      expect([imageOf(host, "web"), startsOf(host, key)]).toEqual([web, 2]);
    },
  );

  test("blocks the next version of itself and of its database", async () => {
    const host = await timedOut();
    expect((await deploy(host, file(3))).stderr).toContain(`shop_${key} has not finished`);
    expect([startsOf(host, key), startsOf(host, "db")]).toEqual([2, 2]);
  });
});

test("a migration waits for an unchanged database that is still starting", async () => {
  const host = swarmWith();
  const db = { image: "db:1", ...HEALTHY };
  await deploy(host, { services: { db } });
  for (const task of host.engine.specs.tasks) task.Status.State = "starting";
  const web = { image: "web:1", pre_start: [{ command: "true" }], ...after("db", "service_healthy") };
  expect((await deploy(host, { services: { db, web } })).stderr).toContain("shop_db is not healthy after");
  expect(startsOf(host, "web-pre-start-1")).toBe(0);
});

test.each<[string, Record<string, Fate>, string, RegExp]>([
  ["another service fails", { "web:2@sha256:2": "fails" }, "db:2", /shop_db keeps its new version/],
  ["it fails itself", { "db:2": "fails" }, "db:1", /The stack was rolled back/],
  ["both versions fail", { "db:1": "fails", "db:2": "fails" }, "db:2", /shop_db has its new version again/],
])("the version of a database after a rollback, if %s", async (_, fates, image, said) => {
  const file = (version: number) => ({
    services: {
      db: { image: `db:${version}`, volumes: ["rows:/data"] },
      web: { image: `web:${version}`, volumes: ["uploads:/uploads"], depends_on: ["db"] },
    },
    volumes: { rows: null, uploads: null },
  });
  const host = swarmWith();
  // A pulled image with data would keep its new version, too.
  const built = ["web:1", "web:2"];
  for (const tag of built) host.engine.objects.registry[tag] = `sha256:${tag.slice(-1)}`;
  await deploy(host, file(1), "shop", { built });
  // The old version fails only on the files that the new one has changed.
  host.engine.when(/^POST .services.shop_db.update/, () => setFates(host, fates));
  expect((await deploy(host, file(2), "shop", { built })).stderr).toMatch(said);
  expect([imageOf(host, "db"), imageOf(host, "web")]).toEqual([image, "web:1@sha256:1"]);
});

test("a failed deployment keeps the data label of a volume that a task has had, and of no other", async () => {
  const host = swarmWith();
  const services = {
    db: { image: "db:1", command: "unhealthy", volumes: ["rows:/data"] },
    web: { image: "web:1", volumes: ["uploads:/data"], depends_on: ["db"] },
  };
  expect(await deploy(host, { services, volumes: { rows: null, uploads: null } })).toMatchObject({ code: 1 });
  expect(records(host)).toEqual(["web-0 shop_rows=here"]);
});

test.each([
  ["30s", false],
  ["80s", true],
])(
  "a writer with a grace period of %s is stopped before its update: %s",
  async (stop_grace_period, isStopped) => {
    const host = swarmWith();
    const file = (image: string) => ({
      services: { db: { image, stop_grace_period, volumes: ["rows:/data"] } },
      volumes: { rows: null },
    });
    await deploy(host, file("db:1"));
    const { code, stderr } = await deploy(host, file("db:2"));
    expect([code, stderr.includes("takes shop_rows from shop_db")]).toEqual([0, isStopped]);
    expect(host.engine.specs.placesOf("shop_db")).toEqual(["web-0"]);
  },
);

describe("a port goes to another service only after the swarm has released it", () => {
  const server = (port: number, more: object = {}) => ({ image: "web:1", ports: [`${port}:80`], ...more });

  test.each([
    ["a service is renamed", { a: server(81) }, { b: server(81) }],
    ["two services swap ports", { a: server(81), b: server(82) }, { a: server(82), b: server(81) }],
  ])("when %s", async (_, from, to) => {
    const host = swarmWith();
    await deploy(host, { services: from });
    expect(await deploy(host, { services: to })).toMatchObject({ code: 0 });
    expect([...host.engine.specs.all.keys()]).toEqual(Object.keys(to).map(key => `shop_${key}`));
  });

  test("when a deployment is rolled back", async () => {
    const host = swarmWith();
    await deploy(host, { services: { a: server(81), b: server(82) } });
    const { stderr } = await deploy(host, {
      services: { a: server(82), b: server(81, { command: "fails" }) },
    });
    expect(stderr).toMatch(/The stack was rolled back[^]*non-zero exit/);
    expect(host.engine.specs.all.get("shop_a")?.Spec.EndpointSpec?.Ports).toMatchObject([
      { PublishedPort: 81 },
    ]);
  });
});

test("an image's volume without a mount is warned of, unless a running container already has that volume", async () => {
  const host = swarmWith();
  host.engine.objects.imageVolumes.db = ["/var/lib/db"];
  const warns = async (V: number) =>
    (await deploy(host, { services: { db: { image: "db:1", environment: { V } } } })).stderr.includes(
      "add `- db-db:/var/lib/db` to the `volumes` of db",
    );
  // The fake engine's containers have no volumes.
  expect([await warns(1), await warns(1), await warns(2)]).toEqual([true, false, true]);
});
