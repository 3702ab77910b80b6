import * as ssh from "../../../../components/ssh/remote-program";
import { makeCluster, sharedCluster } from "../../helpers/cluster";
import type { Recording } from "../../helpers/mocks";
import { after, guarded } from "../../helpers/next-up";

const NODES = { managers: { count: 1 }, workers: { web: { count: 1 } } };
const ON = { ...NODES, swarm: { encryptedOverlays: true } };
const TUNNELS = ["demo-manager-0-tunnel", "demo-web-0-tunnel"];
const RECORD = "demo-encrypted-overlays";

const sentTo = (world: Recording, name: string) =>
  JSON.parse(String(world.get(name).inputs.stdin)) as Record<string, unknown>;
const namesIn = (world: Recording) =>
  world
    .commands()
    .map(({ name }) => name)
    .filter(name => /tunnel|encrypted/.test(name))
    .sort();

/** Returns a recording whose state lacks these Commands, as after an update in which they have failed. */
const without = (world: Recording, ...names: string[]): Recording => ({
  ...world,
  state: Object.fromEntries(
    Object.entries(world.state).filter(([urn]) => !names.some(name => urn.endsWith(`::${name}`))),
  ),
});

/** Makes the first manager list these networks, or fail with this error. */
function managerResponds(networks: object[] | Error) {
  const response = () =>
    networks instanceof Error ? Promise.reject(networks) : Promise.resolve({ networks });
  return jest
    .spyOn(ssh, "RemoteProgram")
    .mockImplementation(() => ({ response, close: jest.fn() }) as unknown as ssh.RemoteProgram);
}

afterEach(() => jest.restoreAllMocks());

test.each([{}, { encryptedOverlays: false }])("a cluster with %j has nothing of the tunnel", async swarm => {
  const { resources } = await makeCluster({ ...NODES, swarm });
  expect(JSON.stringify(resources)).not.toMatch(/tunnel|encrypted-overlays|"7949"/i);
});

test("the setting opens one UDP port, only between the nodes", async () => {
  const rulesOf = async (swarm: object) => {
    const firewall = { sshFrom: ["192.0.2.7/32"], outbound: [] };
    const { inputs } = (await makeCluster({ ...NODES, swarm, firewall })).get("demo", "Firewall");
    return [...(inputs.inboundRules as object[]), ...(inputs.outboundRules as object[])];
  };
  const before = (await rulesOf({})).map(rule => JSON.stringify(rule));

  expect((await rulesOf(ON.swarm)).filter(rule => !before.includes(JSON.stringify(rule)))).toEqual([
    { protocol: "udp", portRange: "7949", sourceTags: [expect.any(String)] },
    { protocol: "udp", portRange: "7949", destinationTags: [expect.any(String)] },
  ]);
});

test.each([
  [{}, "advertise"],
  [{ advertise: "public" }, "advertise"],
  [{ dataPath: "public" }, "data_path"],
] as const)("with %j, a node joins with a tunnel at its address in `%s`", async (options, key) => {
  const world = await makeCluster({ ...NODES, swarm: { ...ON.swarm, ...options } });
  const join = sentTo(world, "demo-web-0-join");

  expect(join.tunnel_address).toBe(String(join[key]).split(":")[0]);
  expect(sentTo(world, "demo-web-0-tunnel").tunnel_address).toBe(join.tunnel_address);
});

test("the swarm records the tunnel after all nodes have it, and before stacks are deployed", async () => {
  const world = await sharedCluster(ON);

  expect(world.get(RECORD).dependencies).toEqual(
    expect.arrayContaining(TUNNELS.map(name => `Command ${name}`)),
  );
  expect(world.get("demo-record-placement").dependencies).toContain(`Command ${RECORD}`);
});

test("turning the setting on changes no droplet, and makes no node join again", async () => {
  const before = await sharedCluster(NODES);
  const world = await makeCluster(ON, { answers: after(before) });

  expect(namesIn(world)).toEqual([RECORD, ...TUNNELS]);
  expect(world.get("demo-web-0", "Droplet").inputs.userData).toEqual(
    before.get("demo-web-0", "Droplet").inputs.userData,
  );
  expect(world.get("demo-web-0-join").inputs.triggers).toEqual(before.get("demo-web-0-join").inputs.triggers);
});

test("a new value of `reconcile` sets each tunnel up again", async () => {
  const before = await sharedCluster(ON);
  const world = await makeCluster(
    { ...ON, swarm: { ...ON.swarm, reconcile: "1" } },
    { answers: after(before) },
  );

  for (const name of TUNNELS)
    expect(world.get(name).inputs.triggers).not.toEqual(before.get(name).inputs.triggers);
});

test("a node that is down gets a warning that says what does not work", async () => {
  const { warnings } = await makeCluster(ON, { answers: after(await sharedCluster(NODES)), areOff: true });

  expect(warnings).toContainEqual(
    expect.stringMatching(/^web-0 does not respond.* Until then, encrypted networks/),
  );
});

describe("turning the setting off", () => {
  test("passes a preview that has no SSH access", async () => {
    const answers = after(await sharedCluster(ON));
    managerResponds(new Error("timed out"));

    expect(namesIn(await makeCluster(NODES, { answers, preview: true }))).toContain(RECORD);
  });

  test("makes the workers wait for the manager's check, even if the first manager has no tunnel", async () => {
    const answers = after(without(await sharedCluster(ON), "demo-manager-0-tunnel", "demo-manager-0-join"));
    managerResponds([]);
    const world = await makeCluster(NODES, { answers });

    expect(namesIn(world)).toEqual([RECORD, "demo-web-0-tunnel"]);
    expect(world.get("demo-web-0-tunnel").dependencies).toContain(`Command ${RECORD}`);
  });

  test("removes the swarm's record first, and then the tunnels", async () => {
    const answers = after(await sharedCluster(ON));
    managerResponds([
      { Name: "ingress", Options: {} },
      { Name: "old", Options: null },
    ]);
    const world = await makeCluster(NODES, { answers });

    expect(sentTo(world, RECORD).is_on).toBe(false);
    for (const name of TUNNELS) {
      expect(sentTo(world, name).tunnel_address).toBe("");
      expect(world.get(name).started).toBeGreaterThan(world.get(RECORD).finished);
    }
    expect(namesIn(await makeCluster(NODES, { answers: after(world) }))).toEqual(namesIn(world));
  });

  test.each([
    [
      [{ Name: "shop_db", Options: { encrypted: "" } }],
      /carry nothing between nodes: shop_db\. Nothing was changed/,
    ],
    [[{ Name: "shop_db", Options: { encrypted: "false" } }], /carry nothing between nodes: shop_db\./],
    [new Error("no leader"), /cannot list the networks \(no leader\)\. Nothing was changed/],
  ])("is refused before any change if the manager responds with %j", async (networks, refusal) => {
    const answers = after(await sharedCluster(ON));
    managerResponds(networks);

    expect((await guarded(NODES, answers)).refusal).toMatch(refusal);
    expect((await guarded(ON, answers)).refusal).toBeUndefined();
  });

  test("after a failure on the way asks no manager, and removes the tunnels with which nodes have joined", async () => {
    const answers = after(without(await sharedCluster(ON), RECORD, ...TUNNELS));
    const manager = managerResponds([{ Name: "shop_db", Options: { encrypted: "" } }]);
    const world = await makeCluster(NODES, { answers });

    expect(manager).not.toHaveBeenCalled();
    expect(namesIn(world)).toEqual(TUNNELS);
    expect(sentTo(world, "demo-web-0-tunnel").tunnel_address).toBe("");
  });
});
