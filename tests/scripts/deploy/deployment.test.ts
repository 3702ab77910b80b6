import { swarmWith } from "../helpers/data-host";
import type { FakeHost } from "../helpers/fake-host";
import { deploy } from "../helpers/fake-stacks";

const service = (V: number, more: object = {}) => ({ image: "image", environment: { V }, ...more });
const after = (other: string, condition = "service_completed_successfully") => ({
  depends_on: { [other]: { condition } },
});
const ON_MANAGER = { placement: { constraints: ["node.role==manager"] } };
const HEALTHY = { healthcheck: { test: "check" } };
/** A database, a migration and a web service. The commands are fates: see tests/scripts/helpers/fake-services.ts. */
const shop = (V: number, migrate = "true", web = "runs") => ({
  services: {
    web: service(V, { command: web, ...after("migrate") }),
    migrate: service(V, { command: migrate, ...after("db", "service_healthy") }),
    db: service(1, HEALTHY),
  },
});

/** Returns the value of `V` in a service's spec. */
const variableOf = ({ engine }: FakeHost, key: string) =>
  engine.specs.all.get(`shop_${key}`)?.Spec.TaskTemplate.ContainerSpec.Env?.[0]?.slice("V=".length);

/** Lets time pass for the stack's tasks: on the fake engine, they age whenever they are listed. */
const advanceTasks = (specs: FakeHost["engine"]["specs"]) =>
  specs.listTasks(new URLSearchParams({ filters: '{"label":["com.docker.stack.namespace=shop"]}' }));

/** Deploys one file, and then returns what came of the next one. */
async function second(
  first: object,
  next: object,
  more: object = {},
  between: (host: FakeHost) => void = () => undefined,
) {
  const host = swarmWith();
  expect(await deploy(host, first)).toMatchObject({ code: 0 });
  between(host);
  const { specs, changes } = host.engine;
  specs.events.length = changes.length = 0;
  const outcome = await deploy(host, next, "shop", more);
  const versionOf = (key: string) => variableOf(host, key);
  return {
    ...outcome,
    host,
    specs,
    versionOf,
    events: specs.events.map(one => one.slice("shop_".length)),
    updates: changes.filter(change => change.startsWith("update shop_")),
  };
}

