import * as pulumi from "@pulumi/pulumi";

import type { SwarmClusterArgs } from "../../../../components";
import { batches } from "../../../../components/swarm/updates/rollout";
import { makeCluster, sharedCluster } from "../../helpers/cluster";
import { type MockOptions, RUNNING } from "../../helpers/mocks";
import { sentTo } from "../../helpers/script-input";

/** The mock options for a cluster that already has nodes. */
const USED: MockOptions = { answers: RUNNING };
const commandsOf = async (args: Partial<SwarmClusterArgs>, options?: MockOptions) => {
  const world = await (options ? makeCluster(args, options) : sharedCluster(args));
  return {
    world,
    rolls: world.commands().filter(({ name }) => /-(rollout|update|unlock|rollout-end)$/.test(name)),
  };
};

test("a change goes through the managers one by one, then through the workers; each batch waits for the one before", async () => {
  const { world, rolls } = await commandsOf({ maintenance: "spring", rollout: { parallel: 2 } });
  const names = ["manager-0", "manager-1", "manager-2", "web-0"];
  const waits = (name: string) =>
    world.get(`demo-${name}`).dependencies.filter(one => /-(rollout|update)$/.test(one));
  const updates = (name: string) => `Command demo-${name}-update`;
  names.forEach((name, i) => {
    const before = names[i - 1];
    expect(waits(`${name}-rollout`)).toEqual([
      before === undefined ? "Command demo-rollout" : updates(before),
    ]);
    expect(waits(`${name}-update`)).toEqual([`Command demo-${name}-rollout`]);
  });
  expect(sentTo(world, "demo-web-0-rollout").NAMES).toBe("web-0 web-1");
  expect(waits("web-1-update")).toEqual(["Command demo-web-0-rollout"]);
  expect(waits("rollout-end")).toEqual([updates("web-0"), updates("web-1")]);
  expect(sentTo(world, "demo-rollout-end").NAMES).toBe("");
  expect(rolls).toHaveLength(1 + 4 + 5 + 1);
});

test.each([{ dockerVersion: "any" }, { dockerVersion: "distribution", swarm: { autolock: true } }])(
  "if no change is requested, there are no Commands of a rollout: %j",
  async args => {
    expect((await commandsOf(args, USED)).rolls).toEqual([]);
  },
);

test("all Commands of a rollout are there if the version is known only later", async () => {
  const { rolls } = await commandsOf({ dockerVersion: pulumi.output("any") }, {});
  expect(rolls).toHaveLength(1 + 2 * 5 + 1);
});

test("each node of a batch adds the time to save its files", async () => {
  const { world } = await commandsOf({ maintenance: "spring", rollout: { parallel: 2 } }, USED);
  const limitOf = (name: string) => Number(/timeout (\d+)/.exec(JSON.stringify(world.get(name).inputs))?.[1]);
  const withoutNodes = limitOf("demo-rollout-end");
  expect(limitOf("demo-manager-0-rollout")).toBeGreaterThan(withoutNodes + 600);
  expect(limitOf("demo-web-0-rollout")).toBeGreaterThan(withoutNodes + 2 * 600);
});

test("a new cluster runs no Command of a rollout, and a rollout waits for the managers' Docker API", async () => {
  const { world, rolls } = await commandsOf({ maintenance: "spring", dockerVersion: "28.5.1" });
  for (const { name, inputs } of rolls) expect([name, inputs.create]).toEqual([name, undefined]);
  expect(world.get("demo-rollout").dependencies).toContain("Command demo-manager-2-docker-api");
});

test("in a cluster that has nodes the Commands run in turn when they are created, and later only for another change", async () => {
  const args = { maintenance: "summer", swarm: { autolock: true } };
  const { world, rolls } = await commandsOf(args, USED);
  const [giveUp, ...others] = rolls.sort((one, other) => one.name.length - other.name.length);
  expect(others).toHaveLength(3 * 3 + 2 * 2 + 1);
  for (const { name, inputs } of others) {
    expect([name, inputs.create]).toEqual([name, expect.any(String)]);
    expect([name, inputs.triggers]).toEqual([name, expect.arrayContaining(["demo-rollout-settings-id"])]);
  }
  expect(giveUp?.name).toBe("demo-rollout");
  const waitsFor = (name: string) => world.get(name).dependencies;
  expect(waitsFor("demo-manager-1-docker-api")).toContain("Command demo-manager-0-docker-api");
  expect(waitsFor("demo-manager-0-update")).toContain("Command demo-manager-0-rollout");
  expect(waitsFor("demo-manager-1-rollout")).toContain("Command demo-manager-0-unlock");
});

