import { ASKED_BY_LABEL } from "../helpers/fake-asks";
import { released, type Shop, web } from "../helpers/released-stack";

const WORKER = "web-0";
const DATABASE = { kind: "a database", path: "/state/notes", folder: "/state" };
const WITHOUT_WEB = { other: { image: "image" } };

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
  [
    "leaves the container out",
    true,
    /web-0 is unchecked: the node's response is malformed.*service rm shop_web/,
  ],
  ["is paused", true, /web-0 is unchecked: the node's availability is `pause`/],
  ["is down", false, /warning: .*web-0 is unchecked: the node is down/],
  ["lacks Python", false, /warning: .*web-0 is unchecked: the node lacks Python/],
] as const)("the removal of a service whose worker %s is refused: %s", async (state, isRefused, text) => {
  const shop = await shopWhoseWorker(state);
  const { code, stderr } = await shop.deploy(WITHOUT_WEB);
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

test("the advice saves all replicas before it removes their service", async () => {
  const shop = await shopWhoseWorker("leaves the container out", [web(1, { deploy: { replicas: 2 } })]);
  const { stderr } = await shop.deploy(WITHOUT_WEB);
  expect(stderr.match(/docker (cp|service rm)/g)).toEqual(["docker cp", "docker cp", "docker service rm"]);
});

test("without a response, a release may not delete containers, but a rollback may", async () => {
  // A service that has a volume and stops slowly is scaled down before its update.
  const slow = (version: number) =>
    web(version, {
      volumes: ["files:/files"],
      stop_grace_period: "5m",
      deploy: { update_config: { order: "stop-first" } },
    });
  const shop = await shopWhoseWorker("leaves the container out", [slow(1), slow(2)]);
  expect((await shop.deploy(slow(3))).stderr).toMatch(/would be deleted, but .*ignore-files: \//);
  expect(shop.images).toEqual({ web: "built/app:2" });

  expect(await shop.rollBack({ include: ["shop_web"] })).toContain("containers may be deleted");
  expect(shop.images).toEqual({ web: "built/app:1" });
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