describe("stages", () => {
  test("a service is deployed when those that it waits for are ready", async () => {
    const host = swarmWith();
    await deploy(host, shop(1));
    expect(host.engine.specs.events).toEqual([
      "shop_db starts",
      "shop_migrate starts",
      "shop_migrate ends",
      "shop_web starts",
    ]);
    expect(await second(shop(1), shop(2))).toMatchObject({
      code: 0,
      events: ["migrate starts", "migrate ends", "web starts"],
    });
  });

  test("if nothing changes, nothing is waited for", async () => {
    const chain = Object.fromEntries(
      Array.from({ length: 9 }, (_, i) => [`s${i}`, service(1, i > 0 ? { depends_on: [`s${i - 1}`] } : {})]),
    );
    const { events, stderr } = await second({ services: chain }, { services: chain });
    expect([events, stderr]).toEqual([
      [],
      "stack shop: plan: no task changes\nstack shop: result: release 2 is live\n",
    ]);
  });

  test("a service whose health check does not succeed blocks those that wait for it, and no others", async () => {
    const services = {
      db: service(1, { command: "unhealthy", healthcheck: { test: ["CMD", "false"] } }),
      web: service(1, after("db", "service_healthy")),
      other: service(1),
    };
    const host = swarmWith();
    const { stderr } = await deploy(host, { services });
    expect(stderr).toContain(
      "shop_db is not healthy after 60 s (timeoutSeconds): its health check has not succeeded yet",
    );
    expect(host.engine.specs.events).toEqual(["shop_db starts", "shop_other starts"]);
  });

  test("a slow start is not blamed on a health check that the service does not have", async () => {
    const file = (command: string) => ({ services: { web: service(1), db: service(1, { command }) } });
    const { stderr } = await second(file("runs"), file("unhealthy"), { setting_prefix: "stacks.shop." });
    expect(stderr).toMatch(
      /rolled back.\nshop_db .*still starting\n[^]*raise `stacks\.shop\.timeoutSeconds`.\n$/,
    );
    expect(stderr).not.toMatch(/its health check|HEALTHCHECK/i);
  });

  test("a failure lists only the running tasks that are not from the last release", async () => {
    const file = (V: number, command: string) => ({
      services: {
        cache: service(1),
        db: service(V),
        web: service(V, { command, ...after("db", "service_started") }),
      },
    });
    const { stderr } = await second(file(1, "runs"), file(2, "fails"), { rollback: false });
    expect(stderr).toContain("not from the last release:\n  shop_db: 1 of 1\n");
  });

  test("a cycle is one stage, with a warning", async () => {
    const services = {
      a: service(1, { depends_on: ["b"] }),
      b: service(1, { depends_on: ["a", "c"] }),
      c: service(1),
    };
    const host = swarmWith();
    const { stderr } = await deploy(host, { services });
    expect(stderr).toContain("warning: the `depends_on` of a, b form a cycle");
    expect(stderr.match(/deploys .*/g)).toEqual(["deploys shop_c", "deploys shop_a, shop_b"]);
  });

  test("advice is repeated only after a failure, or when its subject has changed", async () => {
    const host = swarmWith();
    const isWarned = async (V: number, other?: string, command = "runs") => {
      const a = service(V, { command, depends_on: other ? [other] : [] });
      const services = { a, b: service(1, { depends_on: ["a"] }), c: service(1, { depends_on: ["a"] }) };
      return (await deploy(host, { services })).stderr.includes("form a cycle");
    };

    expect(await isWarned(1, "b", "fails")).toBe(true);
    expect(await isWarned(2, "b")).toBe(true);
    expect(await isWarned(3, "b")).toBe(false);
    expect(await isWarned(3, "c")).toBe(true);
    expect(await isWarned(3)).toBe(false);
    expect(await isWarned(3, "c")).toBe(true);
  });

  test.each<[string, number, string, number, string[]]>([
    [
      "run before a service that changes",
      2,
      "true",
      0,
      ["api-pre-start-1 starts", "api-pre-start-1 ends", "api starts"],
    ],
    ["do not run before one that stays", 1, "true", 0, []],
    ["keep the old version if one fails", 2, "fails", 1, ["api-pre-start-1 starts", "api-pre-start-1 fails"]],
  ])("the `pre_start` hooks %s", async (_, V, command, code, events) => {
    const file = (version: number, step: string) => ({
      services: { api: service(version, { ports: ["80:80"], pre_start: [{ command: step }] }) },
    });
    const outcome = await second(file(1, "true"), file(V, command));
    expect(outcome).toMatchObject({ code, events });
    expect([...outcome.specs.all.keys()]).toEqual(["shop_api"]);
  });
});

