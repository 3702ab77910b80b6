import { output } from "@pulumi/pulumi";

import { reportVpcOverlaps } from "../../../components/network/address-pools";
import { makeCluster, ONE_NODE, sharedCluster } from "../helpers/cluster";
import { DROPLET } from "../helpers/mocks";
import { peersOf, sentTo } from "../helpers/script-input";
import { UNKNOWN } from "../helpers/unwrap";

const DEFAULT = { id: "the-default", region: "fra1", ipRange: "10.114.0.0/20" };
const answers = { getVpc: () => DEFAULT };
const droplets = (world: Awaited<ReturnType<typeof makeCluster>>) =>
  world.resources.filter(({ type }) => type === DROPLET);

test("`vpc: {}` makes a VPC beside the region's default one, and slow deletions have enough time", async () => {
  const getVpc = jest.fn(() => DEFAULT);
  const world = await makeCluster({ vpc: {} }, { answers: { getVpc } });
  expect(getVpc.mock.calls).toEqual([[{ region: "fra1" }]]);
  expect(world.get("demo", "Vpc").inputs).toEqual({ region: "fra1" });
  for (const droplet of droplets(world)) expect(droplet.inputs.vpcUuid).toBe("demo-id");
  expect(world.warnings).toEqual([]);
  const patient = world.resources.filter(one => one.deleteTimeout !== "");
  expect(patient).toEqual([world.get("demo", "Vpc"), ...droplets(world)]);
  for (const { deleteTimeout } of patient) expect(deleteTimeout).toBe("10m");
});

test("`vpc.range` makes a VPC with this range", async () => {
  const world = await makeCluster({ ...ONE_NODE, vpc: { range: "10.20.0.0/16" } }, { answers });
  expect(world.get("demo", "Vpc").inputs).toEqual({ region: "fra1", ipRange: "10.20.0.0/16" });
});

test.each(["theirs", output("theirs")])("`vpc.id` uses an existing VPC of the same region", async id => {
  const getVpc = jest.fn(() => ({ ...DEFAULT, id: "theirs" }));
  const world = await makeCluster({ vpc: { id } }, { answers: { getVpc } });
  expect(getVpc.mock.calls).toEqual([[{ id: "theirs" }]]);
  expect(world.list()).not.toContain("Vpc demo");
  for (const droplet of droplets(world)) expect(droplet.inputs.vpcUuid).toBe("theirs");
});

describe("the region's default VPC", () => {
  const state = (name: string, id: string) => {
    const urn = `urn:pulumi:test::digitalocean-swarm::digitalocean-swarm:index:SwarmCluster$digitalocean-swarm:index:Network$digitalocean:index/vpc:Vpc::${name}`;
    const tag = urn.replace("vpc:Vpc", "tag:Tag");
    const outputs = { [urn]: { outputs: { id } }, [tag]: { outputs: { name: `${name}-tag` } } };
    return { readStackResourceOutputs: () => ({ outputs }) };
  };
  const getVpc = () => ({ ...DEFAULT, name: "demo-1a2b3c4" });

  test("stays when the cluster is destroyed, if this stack made it", async () => {
    const world = await makeCluster(
      { ...ONE_NODE, vpc: {} },
      { answers: { getVpc, ...state("demo", DEFAULT.id) } },
    );
    expect(world.get("demo", "Vpc").deletedWith).toBe("Network demo");
    expect(world.warnings).toEqual([
      expect.stringMatching(
        /become the default VPC of fra1\. DigitalOcean never deletes a default VPC, so `destroy` will leave the VPC in your account/,
      ),
    ]);
  });

  test("also stays if a released commit made it for the cluster", async () => {
    const answers = {
      getDroplets: () => ({
        droplets: [{ id: 1, name: "demo-manager-0", vpcUuid: DEFAULT.id, tags: ["demo-tag"] }],
      }),
      getVpc: () => ({ ...DEFAULT, ipRange: "10.110.0.0/20", default: true }),
      ...state("demo", DEFAULT.id),
    };
    const world = await makeCluster({}, { answers });
    expect(world.get("demo", "Vpc").deletedWith).toBe("Network demo");
    expect(world.warnings).toEqual([expect.stringMatching(/`destroy` will leave the VPC in your account/)]);
  });

  test.each([
    ["another stack's, of the same name", state("demo", "another")],
    ["another cluster's", state("other-demo", DEFAULT.id)],
  ])("is %s: the managed VPC is deleted with the cluster", async (_, answer) => {
    const world = await makeCluster({ ...ONE_NODE, vpc: {} }, { answers: { getVpc, ...answer } });
    expect([world.get("demo", "Vpc").deletedWith, world.warnings]).toEqual(["", []]);
  });
});

