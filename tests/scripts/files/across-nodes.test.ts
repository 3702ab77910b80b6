import { advisedEntry, permit } from "../helpers/data-host";
import { ASKED_BY_LABEL } from "../helpers/fake-asks";
import { SCRIPTS } from "../helpers/fake-host";
import { released, type Shop, web } from "../helpers/released-stack";

const WORKER = "web-0";
const DATABASE = { kind: "a database", path: "/state/notes", folder: "/state" };
const OTHER = {
  other: { image: "image", restart: "always", labels: { "digitalocean-swarm.ignore-files": "/" } },
};
/** A service that has a volume and stops slowly is scaled down before its update. */
const slow = (version: number) =>
  web(version, {
    volumes: ["files:/files"],
    stop_grace_period: "5m",
    deploy: { update_config: { order: "stop-first" } },
  });

const withFindings =
  (...findings: object[]) =>
  ({ host }: Shop) =>
    host.engine.asks.answers.set(WORKER, (name, [subjects]) =>
      /^(scan|save)/.test(name) ? (subjects as object[]).map(subject => ({ subject, findings })) : {},
    );

const STATES = {
  "has a database": withFindings(DATABASE),
  "cannot save it": withFindings({ ...DATABASE, save_error: "disk full" }),
  "leaves the container out": ({ host }) => host.engine.asks.answers.set(WORKER, () => []),
  "is paused": ({ host }) => (host.engine.node(WORKER).Spec.Availability = "pause"),
  "is down": ({ host, specs }) => {
    specs.hangs = true;
    host.engine.node(WORKER).Status.State = "down";
  },
  "lacks Python": () => undefined,
} satisfies Record<string, (shop: Shop) => unknown>;

async function shopWhoseWorker(state: keyof typeof STATES, versions = [web(1)]): Promise<Shop> {
  const shop = await released(...versions);
  shop.host.engine.nodeId = "manager-0";
  STATES[state](shop);
  return shop;
}