describe("a one-off", () => {
  test.each([{ restart: "on-failure" }, { restart: "no" }, { deploy: { mode: "replicated-job" } }])(
    "is judged by its exit status: %j",
    async more => {
      const file = (V: number) => ({ services: { once: service(V, { command: "true", ...more }) } });
      expect(await second(file(1), file(2))).toMatchObject({ code: 0, events: ["once starts", "once ends"] });
    },
  );

  test("stops the deployment if it fails, has run once, and is removed", async () => {
    const { stderr, events, specs, versionOf } = await second(shop(1), shop(2, "fails"));
    expect(stderr).toMatch(
      /shop_migrate ran once and failed, so its service was removed[^]*shop_migrate has failed: task: non-zero exit \(3\)\n {2}\| its last words\nFix the error.*\n$/,
    );
    expect([
      events.slice(0, 2),
      events.join().includes("web"),
      specs.all.has("shop_migrate"),
      versionOf("web"),
    ]).toEqual([["migrate starts", "migrate fails"], false, false, "1"]);
  });

  test("is not run again by a rollback, nor by the next try of the same file", async () => {
    const { stderr, host, specs, versionOf } = await second(shop(1), shop(2, "true", "fails"));
    expect(stderr).toMatch(
      /error: the deployment failed. The stack was rolled back.\nshop_migrate ran once, and was not run again.*\nshop_web failed in its update.*\n.*last words\n.*\n +digitalocean-swarm logs shop_web --tail all\n$/,
    );
    expect([versionOf("migrate"), versionOf("web")]).toEqual(["2", "1"]);
    expect(await deploy(host, shop(2))).toMatchObject({ code: 0 });
    expect(specs.events.filter(one => one === "shop_migrate starts")).toHaveLength(1);
  });

  test("gets another try if it has failed and nothing was rolled back", async () => {
    const file = {
      services: {
        migrate: service(1, { command: "fails", restart: "no" }),
        web: service(1, after("migrate")),
      },
    };
    const host = swarmWith();
    expect((await deploy(host, file, "shop", { rollback: false })).stderr).toContain(
      "Nothing was rolled back",
    );
    host.engine.specs.fateOf = ({ ContainerSpec }) => (ContainerSpec.Args ? "ends" : "runs");
    expect(await deploy(host, file)).toMatchObject({ code: 0 });
  });
});