test("in a preview, the droplets of a VPC that does not exist yet have an unknown `vpcUuid`", async () => {
  const world = await makeCluster({ vpc: {} }, { answers, preview: true });
  expect(world.get("demo-web-0").inputs.vpcUuid).toBe(UNKNOWN);
});

test("address pools that overlap a VPC are errors that name both ranges", () => {
  const faults = (pools: string[], range?: string) => {
    const found: [string, string][] = [];
    reportVpcOverlaps(pools, range, (reason, below = "") => void found.push([below, reason]));
    return found;
  };
  expect(faults(["10.192.0.0/11"], "10.114.0.0/20")).toEqual([]);
  expect(faults(["10.64.0.0/16", "10.96.0.0/11"], "10.114.0.0/20")).toEqual([
    [
      "[1]",
      "10.96.0.0/11 overlaps the VPC (10.114.0.0/20): containers could not reach the nodes. Choose other pools",
    ],
  ]);
  expect(faults(["10.192.0.0/11"])).toEqual([]);
});

test("SSH is let in at the port where sshd listens, and nowhere else", async () => {
  const world = await makeCluster({ ...ONE_NODE, ssh: { port: 2222 } });
  const rules = world.get("demo", "Firewall").inputs.inboundRules as { portRange: string }[];
  expect(rules[0]).toEqual({ protocol: "tcp", portRange: "2222", sourceAddresses: ["192.0.2.7/32"] });
  expect(rules.map(({ portRange }) => portRange)).not.toContain("22");
});

test("listenPort and dataPathPort go to the engines and the peers, too", async () => {
  const world = await makeCluster({ swarm: { listenPort: 3377, dataPathPort: 5789 } });
  expect(sentTo(world, "demo-bootstrap")).toMatchObject({
    ADVERTISE: "10.110.0.10:3377",
    LISTEN: "0.0.0.0:3377",
    DATA_PATH_PORT: "5789",
  });
  for (const node of ["manager-0", "web-0"])
    expect(peersOf(world, `demo-${node}-join`)).toEqual([
      ...(node === "manager-0" ? [] : ["10.110.0.10:3377"]),
      "10.110.0.11:3377",
      "10.110.0.12:3377",
      "198.51.100.1:3377",
    ]);
  expect(sentTo(world, "demo-web-reconcile").LISTEN_PORT).toBe("3377");
});

test("a node advertises its private address and listens on all, unless it is told otherwise", async () => {
  const usual = { ADVERTISE: "10.110.0.11:2377", LISTEN: "0.0.0.0:2377", DATA_PATH: "" };
  expect(sentTo(await sharedCluster(), "demo-manager-1-join")).toMatchObject(usual);
  const world = await makeCluster({ swarm: { advertise: "public" } });
  expect(sentTo(world, "demo-manager-1-join")).toMatchObject({ ...usual, ADVERTISE: "203.0.113.11:2377" });
});

test("managers that listen on one address only are dialled there, not at the control endpoint", async () => {
  const world = await makeCluster({ swarm: { listen: "private", dataPath: "public" } });
  expect(sentTo(world, "demo-manager-1-join")).toMatchObject({
    ADVERTISE: "10.110.0.11:2377",
    LISTEN: "10.110.0.11:2377",
    DATA_PATH: "203.0.113.11",
  });
  expect(peersOf(world, "demo-web-0-join")).toEqual([10, 11, 12].map(last => `10.110.0.${last}:2377`));
});
