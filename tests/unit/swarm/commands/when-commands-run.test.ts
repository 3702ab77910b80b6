import { SwarmCluster, type SwarmClusterArgs } from "../../../../components";
import { SCRIPTS_VERSION } from "../../../../components/swarm/commands/script-archive";
import { CLUSTER, makeCluster, sharedCluster } from "../../helpers/cluster";
import type { Recorded, Recording } from "../../helpers/mocks";
import { keyOf, runUpdate } from "../../helpers/updates";

const SSH = { sshFrom: ["192.0.2.7/32"] };
/** The arguments that turn on every feature that makes or changes Commands. */
const EVERYTHING: Partial<SwarmClusterArgs> = {
  workers: { web: { count: 2, labels: { tier: "web" }, availability: "drain" }, db: { count: 1 } },
  firewall: { ...SSH, dockerApiFrom: ["192.0.2.0/24"] },
  dockerApi: { renewal: 1 },
  maintenance: "spring",
  swarm: {
    workerTokenRotation: 1,
    managerTokenRotation: 1,
    caRotation: 1,
    autolock: true,
    unlockKeyRotation: 1,
    externalCas: ["https://ca.example.com/sign"],
    reconcile: "again",
    generation: 1,
  },
};
const CONTROL = "198.51.100.1";
const FIRST = "203.0.113.10";

const short = ({ name }: Recorded) => name.slice("demo-".length);
const hostOf = ({ inputs }: Recorded) => (inputs.connection as { host: string }).host;
/** Returns the names of the Commands that run at this step. */
const at = (world: Recording, when: "create" | "update" | "delete") =>
  world
    .commands()
    .filter(({ inputs }) => inputs[when] !== undefined)
    .map(short)
    .sort();
const nodes = (world: Recording) =>
  world
    .commands()
    .map(short)
    .filter(name => name.endsWith("-join"))
    .map(name => name.slice(0, -"-join".length));

describe.each<[string, Partial<SwarmClusterArgs>, number]>([
  ["with everything on", EVERYTHING, 6],
  ["with everything off", {}, 5],
])("%s", (_, args, count) => {
  test("only `leave` and `rollout` run at deletion, and they run at no other time", async () => {
    const world = await sharedCluster(args);
    expect(nodes(world)).toHaveLength(count);
    const leaves = nodes(world).map(node => `${node}-leave`);
    expect(at(world, "delete")).toEqual([...leaves, ...(args.maintenance ? ["rollout"] : [])].sort());
    for (const one of world.commands().filter(({ inputs }) => inputs.delete !== undefined)) {
      const ran = short(one) === "rollout" ? "rollout" : "leave";
      expect(one.inputs.delete).toMatch(new RegExp(`timeout \\d+ python3 -ES ${ran}\\.py `));
      expect([one.inputs.create, one.inputs.update]).toEqual([undefined, undefined]);
    }
  });

  test("a Command that runs at deletion dials the control endpoint, and is tied to the cluster's tag", async () => {
    const world = await sharedCluster(args);
    const deleted = world.commands().filter(({ inputs }) => inputs.delete !== undefined);
    expect(deleted.map(one => [short(one), hostOf(one), one.deletedWith])).toEqual(
      deleted.map(one => [short(one), CONTROL, "Tag demo"]),
    );
    const tied = world.resources.filter(one => one.deletedWith !== "" && !deleted.includes(one));
    expect(tied.map(one => [one.name, one.deletedWith])).toEqual([
      ["demo-control", "ReservedIp demo-control"],
    ]);
  });
});

test("a new cluster runs only the Commands that form it; those for backups and the Docker API wait for a change", async () => {
  const world = await sharedCluster();
  expect(at(world, "create")).toEqual(
    [
      "bootstrap",
      "record-placement",
      "record-protection",
      "manager-reconcile",
      "web-reconcile",
      ...nodes(world).map(node => `${node}-join`),
    ].sort(),
  );
  expect(at(world, "update")).toEqual(
    [0, 1, 2].flatMap(i => [`manager-${i}-backup`, `manager-${i}-docker-api`]).sort(),
  );
});

test("nodes leave through the control endpoint; the rest dials the node itself or the first manager", async () => {
  const args = {
    managers: { count: 1 },
    swarm: { autolock: true, reconcile: "1" },
    maintenance: "spring",
  };
  const world = await makeCluster(args);
  expect(Object.fromEntries(world.commands().map(one => [short(one), hostOf(one)]))).toEqual({
    bootstrap: FIRST,
    "record-placement": FIRST,
    "record-protection": FIRST,
    "read-tokens": FIRST,
    "read-autolock-key": CONTROL,
    "manager-0-join": FIRST,
    "manager-reconcile": FIRST,
    "manager-0-leave": CONTROL,
    "manager-0-backup": FIRST,
    "manager-0-docker-api": FIRST,
    "manager-0-rollout": CONTROL,
    "manager-0-update": FIRST,
    "manager-0-unlock": FIRST,
    "web-0-join": "203.0.113.60",
    "web-1-join": "203.0.113.61",
    rollout: CONTROL,
    "web-0-rollout": CONTROL,
    "web-0-update": "203.0.113.60",
    "web-1-rollout": CONTROL,
    "web-1-update": "203.0.113.61",
    "rollout-end": CONTROL,
    "web-reconcile": FIRST,
    "web-0-leave": CONTROL,
    "web-1-leave": CONTROL,
  });
});

test.each([0, 1])(
  "other scripts run neither the bootstrap nor a join again, in generation %i",
  async generation => {
    const program = () => new SwarmCluster("demo", { ...CLUSTER, swarm: { generation } });
    const first = await runUpdate(program);
    const withOtherScripts = first.resources.map(resource => ({
      ...resource,
      inputs: JSON.parse(
        JSON.stringify(resource.inputs).replaceAll(SCRIPTS_VERSION, "0000000"),
      ) as Recorded["inputs"],
    }));

    const next = await runUpdate(program, { last: { ...first, resources: withOtherScripts } });

    const operationsOn = (name: RegExp) =>
      next.resources
        .filter(resource => name.test(resource.name))
        .map(resource => next.operations.get(keyOf(resource)));
    expect(operationsOn(/manager-0-scripts$/)).toEqual(["replace"]);
    expect(operationsOn(/-bootstrap/)).toEqual(["same"]);
    expect(operationsOn(/-join$/)).toEqual(Array(5).fill("same"));
  },
);