describe("whose failure it is", () => {
  test("a global task without room is not waited out", async () => {
    const services = { api: service(1, { command: "no room", deploy: { mode: "global" } }) };
    const { stderr } = await deploy(swarmWith(), { services }, "shop", { seconds: 600 });
    expect(stderr).toContain("shop_api finds no node: insufficient resources on 1 node");
  });

  test.each([
    ["rejected", "shop_api cannot be started: No such image"],
    ["no room", "shop_api finds no node: no suitable node (insufficient resources on 2 nodes)"],
    ["fails", "shop_api has exited 5 times: task: non-zero exit (3)"],
  ])("a task whose fate is %s is not waited out", async (command, reason) => {
    const { stderr } = await deploy(swarmWith(), { services: { api: service(1, { command }) } }, "shop", {
      seconds: 600,
    });
    expect(stderr).toContain(reason);
    expect(stderr).toContain("Nothing of the stack runs now");
  });

  test("a service that ends while another one restarts is excused in an update", async () => {
    const file = (V: number) => ({
      services: { db: service(V), app: service(V, { command: "needs the db" }) },
    });
    const outcome = await second(file(1), file(2), {}, ({ engine: { specs } }) => {
      const failures = () => specs.events.filter(one => one === "shop_app fails").length;
      specs.fateOf = ({ ContainerSpec }) => (ContainerSpec.Args && failures() < 4 ? "fails" : "runs");
    });
    expect([outcome.code, outcome.versionOf("app"), outcome.specs.all.get("shop_app")?.UpdateStatus]).toEqual(
      [0, "2", undefined],
    );
  });

  test.each([
    [1, 0, /warning: shop_feed is unchanged, and was already failing/, "2"],
    [2, 1, /The stack was rolled back[^]*shop_feed failed in its update/, "1"],
  ])("a service that was failing before, and gets version %i", async (V, code, said, api) => {
    const file = (feed: number, own: number) => ({
      services: {
        feed: service(feed, { command: "feed" }),
        api: service(own, { ...HEALTHY, depends_on: ["feed"] }),
      },
    });
    const outcome = await second(file(1, 1), file(V, 2), {}, ({ engine: { specs } }) => {
      specs.fateOf = ({ ContainerSpec }) => (ContainerSpec.Args ? "fails" : "runs");
      advanceTasks(specs);
    });
    expect([outcome.code, outcome.stderr, outcome.versionOf("api")]).toEqual([
      code,
      expect.stringMatching(said),
      api,
    ]);
  });

  test("one in a crash loop gets its warning even if it has just been restarted", async () => {
    const file = (V: number) => ({ services: { feed: service(1, { command: "feed" }), api: service(V) } });
    const outcome = await second(file(1), file(2), {}, ({ engine: { specs } }) => {
      specs.fateOf = ({ ContainerSpec }) => (ContainerSpec.Args ? "fails" : "runs");
      advanceTasks(specs);
      specs.fateOf = () => "runs";
      for (let i = 0; i < 4; i++) advanceTasks(specs);
      expect(specs.events.slice(-2)).toEqual(["shop_feed fails", "shop_feed starts"]);
    });
    expect(outcome.code).toBe(0);
    expect(outcome.stderr.match(/warning: .*/g)).toEqual([
      "warning: shop_feed is unchanged, and was already failing: see 'docker service ps shop_feed'",
    ]);
  });

  test("one that has never been healthy fails each deployment", async () => {
    const host = swarmWith();
    for (const V of [1, 2])
      expect(
        await deploy(
          host,
          { services: { feed: service(1, { command: "fails" }), api: service(V) } },
          "shop",
          { rollback: false },
        ),
      ).toMatchObject({ code: 1 });
  });

  test.each([
    ["an update", { command: "runs" }, "2", 0, /resumes the update of shop_api/],
    ["a rollback", { command: "fails" }, "1", 1, /resumes the update of shop_api[^]*stack was rolled back/],
  ])("%s goes on after the engine has cancelled a task", async (_, more, version, code, said) => {
    const files = [{ services: { api: service(1) } }, { services: { api: service(2, more) } }] as const;
    const outcome = await second(...files, {}, ({ engine: { specs } }) => {
      const { fateOf } = specs;
      specs.rejection = "Canceled: context canceled";
      specs.fateOf = spec =>
        spec.ContainerSpec.Env?.[0] === `V=${version}` &&
        specs.tasks.every(({ Status }) => Status.State !== "rejected")
          ? "rejected"
          : fateOf(spec);
    });
    expect(outcome.stderr).toMatch(said);
    expect([outcome.code, outcome.versionOf("api")]).toEqual([code, version]);
  });

  test.each([
    ["node.labels.digitalocean-swarm.data.volume.rows==here", 0, /deploys shop_api/],
    ["node.labels.disk==ssd", 1, /another command has changed the service/],
  ])("another command adds the constraint %s during a deployment", async (constraint, code, said) => {
    const host = swarmWith();
    const { specs, nodes } = host.engine;
    for (const { Spec } of nodes.values())
      Spec.Labels = { ...Spec.Labels, disk: "ssd", "digitalocean-swarm.data.volume.rows": "here" };
    host.engine.when(/^GET .tasks/, () => {
      const template = specs.all.get("shop_api")?.Spec.TaskTemplate;
      if (template) template.Placement.Constraints = [constraint];
    });
    const outcome = await deploy(host, { services: { api: service(1) } });
    expect([outcome.code, outcome.stderr]).toEqual([code, expect.stringMatching(said)]);
  });

  const withMonitor = (V: number, worker: string, monitor: string) => ({
    services: {
      monitor: service(V, { command: monitor, ...HEALTHY }),
      worker: service(V, { command: worker }),
    },
  });

  test("a worker that keeps crashing is not excused by a service that waits for it", async () => {
    const files = [withMonitor(1, "runs", "runs"), withMonitor(2, "fails", "unhealthy")] as const;
    const { stderr, versionOf } = await second(...files, { seconds: 120 });
    expect(stderr).toContain("The stack was rolled back.\nshop_worker has kept crashing for 45 s");
    expect(stderr).not.toContain("timeoutSeconds");
    expect(versionOf("worker")).toBe("1");
  });

  test("a rollback does not give up on a worker while another service starts", async () => {
    const files = [
      withMonitor(1, "old worker", "old monitor"),
      withMonitor(2, "fails", "unhealthy"),
    ] as const;
    const { stderr } = await second(...files, { seconds: 600 }, ({ engine: { specs } }) => {
      const { fateOf } = specs;
      specs.fateOf = spec => {
        const old = specs.tasks.filter(task => task.Spec.ContainerSpec.Args?.join(" ") === "old worker");
        const crashes = old.filter(({ Status }) => Status.State === "failed").length;
        const command = spec.ContainerSpec.Args?.join(" ");
        if (crashes >= 30) specs.setState("shop_monitor", "running");
        else if (command === "old worker" && specs.events.includes("shop_worker fails")) return "fails";
        else if (command === "old monitor") return "unhealthy";
        return fateOf(spec);
      };
    });
    expect(stderr).toContain("The stack was rolled back.");
  });

  test("a rollback that fails says so", async () => {
    const file = (V: number) => ({ services: { api: service(V) } });
    const { stderr } = await second(file(1), file(2), {}, ({ engine: { specs } }) => {
      specs.fateOf = () => (specs.events.length > 0 ? "fails" : "runs");
    });
    expect(stderr).toContain("The rollback failed, too.\nshop_api failed in its update");
  });

  test("a new deployment takes over, and its rollback is to what ran before both", async () => {
    const file = (V: number, command = "runs") => ({ services: { api: service(V, { command }) } });
    const host = swarmWith();
    await deploy(host, file(1));
    const patient = { seconds: 1e9 };
    const first = deploy(host, file(2, "unhealthy"), "shop", patient);
    await new Promise(resolve => host.engine.when(/^POST .services.shop_api.update/, resolve));
    expect((await deploy(host, file(3, "fails"), "shop", patient)).stderr).toMatch(
      /takes over[^]*The stack was rolled back/,
    );
    expect((await first).stderr).toContain("a later deployment of this stack has taken over");
    expect(variableOf(host, "api")).toBe("1");
  });
});