describe("settings of the engine", () => {
  const daemon = { registryMirrors: ["https://mirror.example"] };
  /** Returns a state of 0.2.0, which has joins and no copies of scripts. `text` is what was last rolled out. */
  const stateOfEarlyVersion = (text?: string): MockOptions => ({
    answers: {
      ...USED.answers,
      readStackResourceOutputs: () => ({
        outputs: {
          "urn:pulumi:test::p::digitalocean-swarm:index:Swarm$command:remote:Command::demo-manager-0-join": {
            outputs: {},
          },
          ...(text === undefined
            ? {}
            : {
                "urn:pulumi:test::p::digitalocean-swarm:index:Swarm$command:local:Command::demo-rollout-settings":
                  {
                    outputs: { triggers: [text] },
                  },
              }),
        },
      }),
    },
  });

  test("roll through running nodes; managers get only their digest, as they may be secret", async () => {
    const { world } = await commandsOf({ daemon }, USED);
    const sent = JSON.parse(String(sentTo(world, "demo-web-0-update").DAEMON)) as object;
    expect(sent).toEqual({ defaults: {}, wanted: { "registry-mirrors": daemon.registryMirrors } });
    expect(sentTo(world, "demo-web-0-rollout").DAEMON).toMatch(/^[0-9a-f]{12}$/);
    expect(world.get("demo-web-0-update").inputs.create).toEqual(expect.any(String));
  });

  test.each<[string, Partial<SwarmClusterArgs>, string | undefined, boolean]>([
    ["with nothing else", { daemon }, undefined, false],
    ["with the maintenance that it has had", { daemon, maintenance: "spring" }, "any spring", false],
    ["with another maintenance", { daemon, maintenance: "summer" }, "any spring", true],
  ])("count as applied in a cluster of 0.2.0: %s", async (_, args, text, runs) => {
    const { rolls } = await commandsOf(args, stateOfEarlyVersion(text));
    const update = rolls.filter(({ name }) => name.endsWith("-update"));
    expect(update).toHaveLength(5);
    for (const { inputs } of update) expect(inputs.create !== undefined).toBe(runs);
  });
});

test("when no change is requested any more, nodes that a rollout left drained get their availability back", async () => {
  const { world } = await commandsOf({ maintenance: "spring" });
  expect(sentTo(world, "demo-rollout")).toMatchObject({ VERSION: "any", MAINTENANCE: "", NAMES: "" });
});

test.each([
  ["28.5.1", "28.5.1"],
  ["distribution", "any"],
])("running nodes get a version only if it is a number: %s", async (dockerVersion, version) => {
  const { world } = await commandsOf({
    managers: { count: 1 },
    dockerVersion,
    dockerMirror: "https://a.example",
    maintenance: "spring",
  });
  expect(sentTo(world, "demo-web-0-update")).toMatchObject({
    DOCKER_VERSION: version,
    DOCKER_MIRROR: "https://a.example",
    MAINTENANCE: "spring",
  });
  expect(sentTo(world, "demo-web-0-rollout")).toMatchObject({ VERSION: version, MAINTENANCE: "spring" });
});

test("a locked swarm's managers are unlocked, each before the next is touched; the key is a secret", async () => {
  const { world } = await commandsOf({ maintenance: "spring", swarm: { autolock: true } });
  const unlock = world.get("demo-manager-0-unlock");
  expect(unlock.dependencies).toContain("Command demo-manager-0-update");
  expect(unlock.secrets).toContain("stdin");
  expect(sentTo(world, "demo-manager-0-unlock").UNLOCK_KEY).toBe("SWMKEY-1-demo");
  expect(world.get("demo-manager-1-rollout").dependencies).toContain("Command demo-manager-0-unlock");
  expect(world.commands().filter(({ name }) => name.endsWith("-unlock"))).toHaveLength(3);
});

const pool = (role: "manager" | "worker", count: number) => ({
  role,
  members: Array.from({ length: count }, (_, i) => `${role}-${i}`),
});
const sizes = (count: number, parallel?: number) =>
  batches([pool("worker", count)], parallel).map(({ length }) => length);

test("managers come first, one by one, whatever is requested", () => {
  expect(batches([pool("manager", 3), pool("worker", 3)], 2)).toEqual([
    ["manager-0"],
    ["manager-1"],
    ["manager-2"],
    ["worker-0", "worker-1"],
    ["worker-2"],
  ]);
});

test("a large pool has at most twenty batches, unless another number is requested", () => {
  expect(sizes(0)).toEqual([]);
  expect(sizes(20)).toEqual(Array(20).fill(1));
  expect(sizes(21)).toEqual([...(Array(10).fill(2) as number[]), 1]);
  expect(sizes(1000)).toEqual(Array(20).fill(50));
  expect(sizes(5, 4)).toEqual([4, 1]);
});