test.each([
  ["has a database", false, /warning: .*\/state\/notes.*A copy stays/],
  ["cannot save it", true, /could not be saved: disk full/],
  ["leaves the container out", false, /warning: .*web-0 is unchecked: the node's response is malformed/],
  ["is paused", false, /warning: .*web-0 is unchecked: the node's availability is `pause`/],
  ["is down", false, /warning: .*web-0 is unchecked: the node is down/],
  ["lacks Python", false, /warning: .*web-0 is unchecked: the node lacks Python/],
] as const)("the removal of a service whose worker %s is refused: %s", async (state, isRefused, text) => {
  const shop = await shopWhoseWorker(state, [{ ...web(1), ...OTHER }]);
  const { code, stderr } = await shop.deploy(OTHER);
  expect(stderr).toMatch(text);
  expect([code !== 0, shop.specs.all.has("shop_web")]).toEqual([isRefused, isRefused]);
});

test.each(["leaves the container out", "is down", "lacks Python"] as const)(
  "a late volume is refused if the worker %s",
  async state => {
    const shop = await shopWhoseWorker(state);
    const { stderr } = await shop.deploy(web(2, { volumes: ["files:/state"] }));
    expect(stderr).toMatch(/shop_files would not get the files at \/state .*web-0 is (unchecked|down)/);
    expect(shop.images).toEqual({ web: "built/app:1" });
  },
);

test("a release that would drop a database changes nothing, until a label gives the files up", async () => {
  const shop = await shopWhoseWorker("has a database");
  const changes = [...shop.host.engine.changes];
  const { code, stderr } = await shop.deploy(web(2));
  expect(stderr).toMatch(
    /nothing was changed:\n.* would drop files[^]*- web-state:\/state[^]*ignore-files: \/state`/,
  );
  expect([code, shop.host.engine.changes]).toEqual([1, changes]);

  await shop.release(web(2, { deploy: { labels: { "digitalocean-swarm.ignore-files": "/" } } }));
  expect(shop.images).toEqual({ web: "built/app:2" });
});

test("a deployment that keeps the containers only warns of their database", async () => {
  const shop = await shopWhoseWorker("has a database");
  expect(await shop.release({ ...web(1), ...OTHER })).toMatch(/warning: shop_web has a database/);
});

test("the deployment that completes a recovery is not refused, but the next release is", async () => {
  const shop = await shopWhoseWorker("cannot save it", [slow(1)]);
  shop.host.write("state/membership", "1 the-cluster");
  expect(await shop.release(slow(2))).toMatch(/warning: this release drops files/);
  expect((await shop.deploy(slow(3))).stderr).toMatch(/error: [^]*would drop files/);
});

test("an incomplete search blocks no release that deletes containers", async () => {
  const shop = await shopWhoseWorker("leaves the container out", [slow(1)]);
  expect(await shop.release(slow(2))).toContain("containers may be deleted");
});

test.each([
  ["has a database", /A copy stays/],
  ["cannot save it", /could not be saved: disk full/],
  ["leaves the container out", /containers may be deleted/],
] as const)("a rollback that deletes containers goes on if the worker %s", async (state, text) => {
  const shop = await shopWhoseWorker(state, [slow(1), slow(2)]);
  expect(await shop.rollBack({ include: ["shop_web"] })).toMatch(text);
  expect(shop.images).toEqual({ web: "built/app:1" });
});

test.each(["has a database", "cannot save it"] as const)(
  "an automatic rollback tries to save the files of a new service, and goes on if the worker %s",
  async state => {
    const shop = await shopWhoseWorker(state, [OTHER]);
    shop.specs.fateOf = ({ ContainerSpec }) => (ContainerSpec.Image.startsWith("built/") ? "fails" : "runs");
    const { stderr } = await shop.deploy({ ...OTHER, ...web(1) });
    expect(stderr).toMatch(
      /a container of shop_web may be deleted[^]*rolls back[^]*The stack was rolled back/,
    );
  },
);

test.each([
  ["has a database", "refuse", 0, /warning: .*\/state\/notes.*A copy stays/],
  ["cannot save it", "refuse", 1, /error: the stack was not removed[^]*disk full/],
  ["cannot save it", "warn", 0, /warning: .*disk full/],
  ["is paused", "refuse", 0, /warning: .*web-0 is unchecked/],
] as const)(
  "before a stack is removed, a worker that %s with `%s` gives status %d",
  async (state, mode, code, text) => {
    const { host, specs } = await shopWhoseWorker(state);
    const owner = specs.all.get("shop_web")?.Spec.Labels["digitalocean-swarm.owner"] ?? "";
    const save = (urn: string) =>
      host.bash(["-c", `python3 -ES ${SCRIPTS}/save-stack-files.py shop "$0" ${mode}`, urn], "", {
        PYTHONPATH: SCRIPTS,
      });
    expect(await save(owner)).toMatchObject({ code, stderr: expect.stringMatching(text) as string });
    expect(await save("another")).toMatchObject({ code: 0, stderr: "" });
  },
);

describe("a node that leaves", () => {
  async function leaving(findings: object[], archives: string[] = [], error = "") {
    const shop = await shopWhoseWorker("lacks Python");
    const { host } = shop;
    host.engine.asks.answers.set(WORKER, (_, [subjects]) => ({
      scans: (subjects as object[]).map(subject => ({ subject, findings, error })),
      archives,
    }));
    const leave = () =>
      host.run("leave", { CLUSTER: "the-cluster", GENERATION: 0, NODE_ID: WORKER, DRAIN_SECONDS: 1 });
    const label = (key: string, value: string) =>
      (host.engine.swarm.Spec.Labels = { ...host.engine.swarm.Spec.Labels, [key]: value });
    // The fake engine moves no tasks.
    label("digitalocean-swarm.allow-missing-replicas", "true");
    return { host, leave };
  }

  test.each([
    ["a database", [DATABASE], [], /- web-state:\/state/],
    ["an archive", [], ["shop_web-state-c0ffee.tar"], /shop_web-state-c0ffee.tar.*sudo tar -c/],
  ])("stays active for %s, until deleteData names its droplet", async (_, findings, archives, text) => {
    const { host, leave } = await leaving(findings, archives);
    const { code, stderr } = await leave();
    expect([code, stderr]).toEqual([1, expect.stringMatching(text)]);
    expect(host.engine.node(WORKER).Spec.Availability).toBe("active");

    // An entry that has preceded this swarm covers nothing.
    const entry = advisedEntry(stderr);
    await permit(host, [entry], [entry]);
    await permit(host, [advisedEntry((await leave()).stderr)]);
    expect(await leave()).toMatchObject({ code: 0 });
    expect(host.hasNode(WORKER)).toBe(false);
  });

  test("is not kept by an incomplete search", async () => {
    const { leave } = await leaving([], [], "I/O error");
    expect(await leave()).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/note: .*I\/O error/) as string,
    });
  });
});

test("an ordinary release goes on without a response, and leaves nothing temporary, also of a killed one", async () => {
  const shop = await shopWhoseWorker("leaves the container out");
  const { existing } = shop.host.engine.asks;
  const Name = "digitalocean-swarm-ask-killed";
  existing.set(`/services/${Name}`, { Name, Labels: { [ASKED_BY_LABEL]: `manager-0 ${2 ** 30}` } });
  expect(await shop.release(web(2))).toMatch(/note: .*web-0 is unchecked: the node's response is malformed/);
  expect([...existing.keys()]).toEqual([]);
});

test.each([
  ["has a database", "would"],
  ["leaves the container out", "might"],
] as const)("if the worker %s, a restart needs --force, which keeps its checks", async (state, verb) => {
  const shop = await shopWhoseWorker(state);
  const restart = (force: boolean) =>
    shop.command({ action: "restart", name: "shop_web", force, address: "", http_ranges: [] });
  expect(await restart(false)).toMatch(new RegExp(`${verb} lose files[^]*restart --force shop_web`));
  expect(shop.specs.tasks).toHaveLength(1);

  expect(await restart(true)).toContain('"error": ""');
  expect(shop.specs.tasks).toHaveLength(2);
  shop.specs.fateOf = ({ ForceUpdate }) => (ForceUpdate === 2 ? "fails" : "runs");
  expect(await restart(true)).toContain("the restart of shop_web has failed");
});

test.each([
  ["cannot save it", "active", /not updated[^]*could not be saved: disk full/],
  ["has a database", "drain", /has saved files[^]*is drained/],
  ["lacks Python", "drain", /cannot be checked before the drain[^]*is drained/],
] as const)(
  "if the worker %s, its update leaves its availability at %s",
  async (state, availability, text) => {
    const { host } = await shopWhoseWorker(state);
    const { stderr } = await host.run("rollout", {
      CLUSTER: "the-cluster",
      VERSION: "any",
      DAEMON: "",
      MAINTENANCE: "spring",
      NAMES: WORKER,
      READY_SECONDS: 60,
      DRAIN_SECONDS: 60,
    });
    expect(stderr).toMatch(text);
    expect(host.engine.node(WORKER).Spec.Availability).toBe(availability);
  },
);