describe("compared with the release before", () => {
  /** A task listens on the address that is its command, in the notation of /proc/net/tcp. */
  const listening = (host: FakeHost) => {
    const { objects, specs } = host.engine;
    host.engine.nodeId = specs.tasks[0]?.NodeID ?? "";
    objects.pidOf = id => {
      const pid = specs.tasks.findIndex(({ ID }) => ID === id) + 1;
      const address = specs.tasks[pid - 1]?.Spec.ContainerSpec.Args?.[0] ?? "";
      const socket = address.includes(":") ? `0: ${address} 00000000:0000 0A\n` : "";
      host.write(`proc/${pid}/net/tcp`, `heading\n${socket}`);
      return pid;
    };
  };
  const OPTED_OUT = { labels: { "digitalocean-swarm.listens": "False" } };

  test.each<[string, object, number, RegExp]>([
    ["on another port", { command: "00000000:0051" }, 0, /^(?![^]*could be checked)[^]*interrupts/],
    ["only on the loopback", { command: "0100007F:0050" }, 1, /rolled back[^]*does not listen on any port/],
    ["on no port", { command: "runs" }, 1, /listens: "false"/],
    ["on no port, with a health check", { command: "runs", ...HEALTHY }, 0, /deploys shop_x/],
    ["on no port, on purpose", { command: "runs", deploy: OPTED_OUT }, 0, /could be checked for shop_x\./],
  ])("a server that listened now listens %s", async (_, more, code, said) => {
    const files = [{ x: service(1, { command: "00000000:0050" }) }, { x: service(2, more) }] as const;
    const outcome = await second({ services: files[0] }, { services: files[1] }, {}, listening);
    expect([outcome.code, outcome.stderr]).toEqual([code, expect.stringMatching(said)]);
  });

  test("a crash that was seen counts, although the replacement runs for more than 5 s", async () => {
    const file = (V: number, x: string, y: string) => ({
      services: {
        x: service(V, { command: x }),
        y: service(V, { deploy: { update_config: { monitor: y } } }),
      },
    });
    const outcome = await second(file(1, "runs", "5s"), file(2, "fails", "12s"), {}, ({ engine }) => {
      engine.specs.lifetime = 11;
    });
    expect([outcome.code, outcome.versionOf("x")]).toEqual([1, "1"]);
  });

  test("a `pre_start` that found no node has overwritten nothing", async () => {
    const file = (V: number, command: string) => ({
      services: { x: service(V, { pre_start: [{ command }] }) },
    });
    const { host, code } = await second(file(1, "true"), file(2, "no room"));
    expect(code).toBe(1);
    expect((await deploy(host, file(1, "true"))).stderr).toContain("plan: no task changes");
  });

  test("a revert runs the `pre_start` that a failed release has overwritten", async () => {
    const file = (V: number, command: string) => ({
      services: { x: service(V, { command, pre_start: [{ command: "true" }] }) },
    });
    const { host, stderr } = await second(file(1, "runs"), file(2, "fails"));
    expect(stderr).toContain("runs the `pre_start` of shop_x again");
    expect((await deploy(host, file(1, "runs"))).stderr).toContain("plan: run shop_x-pre-start-1");
    expect((await deploy(host, file(1, "runs"))).stderr).toContain("plan: no task changes");
  });
});

