import type { SwarmClusterArgs } from "../../../components";
import { makeCluster } from "../helpers/cluster";
import { DROPLET, type Recording } from "../helpers/mocks";
import { after, guarded } from "../helpers/next-up";

const DEBIAN = "debian-13-x64";
const UBUNTU = "ubuntu-24-04-x64";
type Workers = NonNullable<SwarmClusterArgs["workers"]>;

const argsWith = (workers: Workers) => ({ managers: { count: 1 }, workers });
const up = (workers: Workers, last?: Recording) =>
  makeCluster(argsWith(workers), last && { answers: after(last) });

/** Returns the image of each droplet, by the name of its node. */
const imagesIn = ({ resources }: Recording) =>
  Object.fromEntries(
    resources.filter(({ type }) => type === DROPLET).map(({ name, inputs }) => [name.slice(5), inputs.image]),
  );

/** Returns the state that 0.12.0 leaves: pools without `image` run Ubuntu, and no pool stores its default. */
async function released(workers: Workers): Promise<Recording> {
  const world = await makeCluster({
    managers: { count: 1, image: UBUNTU },
    workers: Object.fromEntries(
      Object.entries(workers).map(([name, pool]) => [name, { image: UBUNTU, ...pool }]),
    ),
  });
  return withPoolOutputs(world, outputs => ({ ...outputs, defaultImage: undefined }));
}

function withPoolOutputs(world: Recording, edit: (outputs: object) => Record<string, unknown>): Recording {
  const entries = Object.entries(world.state).map(
    ([urn, { outputs }]) => [urn, { outputs: urn.includes("NodePool::") ? edit(outputs) : outputs }] as const,
  );
  return { ...world, state: Object.fromEntries(entries) };
}

test("a new cluster runs Debian 13, also after a pool was empty", async () => {
  const first = await up({ web: { count: 0 } });
  expect(imagesIn(await up({ web: { count: 1 } }, first))).toEqual({ "manager-0": DEBIAN, "web-0": DEBIAN });
});

test("the pools of 0.12.0 keep Ubuntu without a warning, also for new nodes, and a new pool gets Debian", async () => {
  const last = await released({ web: { count: 1 }, idle: { count: 0 } });
  const world = await up({ web: { count: 2, revision: "b" }, idle: { count: 1 }, api: { count: 1 } }, last);
  expect(imagesIn(world)).toEqual({
    "manager-0": UBUNTU,
    "web-0-b": UBUNTU,
    "web-1-b": UBUNTU,
    "idle-0": UBUNTU,
    "api-0": DEBIAN,
  });
  expect(world.warnings).toEqual([]);
});

test("a pool keeps Ubuntu while it is scaled to 0, and when it is renamed", async () => {
  const empty = await up({ web: { count: 0 } }, await released({ web: { count: 1 } }));
  const renamed = await up({ front: { count: 0, formerName: "web" } }, empty);
  expect(imagesIn(await up({ front: { count: 1 } }, renamed))["front-0"]).toBe(UBUNTU);
});

test("a pool of 0.12.0 that names Debian 13 keeps it when its `image` is removed", async () => {
  const world = await up({ web: { count: 2 } }, await released({ web: { count: 1, image: DEBIAN } }));
  expect(imagesIn(world)).toMatchObject({ "web-0": DEBIAN, "web-1": DEBIAN });
  expect(world.warnings).toEqual([]);
});

test("a node's own image is not its pool's default", async () => {
  const web = (count: number, image: string) => ({ web: { count, nodes: { "0": { image } } } });
  expect(imagesIn(await up(web(2, DEBIAN), await released(web(1, DEBIAN))))["web-1"]).toBe(UBUNTU);
  expect(imagesIn(await up(web(2, UBUNTU), await up(web(1, UBUNTU))))["web-1"]).toBe(DEBIAN);
});

test("a pool does not take the image of a pool with a longer name", async () => {
  const world = await up(
    { web: { count: 1 }, "web-1": { count: 2 } },
    await released({ "web-1": { count: 1 } }),
  );
  expect(imagesIn(world)).toMatchObject({ "web-0": DEBIAN, "web-1-1": UBUNTU });
});

test("a pool whose first update stopped before its outputs gets Debian", async () => {
  const stopped = withPoolOutputs(await up({ web: { count: 0 } }), () => ({}));
  expect(imagesIn(await up({ web: { count: 1 } }, stopped))["web-0"]).toBe(DEBIAN);
});

test("if the state cannot be read, the account's droplets show that a pool runs Ubuntu", async () => {
  const readStackResourceOutputs = () => {
    throw new Error("no state");
  };
  const answers = { ...after(await released({ web: { count: 1 } })), readStackResourceOutputs };
  const world = await makeCluster(argsWith({ web: { count: 2 }, api: { count: 1 } }), { answers });
  expect(imagesIn(world)).toEqual({ "manager-0": UBUNTU, "web-0": UBUNTU, "web-1": UBUNTU, "api-0": DEBIAN });
  expect(world.warnings).toEqual([expect.stringContaining("could not read Pulumi's state")]);
});

test("the check of a new droplet asks for the image that its pool keeps", async () => {
  const getImage = () => {
    throw Object.assign(new Error(), { details: "image not found: 404" });
  };
  const answers = { ...after(await released({ web: { count: 1 } })), getImage };
  const { refusal } = await guarded(argsWith({ web: { count: 2 } }), answers);
  expect(refusal).toContain(`web-1: there is no image "${UBUNTU}"`);
});

test("nodes with Debian 13 get security updates, unless `securityUpdates` is set", async () => {
  const settingsIn = (world: Recording) =>
    ["manager-0", "web-0", "web-1", "api-0"].map(
      node => /SECURITY_UPDATES=(\w+)/.exec(String(world.get(`demo-${node}`).inputs.userData))?.[1],
    );
  const args = argsWith({
    web: { count: 2, nodes: { "0": { image: UBUNTU } } },
    api: { count: 1, image: DEBIAN },
  });
  expect(settingsIn(await makeCluster(args))).toEqual(["on", "image", "on", "on"]);
  expect(settingsIn(await makeCluster({ ...args, securityUpdates: "image" }))).toEqual(
    Array(4).fill("image"),
  );
});