test.each<[string, object, string | undefined]>([
  ["a port in the mesh and a health check", {}, "start-first"],
  ["a route", { ports: [], deploy: { labels: { "traefik.http.routers.a.rule": "a" } } }, "start-first"],
  ["a tmpfs and a read-only mount", { tmpfs: "/tmp", volumes: ["/etc:/etc:ro"] }, "start-first"],
  ["an order of its own", { deploy: { update_config: { order: "stop-first" } } }, "stop-first"],
  ["no port", { ports: [] }, undefined],
  ["no health check", { healthcheck: { disable: true } }, undefined],
  ["a writable mount", { volumes: ["/srv:/srv"] }, undefined],
  ["a port of the host", { ports: [{ target: 80, published: 80, mode: "host" }] }, undefined],
  ["a reservation", { mem_reservation: "1m" }, undefined],
  ["a limit for each node", { deploy: { placement: { max_replicas_per_node: 1 } } }, undefined],
])("the order of a service with %s", async (name, more, order) => {
  const host = swarmWith();
  const { stderr } = await deploy(host, {
    services: { web: service(1, { ports: ["80:80"], ...HEALTHY, ...more }) },
  });
  expect(host.engine.specs.all.get("shop_web")?.Spec.UpdateConfig?.Order).toBe(order);
  expect(stderr.includes("give the service a `healthcheck`")).toBe(name === "no health check");
});

test.each([
  ["a{{b", 'a{{"{{"}}b'],
  ["{{ .Title }} and {{.Node.Name}}", '{{"{{"}} .Title }} and {{"{{"}}.Node.Name}}'],
  ["{{{{", '{{"{{"}}{{"{{"}}'],
  ["{{ {{.Task.Slot}}", '{{"{{"}} {{.Task.Slot}}'],
  ...[
    '{{.Task.Slot}}-{{index .Service.Labels "a"}}',
    '{{"{{"}} x }}',
    "{{if eq .Task.Slot `1`}}a{{else}}b{{end}}",
    "}}",
  ].map(one => [one, one]),
])("the value %s reaches the swarm as %s", async (written, given) => {
  const host = swarmWith();
  await deploy(host, { services: { api: { image: "image", environment: { V: written } } } });
  expect(variableOf(host, "api")).toBe(given);
});

test.each<[string, object, object, object, number]>([
  ["stays if no file names replicas", {}, {}, {}, 3],
  ["gives way to the file", {}, { scale: 2 }, {}, 2],
  ["goes with the file's replicas", { scale: 2 }, {}, {}, 1],
  ["is undone by `redeploy`", {}, {}, { redeploy: "1" }, 1],
])("a scale that was set by hand %s", async (_, before, now, more, replicas) => {
  const { specs } = await second(
    { services: { api: service(1, before) } },
    { services: { api: service(2, now) } },
    more,
    ({ engine }) => {
      Object.assign(engine.specs.all.get("shop_api")?.Spec ?? {}, { Mode: { Replicated: { Replicas: 3 } } });
    },
  );
  expect(specs.placesOf("shop_api")).toHaveLength(replicas);
});

describe("an image", () => {
  const file = (more: object = {}) => ({
    services: { api: service(1, more), once: service(1, { command: "true", restart: "no" }) },
  });
  const imageOf = (host: FakeHost) =>
    host.engine.specs.all.get("shop_api")?.Spec.TaskTemplate.ContainerSpec.Image;

  test.each<[string, object, object, string | Error, string]>([
    ["keeps its digest", {}, {}, "sha256:2", "sha256:1"],
    ["is looked up again by `redeploy`", {}, { redeploy: "1" }, "sha256:2", "sha256:2"],
    ["is looked up again by `pull_policy`", { pull_policy: "always" }, {}, "sha256:2", "sha256:2"],
    [
      "stays as it is if the registry does not answer",
      {},
      { redeploy: "1" },
      new Error("too many requests"),
      "sha256:1",
    ],
  ])("%s", async (_, own, more, answer, digest) => {
    const host = swarmWith();
    host.engine.objects.registry.image = "sha256:1";
    await deploy(host, file());
    host.engine.objects.registry.image = answer;
    const { stderr } = await deploy(host, file(own), "shop", more);
    expect(imageOf(host)).toBe(`image@${digest}`);
    expect(/nothing was changed:\n.*has not returned image \(too many requests\)/.test(stderr)).toBe(
      answer instanceof Error,
    );
  });

  test("whose registry does not respond is refused, and the error names the registry", async () => {
    const host = swarmWith();
    const { objects, changes } = host.engine;
    const tagged = (tag: number) => ({
      services: { api: { image: `registry.test/api:${tag}`, deploy: ON_MANAGER } },
    });
    objects.registry["registry.test/api:1"] = "sha256:1";
    await deploy(host, tagged(1));

    objects.registry["registry.test/api:2"] = new Error("net/http: TLS handshake timeout");
    objects.missingImages.add("registry.test");
    host.engine.nodeId = "manager-0";
    changes.length = 0;
    const { stderr } = await deploy(host, tagged(2));
    expect(stderr).toMatch(/nothing was changed:\n.* but the registry registry.test does not respond/);
    expect(changes.filter(change => change.includes("shop_api"))).toEqual([]);
  });

  test("that no node can pull stops no task", async () => {
    const host = swarmWith();
    const { objects, specs } = host.engine;
    objects.registry.image = "sha256:1";
    await deploy(host, file());
    objects.registry.image = "sha256:2";
    specs.fateOf = ({ ContainerSpec }) => (ContainerSpec.Image.endsWith(":2") ? "rejected" : "runs");
    const { stderr } = await deploy(host, file(), "shop", { redeploy: "1" });
    expect(stderr).toContain("shop_api was not stopped, because its new image could not be pulled");
    expect(specs.events.filter(one => one === "shop_api starts")).toHaveLength(1);
  });

  const stored = { auths: { "https://index.docker.io/v1/": { auth: btoa("own:a:b") } } };
  const registries = [{ server: "docker.io", username: "ci", password: "token" }];
  test.each([
    ["the user's own login", {}, { username: "own", password: "a:b" }],
    ["the login in `registries`", { registries }, { username: "ci", password: "token" }],
  ])("is looked up with %s", async (_, more, login) => {
    const host = swarmWith().write(".docker/config.json", JSON.stringify(stored));
    await deploy(host, file(), "shop", more);
    expect(host.engine.objects.logins).toMatchObject([login]);
  });

  test("gets a new login only where that restarts nothing", async () => {
    expect((await second(file(), file())).updates).toEqual([
      "update shop_api with login",
      "update shop_once",
    ]);
    const ofEarlierVersion = await second(file(), file(), {}, ({ engine: { specs } }) => {
      for (const task of specs.tasks) task.Spec.Placement.Platforms = [{ OS: "linux" }];
    });
    expect(ofEarlierVersion.updates).toEqual(["update shop_api", "update shop_once"]);
  });
});
